/**
 * What a stranger reaches of a project that `init` and `add` have written, with the packed package. The tests run in order
 * on one swarm.
 * @steps
 */
import { readFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { once } from 'node:events';
import { type Keys, withoutKey, withValue } from '../../../config/file/edit';
import { LabMachines } from '../../support/existing';
import { Installation } from '../../support/installation';
import { labKeyFile } from '../../support/lab';
import { isMarkerSeen } from '../../support/probes/marker';
import { lasting, missing } from '../../support/reliability';
import { labImage } from '../../support/labs/stack-trial';
import { Stranger } from '../../support/probes/stranger';

const FILE = 'Pulumi.production.yaml';
const PUBLIC = ['22/tcp', '80/tcp', '443/tcp'];
const PUSHED = '127.0.0.1:5000/pushed:1';

const machines = LabMachines.withDocker('ports', '10.163.0', '22', 768);
const stranger = new Stranger(machines);
const installation = new Installation();

async function command(...args: string[]): Promise<string> {
  const { status, text } = await installation.command(args);
  if (status !== 0) throw new Error(text);
  return text;
}

function set(keys: Keys, value: unknown): void {
  const [text, all] = [installation.read(FILE), ['config', 'swarm:environment', ...keys]];
  installation.write(FILE, value === undefined ? withoutKey(text, all) : withValue(text, all, value));
}

/** Begins after preflight, which listens on the swarm's ports for a moment, to see whether the machines reach each other. */
async function scanDuringUp(number: number): Promise<{ ports: string[]; text: string }> {
  // The default screen holds the line of preflight back until the first stack begins.
  const up = installation.start(['up', '--verbose']);
  await up.shows(/Preflight production (created|updated)/);
  const ports = await stranger.scanDuring(number, () => up.status);
  if ((await up.status) !== 0) throw new Error(up.text);
  return { ports, text: up.text };
}

async function expectPorts(number: number, ports: string[], family: 4 | 6 = 4): Promise<void> {
  expect(await lasting(async () => missing(ports, await stranger.scan(number, family)), 120)).toEqual([]);
}

/** Waits until the node itself gets an answer on each TCP port of the stacks, so that there is something to close. */
async function untilServed(number: number): Promise<void> {
  const ask =
    'for port in 5000 6379 8081 8082; do timeout 2 bash -c "</dev/tcp/127.0.0.1/$port" || echo $port; done 2>&-';
  expect(await lasting(() => machines.run(number, ask))).toEqual([]);
}

/** Returns a command that connects to a port of the first node. It prints 0, or 124 if there is no answer. */
function askFirstNode(port: number): string {
  return `timeout 3 bash -c '</dev/tcp/${machines.get(1).address}/${port}'; echo $?`;
}

beforeAll(async () => {
  await machines.start();
  await Promise.all([machines.boot(1, 2), installation.pack().then(({ file }) => installation.install(file))]);
  // Names that may be public, as those of rented servers.
  await command('init', '--managers', 'node1.example.org', '--workers', 'node2.example.org');
  await command('add', 'registry');
  installation.write('stacks/shop/compose.yaml', readFileSync('test/support/compose/ports.yaml', 'utf8'));
  // The addresses of the lab are private.
  set(['cluster'], { encryptNetworks: true });
  set(['ssh'], { privateKeyFile: labKeyFile });
  set(['engine'], { daemon: { 'insecure-registries': ['registry.lab:5000'] } });
  set(['nodes'], [machines.node(1, 'manager'), machines.node(2, 'worker')]);
  set(['stacks', 'registry', 'variables', 'REGISTRY_IMAGE'], labImage('registry:1'));
  set(['stacks', 'web'], undefined);
  set(['stacks', 'shop'], { compose: 'stacks/shop/compose.yaml' });
  set(['https'], { issuer: 'internal', image: labImage('caddy:1'), sites: { 'shop.home.arpa': 'shop_web:80' } });
}, 600_000);

afterAll(async () => {
  await machines.end();
  installation.remove();
});

it('only SSH, 80 and 443 answer, also during the first `up`, which says so', async () => {
  const { ports, text } = await scanDuringUp(1);
  expect(ports).toEqual(PUBLIC);
  for (const number of [1, 2]) {
    await untilServed(number);
    await expectPorts(number, PUBLIC);
    await expectPorts(number, PUBLIC, 6);
  }
  for (const table of [text, await command('status')]) {
    expect(table).toMatch(/^443\/tcp +https_\S+ +nodes with a task +anybody(  |$)/m);
    expect(table).toMatch(/^5000\/tcp +registry_registry +all nodes +members(  |$)/m);
    expect(table).toMatch(/^6379\/tcp +shop_db +all nodes +no other machine \(127\.0\.0\.1 only\)(  |$)/m);
    expect(table).toMatch(/^7002\/udp +shop_web +nodes with a task +no other machine(  |$)/m);
  }
});

it('nodes push to the registry and pull from it, and no node reaches the database of another', async () => {
  await machines.run(1, `docker tag $(docker pull -q ${labImage('httpd:1')}) ${PUSHED}; docker push ${PUSHED}`);
  expect(await machines.run(2, `docker pull --quiet ${PUSHED}`)).toEqual([PUSHED]);
  expect(await machines.run(2, [5000, 6379, 8081].map(askFirstNode).join('; '))).toEqual(['0', '124', '124']);
});

it('what one task sends to another can’t be read on the network', async () => {
  expect(await isMarkerSeen(machines, { node: 1, service: 'shop_web' }, { node: 2, service: 'shop_web' })).toBe(false);
});

it('`tunnel` reaches the database', async () => {
  const tunnel = installation.start(['tunnel', 'production', 'shop_db:6379']);
  try {
    const [, port] = await tunnel.shows(/^127\.0\.0\.1:(\d+) leads to /m);
    const client = createConnection(Number(port), '127.0.0.1');
    client.write('PING\r\n');
    expect(String(await once(client, 'data'))).toBe('+PONG\r\n');
    client.destroy();
  } finally {
    tunnel.child.kill('SIGINT');
    await tunnel.status;
  }
});

it.each([
  ['a restart of Docker', (): Promise<unknown> => machines.run(2, 'systemctl restart docker')],
  [
    'a reboot',
    async (): Promise<void> => {
      await machines.run(2, 'sync');
      await machines.off(2);
      await machines.boot(2);
    },
  ],
])('no other port answers during and after %s', async (_, interrupt) => {
  const found = await stranger.scanDuring(2, async () => {
    await interrupt();
    await untilServed(2);
    await expectPorts(2, PUBLIC);
  });
  expect(found).toEqual(PUBLIC);
  await expectPorts(2, PUBLIC, 6);
});

it('an added node is closed from its first moment, and pulls from the registry', async () => {
  await machines.boot(3);
  set(['nodes'], [machines.node(1, 'manager'), machines.node(2, 'worker'), machines.node(3, 'worker')]);
  expect((await scanDuringUp(3)).ports).toEqual(PUBLIC);
  await untilServed(3);
  await expectPorts(3, PUBLIC, 6);
  const byAddress = `curl -fsS --max-time 5 http://${machines.get(1).address}:5000/v2/`;
  expect(await machines.run(3, `docker pull --quiet ${PUSHED}; ${byAddress}`)).toEqual([PUSHED, '{}']);
});

it('a port of a service that was made by hand is closed too, and `status` lists it', async () => {
  await machines.run(1, `docker service create --quiet --name by-hand --publish 80 ${labImage('httpd:1')}`);
  try {
    expect(await command('status')).toMatch(/^30000\/tcp +by-hand +all nodes +no other machine(  |$)/m);
    expect(await stranger.scan(1)).toEqual(PUBLIC);
  } finally {
    // The next steps would find its port.
    await machines.run(1, 'docker service rm by-hand');
  }
});

it('rules that were deleted by hand are drift, which `up --refresh` puts right', async () => {
  await machines.run(2, 'iptables -w -t mangle -F FORWARD');
  expect(await stranger.scan(2)).toContain('6379/tcp');
  const { status, text } = await installation.command(['drift']);
  expect([status, text]).toEqual([
    1,
    expect.stringMatching(/node2[^]*rules for published ports: were changed by hand/),
  ]);
  await command('up', '--refresh');
  await expectPorts(2, PUBLIC);
});

it('rules that are gone fail `status`, and are back before Docker starts', async () => {
  await machines.run(2, 'iptables -w -t mangle -F; ip6tables -w -t mangle -F');
  const { status, stdout } = await installation.command(['status']);
  expect([status, stdout.match(/^.*may be open.*/gm)]).toEqual([
    1,
    ['node2: closed ports may be open: their rules were changed or removed'],
  ]);
  await machines.run(2, 'systemctl stop docker.socket docker');
  const found = await stranger.scanDuring(2, async () => {
    await machines.run(2, 'systemctl start docker');
    await untilServed(2);
    await expectPorts(2, PUBLIC);
  });
  expect(found).toEqual(PUBLIC);
});

it('a port in host mode for `members` answers another node, but no stranger', async () => {
  const allow = [5000, 8082].map((port) => ({ port, from: ['members'] }));
  set(['hosts', 'firewall', 'allow'], allow);
  await command('up');
  expect(await machines.run(2, askFirstNode(8082))).toEqual(['0']);
  expect(await stranger.scan(1)).toEqual(PUBLIC);
  expect(await command('status')).toMatch(/^8082\/tcp +shop_web +nodes with a task +members(  |$)/m);
});

it('a rule opens a port to its sources only, and a preview calls out what becomes open to all', async () => {
  const allow = [
    { port: 5000, from: ['members'] },
    { port: 8081, from: ['192.0.2.0/24'] },
    { port: 8082, from: ['10.163.0.1', 'fd41::1'] },
    { port: '7001-7002', protocol: 'udp' },
  ];
  set(['hosts', 'firewall', 'allow'], allow);
  const lines = new Set((await command('preview')).match(/becomes open to all: .*/g));
  expect([...lines]).toEqual(['becomes open to all: ports 7001-7002/udp of shop_web']);
  await command('up');
  await expectPorts(2, [...PUBLIC, '8082/tcp', '7001/udp', '7002/udp']);
  await expectPorts(2, [...PUBLIC, '8082/tcp', '7002/udp'], 6);
});

it('without a firewall, all ports answer but that on loopback, and the open registry gets a warning', async () => {
  set(['hosts'], { firewall: false });
  let text = '';
  expect(await stranger.scanDuring(2, async () => (text = await command('up')))).not.toContain('6379/tcp');
  expect(text).toContain('anybody can pull and push images at port 5000/tcp of registry_registry');
  await expectPorts(2, [...PUBLIC, '5000/tcp', '7946/tcp', '8081/tcp', '8082/tcp', '7001/udp', '7002/udp']);
  expect(await stranger.scan(2, 6)).not.toContain('6379/tcp');
});

it('the database is closed until its service is gone, and then no rule is left', async () => {
  set(['https'], undefined);
  set(['stacks', 'shop'], undefined);
  expect(await stranger.scanDuring(2, () => command('up', '--yes'))).not.toContain('6379/tcp');
  const left = 'iptables-save | grep SWARM; find /etc -name "pulumi-swarm-ports*"; systemctl restart docker';
  expect(await machines.run(2, left)).toEqual([]);
});
