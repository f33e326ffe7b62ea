/**
 * The environment `dev` from `make up` to `make down`, on five real machines, through what happens to a swarm in its life.
 * Each test goes on from where the one before has left it. e2e/swarm.test.ts has the releases.
 * @steps
 */
import { existsSync, readFileSync } from 'node:fs';
import { execFileSync } from 'node:child_process';
import { DevSwarm } from '../../support/labs/dev-swarm';
import { succeed } from '../../support/environment';
import { type Outcome } from '../../support/pulumi/outcome';
import { fetchText, lab } from '../../support/lab';

interface Outputs {
  nodes: { name: string; role: string; address: string; nodeId: string; labels: Record<string, string> }[];
  managers: string[];
  endpoints: Record<string, Record<string, string[]>>;
  dockerHost: string;
}

const swarm = new DevSwarm('e2e', '10.78.0');
const { config } = swarm;
const nodesIn = ({ done }: Outcome): string[] => done.filter((operation) => operation.includes(' Node '));

beforeAll(() => swarm.begin());
afterAll(() => swarm.end());

describe('make up', () => {
  it('makes all of it, and shows nodes, services and their URLs, which answer', async () => {
    const text = await swarm.environment.command('up');
    expect(text.match(/^node\d +(manager|worker) /gm)).toHaveLength(5);
    expect(text).toMatch(/^ {2}done +home_httpd: 3 of 3 tasks running /m);
    expect(text).toMatch(/^ {2}done +home_visualizer: 1 of 1 task running /m);
    for (const { name, role, address } of config.nodes) {
      expect(text).toMatch(new RegExp(`^${name} +${role} +${address.replaceAll('.', '\\.')} +zone=`, 'm'));
    }
    expect(text).toContain('is live at http://127.78.0.11/, http://127.78.0.11:8080/\ne2e: healthy (');
    expect(await Promise.all([...swarm.urls(), ...swarm.urls(':8080')].map(fetchText))).toHaveLength(10);
    expect(await swarm.members()).toEqual(swarm.wanted);
  });

  it('is followed by a status in which all is well, and by the logs and tasks of each service', async () => {
    const text = await swarm.environment.command('status');
    expect(text).toContain('e2e: healthy; 3 of 3 managers reachable, 1 more can fail');
    expect(text).toMatch(/^home_httpd +3\/3 +node\d node\d node\d$/m);
    const log = await swarm.environment.command('logs', 'home_visualizer', '--tail', '5');
    expect(log).toMatch(/^node\d 1 +visualizer: serving on /m);
    expect(await swarm.environment.command('logs', 'home')).toMatch(/^home_visualizer +node\d 1 +visualizer: /m);
    const tasks = await swarm.environment.command('tasks', 'home_httpd');
    expect(tasks.match(/^[123] +node\d +running +\d+ [sm] +registry\.lab:5000\/swarm\/httpd:1$/gm)).toHaveLength(3);
  });

  it('tells the same in its outputs', async () => {
    const outputs = await swarm.environment.outputs<Outputs>();
    expect(outputs.managers).toEqual(['10.78.0.11', '10.78.0.12', '10.78.0.13']);
    expect(outputs.dockerHost).toBe('ssh://root@127.78.0.11');
    expect(outputs.nodes.map(({ name, role, address, labels }) => ({ name, role, address, labels }))).toEqual(
      config.nodes.map(({ name, role, address, labels }) => ({ name, role, address, labels })),
    );
    const ids = await swarm.docker("node ls --format '{{.ID}} {{.Hostname}}'");
    expect(outputs.nodes.map(({ nodeId, name }) => `${nodeId} ${name}`).sort()).toEqual(ids.sort());
    expect(outputs.endpoints).toEqual({ home: { httpd: swarm.urls(), visualizer: swarm.urls(':8080') } });
  });

  it('has labelled the nodes and made the overlay network', async () => {
    const zones = await swarm.docker("node inspect node1 node2 node3 node4 node5 --format '{{.Spec.Labels.zone}}'");
    expect(zones).toEqual(['a', 'b', 'c', 'a', 'b']);
    expect(await swarm.docker("network ls --filter name=home-net --format '{{.Driver}} {{.Scope}}'")).toEqual([
      'overlay swarm',
    ]);
  });

  it('has every node answer, also those without a task, from all three replicas', async () => {
    const busy = await swarm.docker("service ps home_httpd --filter desired-state=running --format '{{.Node}}'");
    expect(busy).toHaveLength(3);
    expect(new Set(busy).size).toBeLessThan(5);
    for (const url of swarm.urls()) expect((await swarm.containers(url, 3)).size).toBe(3);
  });

  it('shows the swarm in the visualizer, through every node', async () => {
    for (const url of swarm.urls(':8080')) {
      expect(await fetchText(url)).toContain('<html');
      const state = await fetchText(`${url}state`);
      for (const { name } of config.nodes) expect(state).toContain(name);
      expect(await fetchText(`${url}alarms`)).toBe('ok\n');
    }
  });
});

describe('the running swarm', () => {
  it('has a command run on chosen nodes by `run`', async () => {
    const command = "docker info --format '{{.Name}} {{.Swarm.ControlAvailable}}'";
    const lines = (await swarm.environment.command('run', '--nodes', 'node1 worker', '--', command)).trim().split('\n');
    expect(lines.sort()).toEqual(['node1  node1 true', 'node4  node4 false', 'node5  node5 false']);
    await expect(swarm.environment.command('run', '--', 'test $(hostname) != node3')).rejects.toThrow(
      /error: the command failed on 1 of 5 nodes/,
    );
  });

  it('gets another label in place, and a kernel parameter on all hosts, and restarts nothing', async () => {
    // Four tasks on five nodes: any node may be without one.
    const containers = (): Promise<string[]> =>
      swarm.onAll("docker ps -q | xargs -r docker inspect --format '{{.Name}} {{.State.StartedAt}}'");
    const before = await containers();
    expect(before).toHaveLength(4);
    swarm.node('node4').labels = { zone: 'd' };
    config.hosts = { sysctl: { 'vm.max_map_count': 262144 } };
    const { operations } = await swarm.up();
    const hosts = config.nodes.map(({ name }) => `update Host ${name}`);
    expect(operations.sort()).toEqual([...hosts, 'update Node node4']);
    expect(await swarm.docker("node inspect node4 --format '{{.Spec.Labels.zone}}'")).toEqual(['d']);
    expect(await swarm.onAll('sysctl -n vm.max_map_count')).toEqual(Array(5).fill('262144'));
    expect(await containers()).toEqual(before);
  });

  it('shows a node drained, and services changed, added and removed by hand, and all of it is put right', async () => {
    const stranger = '--name home_stranger --label com.docker.stack.namespace=home --no-resolve-image';
    await swarm.docker('node update --availability drain node5');
    await swarm.docker('network create --driver overlay by-hand');
    const more = '--replicas=5 --env-add=BY_HAND=1 --constraint-add=node.role==worker --network-add=by-hand';
    await swarm.docker(`service update --detach ${more} home_httpd`);
    await swarm.docker(`service create --detach ${stranger} registry.lab:5000/swarm/httpd:1 sleep 600`);
    await swarm.docker('service rm home_visualizer');
    const seen = succeed(await swarm.environment.preview({ refresh: true }));
    const httpd = ['deploy.placement.constraints', 'environment.BY_HAND', 'networks.by-hand'];
    expect([...seen.differences].sort()).toEqual([
      'Node node5: availability',
      ...httpd.map((place) => `Stack home: observed.httpd.${place}`),
      'Stack home: observed.stranger',
      'Stack home: observed.visualizer',
      'Stack home: replicas.httpd',
    ]);
    expect(seen.text).toContain('services.httpd.deploy.replicas: 5 => 3 (was changed by hand)');
    succeed(await swarm.environment.up({ refresh: true }));
    // What is too many may still be stopping.
    const tasks = await swarm.docker(
      "service ps home_httpd home_visualizer -f desired-state=running --format '{{.Name}}'",
    );
    expect(tasks.map((task) => task.replace(/\.\d+$/, '')).sort()).toEqual([
      ...Array<string>(3).fill('home_httpd'),
      'home_visualizer',
    ]);
  });

  it('has a worker promoted before the manager that it takes over from is demoted', async () => {
    const leader = await swarm.leader();
    const [manager = '', third = ''] = ['node1', 'node2', 'node3'].filter((name) => name !== leader);
    swarm.manager = manager;
    swarm.node(third).role = 'worker';
    swarm.node('node4').role = 'manager';
    expect(nodesIn(await swarm.answering(() => swarm.up()))).toEqual(['update Node node4', `update Node ${third}`]);
    expect(await swarm.members()).toEqual(swarm.wanted);
  });

  it('goes on without its leader, whose place another takes', async () => {
    const leader = await swarm.leader();
    if (leader === swarm.manager) swarm.manager = 'node4';
    await swarm.off(leader);
    await swarm.untilDown(leader);
    await expect(swarm.environment.command('status')).rejects.toMatchObject({
      stdout: expect.stringContaining(`${leader}: down: `) as string,
    });
    swarm.removeNode(leader);
    const [successor = ''] = config.nodes.filter(({ role }) => role === 'worker').map(({ name }) => name);
    swarm.node(successor).role = 'manager';
    expect(nodesIn(await swarm.answering(() => swarm.up()))).toEqual([
      `update Node ${successor}`,
      `delete Node ${leader}`,
    ]);
    expect(await swarm.members()).toEqual(swarm.wanted);
  });

  it('drains and removes a worker', async () => {
    swarm.removeNode('node5');
    expect(nodesIn(await swarm.answering(() => swarm.up()))).toEqual(['delete Node node5']);
    expect(await swarm.members()).toEqual(swarm.wanted);
  });
});

describe('make down', () => {
  it('leaves nothing behind', async () => {
    expect(await swarm.environment.command('down')).toMatch(/^e2e: deleted \(/m);
    await expect(swarm.environment.state()).rejects.toThrow('no stack named');
    expect(await lab(['status'], swarm.lab)).not.toMatch(/node\d/);
    expect(existsSync('/run/netns/lab-e2e')).toBe(false);
    const processes = execFileSync('ps', ['-eo', 'args'], { encoding: 'utf8' });
    expect(processes).not.toMatch(/127\.78\.0\.|labs\/e2e/);
    expect(readFileSync('/proc/mounts', 'utf8')).not.toMatch(/lab-e2e|labs\/e2e/);
  });
});
