/** Breaks the way to published ports on a real swarm, and follows the printed fixes. Each test leaves the swarm healthy. */
import { readFileSync } from 'node:fs';
import { type Exposure, type PortRules, runningPorts } from '../../../core/hosts/published-ports';
import { nameOf } from '../../../core/swarm/nodes';
import { Access, type ConnectedMachine } from '../../../operations/access/access';
import { type PortReach, readReachability } from '../../../operations/health/network/reachability';
import { portProblems, portWarnings } from '../../support/provider/health';
import { LabMachines } from '../../support/existing';
import { labKeyFile } from '../../support/lab';
import { lasting } from '../../support/reliability';
import { labImage } from '../../support/labs/stack-trial';

const machines = LabMachines.withDocker('probe', '10.238.0', '22', 768);
const access = new Access();
const { signal } = new AbortController();

function connect(name: string): Promise<ConnectedMachine> {
  const { forward: host, hostKey } = machines.get(Number(name.slice(-1)));
  const connection = { host, hostKey, privateKey: readFileSync(labKeyFile, 'utf8') };
  return access.connect({ name, connection }, { signal, status: () => undefined });
}

/** Returns a function that probes the swarm as it is now. */
async function prober(rules?: PortRules): Promise<() => Promise<PortReach[]>> {
  const { api } = await connect('node1');
  const [services, tasks, nodes] = await Promise.all([
    api.services({}, { signal }),
    api.tasks({}, { signal }),
    api.nodes({}, { signal }),
  ]);
  const declared: Exposure[] = [{ ports: runningPorts(services), rules }];
  return () =>
    readReachability({ services, tasks, nodes }, declared, {
      environment: 'lab',
      signal,
      machineOf: (node) => connect(nameOf(node)),
    });
}

async function problems(rules?: PortRules): Promise<string[]> {
  return portProblems(await (await prober(rules))());
}

/** Waits until all tasks run, and all their ports of TCP have been tried with success. */
async function expectHealthy(): Promise<void> {
  const amiss = async (): Promise<string[]> => {
    const results = await (await prober())();
    const working = results.filter(({ state }) => state === 'ok');
    return [...portProblems(results), ...(working.length === 6 ? [] : [JSON.stringify(results)])];
  };
  expect(await lasting(amiss, 90)).toEqual([]);
}

async function followRestart(problem = ''): Promise<void> {
  const [, number, command = 'false'] = / ssh lab node(\d) -- (.*)$/.exec(problem) ?? [];
  await machines.run(Number(number), command);
  await expectHealthy();
}

function create(name: string, options: string, command = ''): Promise<string[]> {
  return machines.run(
    1,
    `docker service create --quiet --update-monitor 1s --stop-grace-period 1s --name ${name} ${options} ${labImage('httpd:1')} ${command}`,
  );
}

/** Runs `check` while a node has an additional rule. */
async function withRule(number: number, rule: string, check: () => Promise<void>): Promise<void> {
  await machines.run(number, `iptables -w -I ${rule}`);
  await check().finally(() => machines.run(number, `iptables -w -D ${rule}`));
  await expectHealthy();
}

beforeAll(async () => {
  await machines.start();
  await machines.boot(1, 2);
  const { address } = machines.get(1);
  const [token] = await machines.run(
    1,
    `docker swarm init --advertise-addr ${address} >/dev/null; docker swarm join-token -q worker`,
  );
  await machines.run(2, `docker swarm join --token ${token} ${address}`);
  await Promise.all([
    create('shop_web', '--mode global -p 8080:80'),
    create('shop_db', '--constraint node.hostname==node1 -p 5432:80 -p 5432:80/udp'),
    create('shop_edge', '--mode global -p mode=host,published=443,target=80'),
  ]);
  await expectHealthy();
}, 600_000);

afterAll(async () => {
  await access.close();
  await machines.end();
});

it('a healthy swarm is green in a hundred calls, while its nodes are busy with requests', async () => {
  const probe = await prober();
  const timed = async (calls: number): Promise<number> => {
    const start = performance.now();
    for (let call = 0; call < calls; call++) expect(portProblems(await probe())).toEqual([]);
    return Math.round((performance.now() - start) / calls);
  };
  const idle = await timed(5);
  const load = "systemd-run --quiet --unit load sh -c 'while :; do curl -s http://127.0.0.1:8080/ >/dev/null; done'";
  await Promise.all([1, 2].map((number) => machines.run(number, load)));
  const busy = await timed(100).finally(() =>
    Promise.all([1, 2].map((number) => machines.run(number, 'systemctl stop load'))),
  );
  console.log(`a probe takes ${idle} ms, and ${busy} ms under load`);
}, 900_000);

it('a mesh without its rules is found, although its ports take connections', async () => {
  await machines.run(2, 'iptables -w -t nat -F DOCKER-INGRESS; : </dev/tcp/127.0.0.1/8080');
  const found = await problems();
  expect(found).toEqual([
    expect.stringMatching(/^port .*8080.* can’t be reached on node2: Docker’s iptables rules .* are gone/),
  ]);
  await followRestart(found[0]);
});

it('a node that forwards nothing is found, although it reaches its own ports', async () => {
  await machines.run(2, 'iptables -w -F FORWARD');
  const found = await problems();
  expect(found).toEqual([expect.stringMatching(/^port .*443.* on node2: the node’s packet filter drops/)]);
  await followRestart(found[0]);
});

it('a dropped port is broken only if it is declared open', () =>
  withRule(2, 'DOCKER-USER -p tcp --dport 8080 -j DROP ! -i docker_gwbridge', async () => {
    expect(await problems()).toEqual([
      expect.stringMatching(/^port 8080\/tcp of shop_web can’t be reached on node2: .* drops/),
    ]);
    expect(await problems({ policy: 'open', allow: [{ port: 8080, from: ['203.0.113.0/24'] }] })).toEqual([]);
  }));

it('a firewall between the nodes is no fault of a public port', () =>
  withRule(1, `OUTPUT -d ${machines.get(2).address} -p tcp --dport 8080 -j DROP`, async () => {
    expect(await problems()).toEqual([]);
    expect(await problems({ policy: 'open', allow: [{ port: 8080, from: ['members'] }] })).toEqual([
      expect.stringMatching(/^it is unknown whether port 8080\/tcp of shop_web can be reached on node2/),
    ]);
  }));

it('a cut overlay network is found from both sides', () =>
  withRule(2, 'INPUT -p udp --dport 4789 -j DROP', async () => {
    expect(await problems()).toEqual([
      expect.stringMatching(/on node1: the overlay network doesn’t carry traffic to the tasks on node2/),
      expect.stringMatching(/on node2: the overlay network doesn’t carry traffic to the tasks on node1/),
    ]);
  }));

it('a wrong port is broken, and an unused one beside a working one gets a warning', async () => {
  await Promise.all([create('shop_wrong', '-p 9000:3000'), create('shop_debug', '-p 9100:80 -p 9229:9229')]);
  const results = await (await prober())();
  await machines.run(1, 'docker service rm shop_wrong shop_debug');
  expect(portProblems(results)).toEqual([
    expect.stringMatching(/^port 9000\/tcp of shop_wrong can’t be reached on node1, node2: .* port 80, not on 3000/),
  ]);
  expect(portWarnings(results)).toEqual([expect.stringMatching(/^nothing answers at port 9229\/tcp of shop_debug/)]);
});
