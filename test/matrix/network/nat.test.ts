/**
 * Two servers behind one-to-one NAT, as at EC2. The lab's gateway translates their public addresses, and the command runs in the
 * lab's network namespace, which has no route out.
 * @steps
 */
import { execFileSync } from 'node:child_process';
import { type Keys, withValue } from '../../../config/file/edit';
import { LabMachines } from '../../support/existing';
import { Installation } from '../../support/installation';
import { labKeyFile } from '../../support/lab';
import { labImage } from '../../support/labs/stack-trial';

const [LAB, SUBNET, FILE] = ['nat', '10.96.6', 'Pulumi.production.yaml'];
/** Reserved for tests of networks (RFC 2544). */
const PUBLIC = '198.18.0';
const IN_LAB = `--net=/run/netns/lab-${LAB}`;
const NODES = [1, 2];

/** If all addresses were moved by the same amount, the changes of source and destination would cancel out in a checksum. */
const publicOf = (number: number): string => `${PUBLIC}.${number * 50}`;

const translation = (number: number): string => `
  for chain in PREROUTING OUTPUT; do iptables -w -t nat -A $chain -d ${publicOf(number)} -j DNAT --to ${SUBNET}.1${number}; done
  iptables -w -t nat -A POSTROUTING -s ${SUBNET}.1${number} -m conntrack --ctstate DNAT -j SNAT --to ${publicOf(number)}`;

const ROUTER = `set -e
  sysctl -qw net.ipv4.ip_forward=1 'net.ipv4.conf.all.send_redirects=0'
  sysctl -qew net.bridge.bridge-nf-call-iptables=0
  bridge=$(ip -o route show ${SUBNET}.0/24 | cut -d ' ' -f 3)
  sysctl -qw net.ipv4.conf.$bridge.send_redirects=0
  ip route add ${PUBLIC}.0/24 dev $bridge
  ${NODES.map(translation).join('\n')}`;

const machines = LabMachines.withDocker(LAB, SUBNET, '22', 768);
const installation = new Installation();

const command = (...words: string[]) =>
  installation.run('nsenter', [IN_LAB, 'node_modules/.bin/pulumi-swarm', ...words]);
const onAll = (script: string): Promise<string[][]> => Promise.all(NODES.map((number) => machines.run(number, script)));

function set(keys: Keys, value: unknown): void {
  installation.write(FILE, withValue(installation.read(FILE), ['config', 'swarm:environment', ...keys], value));
}

async function introduceMachines(): Promise<void> {
  await onAll(`ip route add ${PUBLIC}.0/24 via ${SUBNET}.1`);
  for (const number of NODES) set(['nodes', number - 1, 'hostKey'], machines.get(number).hostKey);
}

async function formByHand(): Promise<void> {
  const [token = ''] = await machines.run(
    1,
    `docker swarm init --advertise-addr ${publicOf(1)} >&2 && docker swarm join-token -q worker`,
  );
  await machines.run(2, `docker swarm join --advertise-addr ${publicOf(2)} --token ${token} ${publicOf(1)}`);
}

async function expectAnswers(): Promise<void> {
  for (const number of NODES)
    expect(
      await installation.run('nsenter', [IN_LAB, 'curl', '-fsSm10', '--noproxy', '*', publicOf(number)]),
    ).toMatchObject({ status: 0 });
}

beforeAll(async () => {
  await machines.start();
  await Promise.all([machines.boot(...NODES), installation.pack().then(({ file }) => installation.install(file))]);
  execFileSync('nsenter', [IN_LAB, 'sh', '-c', ROUTER]);
  await command('init', '--managers', publicOf(1), '--workers', publicOf(2));
  set(['ssh'], { privateKeyFile: labKeyFile });
  await introduceMachines();
  installation.write(
    'stacks/web/compose.yaml',
    `services: { web: { image: '${labImage('httpd:1')}', ports: ['80:80'] } }`,
  );
});

afterAll(async () => {
  await machines.end();
  installation.remove();
});

it('Docker itself passes plain traffic between the public addresses, and no encrypted traffic', async () => {
  await formByHand();
  const ask = async (name: string, options: string): Promise<string> => {
    const run = `docker run --rm --network ${name}`;
    await machines.run(
      1,
      `docker network create -d overlay --attachable ${options} ${name} && ${run} -d --name ${name} ${labImage('httpd:1')}`,
    );
    const request = `{ wget -qO/dev/null http://${name}/ 2>&1 && echo ok; } & sleep 10; echo end`;
    return (await machines.run(2, `${run} ${labImage('httpd:1')} sh -c '${request}'`)).join();
  };
  expect([await ask('plain', ''), await ask('secret', '--opt encrypted')]).toEqual(['ok,end', 'end']);
  await onAll('docker ps -q | xargs -r docker rm -f; docker swarm leave --force');
});

it('a file that advertises the public addresses is refused, with the two lines for each node', async () => {
  for (const number of NODES) set(['nodes', number - 1, 'address'], publicOf(number));
  const { status, text } = await command('up');
  expect(status).not.toBe(0);
  expect(text.replaceAll(/\s+/g, ' ')).toContain(
    `node2 in the environment file: host: ${publicOf(2)} address: ${SUBNET}.12`,
  );
  expect(text.replaceAll(/\s+/g, ' ')).toContain('write `encryptNetworks: false`');
  installation.write(FILE, installation.read(FILE).replaceAll(/^ +address: .*\n/gm, ''));
});

it('their private addresses carry an encrypted swarm, whose only task answers at both public addresses', async () => {
  set(['cluster'], { encryptNetworks: true });
  expect(await command('up')).toMatchObject({
    status: 0,
    text: expect.stringContaining(`is live at http://${publicOf(1)}/`) as string,
  });
  await expectAnswers();
  expect((await machines.run(1, 'ip xfrm state')).join()).toContain(`dst ${SUBNET}.12`);
});

it('a swarm that advertises the public addresses is only taken over with the printed lines, and answers', async () => {
  expect(await command('down', '--yes')).toMatchObject({ status: 0 });
  // The old machines keep their firewall, which shuts the public addresses out.
  for (const number of NODES) await machines.delete(number);
  await machines.boot(...NODES);
  await introduceMachines();
  await formByHand();
  const { status, text } = await command('up');
  expect(status).not.toBe(0);
  for (const number of NODES) {
    expect(text).toContain(`to keep: address: ${publicOf(number)}`);
    set(['nodes', number - 1, 'address'], publicOf(number));
  }
  expect(text).toContain('to keep: under cluster: encryptNetworks: false');
  set(['cluster', 'encryptNetworks'], false);
  expect((await command('up')).text).toContain('production: healthy');
  await expectAnswers();
});
