/** Changes of an environment on AWS that its machines wouldn't outlive, told to the program itself. */
import { makeHome, PRIVATE_KEY, removeHome } from '../../support/environment-file';
import { FailedRun, planOf, type RunOptions } from '../../support/plan/plan';
import { environmentFile } from '../../support/pulumi/program';

let home: string;
beforeAll(() => {
  home = makeHome({ '.ssh/id_ed25519': PRIVATE_KEY });
});
afterAll(() => {
  removeHome(home);
});

const { machines, nodes, ...rest } = environmentFile('aws') as { machines: object; nodes: { name: string }[] };

/** What is there: two machines in a zone that isn't listed, one of which isn't ours, or no longer. */
const findings: RunOptions['findings'] = {
  'aws:ec2/getInstances:getInstances': () => ({ ids: ['manager3', 'other'] }),
  'aws:ec2/getInstance:getInstance': ({ instanceId }) => ({
    tags: { Name: instanceId },
    availabilityZone: 'eu-central-1c',
  }),
};

/** Runs the program on the environment with these changes. */
const run = (changes: object, options: Partial<RunOptions> = {}) =>
  planOf({ environment: 'aws', value: { ...rest, machines, nodes, ...changes }, home, ...options });

async function refusalOf(...of: Parameters<typeof run>): Promise<FailedRun> {
  const outcome = await run(...of).catch((error: unknown) => error);
  if (outcome instanceof FailedRun) return outcome;
  throw new Error('it was not refused', { cause: outcome });
}

/** All that a VPC is of no use without, and all that is in it. */
const OF_VPC = /^(ec2\.(?!Vpc |KeyPair )|lb\.|vpc\.)/;

describe('removing an availability zone', () => {
  const twoZones = { ...machines, zones: ['a', 'b'], loadBalancer: true };

  it('is refused in one line while a remaining machine is in it, and nothing is changed', async () => {
    const { complaints, resources } = await refusalOf({ machines: twoZones }, { findings });
    expect(complaints).toEqual([
      'machines.zones: must keep the zones of existing machines (manager3 in eu-central-1c); to remove a ' +
        'zone, first replace its nodes by ones with other names, and set `zone` for the nodes that stay',
    ]);
    expect(resources.filter((resource) => OF_VPC.test(resource))).toEqual([]);
  });

  it('is accepted if the node in it is replaced by another one', async () => {
    const others = nodes.map((node) => (node.name === 'manager3' ? { ...node, name: 'manager4' } : node));
    const { resources } = await run({ machines: twoZones, nodes: others }, { findings });
    const subnets = resources.flatMap(({ resource }) => /^ec2\.Subnet .*/.exec(resource) ?? []);
    expect(subnets).toEqual(['ec2.Subnet aws-a', 'ec2.Subnet aws-b']);
  });
});

it('a change of the VPC’s address range is refused in one line, and nothing is changed', async () => {
  const outputs = { 'aws:ec2/vpc:Vpc': { cidrBlock: '10.200.0.0/16' } };
  const changed = { ...machines, vpc: { cidr: '10.201.0.0/16' } };
  const { complaints, resources } = await refusalOf({ machines: changed }, { outputs });
  expect(complaints).toEqual([
    "machines.vpc.cidr: must stay 10.200.0.0/16, as the range of an existing VPC can't change; for " +
      'another range, create a new environment',
  ]);
  expect(resources.filter((resource) => OF_VPC.test(resource))).toEqual([]);
});
