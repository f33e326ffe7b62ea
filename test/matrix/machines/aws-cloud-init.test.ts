/** A manager and a worker on AWS, each a lab machine that real cloud-init sets up from the instance's user data. */
import { AwsEnvironment, shippedSettings } from '../../support/aws/environment';
import { LabInstances } from '../../support/aws/lab-instances';
import { lab } from '../../support/lab';

const LAB = { LAB: 'awscloud', LAB_SUBNET: '10.123.0' };
const NODES = [
  { name: 'manager1', role: 'manager' },
  { name: 'worker1', role: 'worker' },
];

const hardware = new LabInstances(LAB);
let environment: AwsEnvironment;
let emptyAccount: string[];

beforeAll(async () => {
  await lab(['prepare', 'systems'], {});
  await lab(['down'], LAB);
  environment = new AwsEnvironment('e2e-aws-cloud-init', hardware);
  await environment.account.publishImage();
  emptyAccount = await environment.account.inventory();
  environment.configure({
    machines: { ...shippedSettings().machines, vpc: { cidr: `${LAB.LAB_SUBNET}.0/24` } },
    engine: { daemon: { 'insecure-registries': ['registry.lab:5000'] } },
    nodes: NODES,
    stacks: { web: { compose: 'test/matrix/machines/aws-cloud-init.compose.yaml' } },
  });
});
afterEach(() => {
  expect(hardware.errors).toEqual([]);
});
afterAll(() => environment.close());

async function expectAnswersAtPublicAddresses(): Promise<void> {
  for (const { name } of NODES) {
    const url = `http://${environment.account.instance(name).publicAddress}/`;
    const curl = [
      'curl',
      '--silent',
      '--show-error',
      '--fail',
      '--max-time',
      '10',
      '--retry',
      '5',
      '--retry-all-errors',
      url,
    ];
    expect(await environment.attempt(curl)).toMatchObject({
      status: 0,
      text: expect.stringContaining('<html') as string,
    });
  }
}

/** Checks what cloud-init is asked for: the user with the group docker, the host name left alone, and no error. */
async function expectCloudInitToHaveWorked(): Promise<void> {
  const script =
    'echo "$SUDO_USER $(hostname) $(id -nG swarm | grep -ow docker) $(cloud-init status --wait | tail -n 1)"';
  const { text } = await environment.command('run', '--', script);
  for (const { name } of NODES) expect(text).toContain(`swarm ${name} docker status: done`);
}

it('a swarm on AWS with real cloud-init comes up with the pinned host keys, installs Docker without package lists, and answers', async () => {
  await environment.command('up');
  await expectAnswersAtPublicAddresses();
  await expectCloudInitToHaveWorked();
});

it('a swarm on AWS answers at the new addresses after off and on, with the same keys and names', async () => {
  const before = environment.account.instance('worker1').publicAddress;
  await environment.command('off');
  await environment.command('on');
  expect(environment.account.instance('worker1').publicAddress).not.toBe(before);
  await expectAnswersAtPublicAddresses();
  await expectCloudInitToHaveWorked();
});

it('down leaves nothing in the AWS account', async () => {
  await environment.command('down');
  expect(await environment.account.inventory()).toEqual(emptyAccount);
});
