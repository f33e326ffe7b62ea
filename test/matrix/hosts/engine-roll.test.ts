/**
 * Docker's version and daemon.json of a running swarm are changed, one node at a time, on five lab machines, while a
 * client asks a service with three replicas. Each test goes on from where the one before has left the swarm.
 * @steps
 */
import { AVAILABILITY_LABEL } from '../../../core/swarm/membership/labels';
import { devInLab } from '../../support/labs/e2e-config';
import { Environment, succeed } from '../../support/environment';
import { type Outcome } from '../../support/pulumi/outcome';
import { bootWithDocker, lab, Shell, type LabMachine } from '../../support/lab';
import { Load } from '../../support/probes/load';

const LAB = { LAB: 'roll', LAB_SUBNET: '10.81.0' };
const OLD = '26.1.5';
const NEW = '28.5.2';
/** MiB of each machine. */
const MEMORY = 640;
const NAMES = ['node1', 'node2', 'node3', 'node4', 'node5'];

const base = devInLab('roll', '10.81.0');
const settings = (version: string, daemon: object = {}): object => ({
  ...base,
  machines: { ...base.machines, memory: MEMORY },
  engine: { version, daemon: { 'insecure-registries': ['registry.lab:5000'], ...daemon } },
});

describe('the engines of a running swarm', () => {
  const shell = new Shell();
  let environment: Environment;
  let machines: LabMachine[];

  const machine = (name: string): LabMachine => {
    const found = machines.find((other) => other.name === name);
    if (!found) throw new Error(`there is no ${name}`);
    return found;
  };
  const on = async (name: string, command: string): Promise<string> => (await shell.run(machine(name), command)).trim();
  const onEach = async (command: string, names = NAMES): Promise<string[]> =>
    Promise.all(names.map((name) => on(name, command)));
  const versions = (names = NAMES): Promise<string[]> =>
    onEach("docker version --format '{{.Server.Version}}' | cut -d+ -f1", names);
  const dockerds = (): Promise<string[]> => onEach('pidof dockerd');
  const availabilities = async (): Promise<string[]> =>
    (await on('node1', "docker node ls --format '{{.Hostname}} {{.Availability}}'")).split('\n').sort();
  const allActive = NAMES.map((name) => `${name} Active`);

  beforeAll(async () => {
    await lab(['down'], LAB);
    // The old version is there already; what its installation shows, other tests do.
    machines = await bootWithDocker(LAB, NAMES, MEMORY);
    await onEach('systemctl start docker');
    environment = await Environment.create('e2e-roll', settings(OLD));
    succeed(await environment.up());
  });

  afterAll(async () => {
    await shell.close();
    await lab(['down'], LAB);
    environment.forget();
  });

  it('are left alone when dockerd refuses the new daemon.json', async () => {
    const before = await dockerds();
    environment.configure(settings(OLD, { 'no-such-key': true }));
    const outcome = await environment.up();
    environment.configure(settings(OLD));
    expect(outcome.succeeded).toBe(false);
    expect(outcome.text).toMatch(
      /node\d: dockerd rejects the file: .*no-such-key\n\s+while checking daemon\.json \(nothing was changed\)\n\s+fix: /,
    );
    expect(await availabilities()).toEqual(allActive);
    expect(await dockerds()).toEqual(before);
  });

  it('are repaired after a refresh has found an edited daemon.json or a stopped Docker', async () => {
    const before = await on('node5', 'pidof dockerd');
    await on('node5', `sed -i '1s/{/{"max-concurrent-downloads": 7,/' /etc/docker/daemon.json`);
    await on('node4', 'systemctl stop docker.socket docker');
    const seen = succeed(await environment.preview({ refresh: true }));
    expect(seen.operations).toEqual(expect.arrayContaining(['update Engine node4', 'update Engine node5']));
    expect(seen.text).toMatch(/Engine node4 update \[diff: ~answers\]/);
    expect(seen.text).toMatch(/Engine node5 update \[diff: [~-]daemonFile\]/);
    const outcome = succeed(await environment.up({ refresh: true }));
    expect(outcome.done.filter((line) => line.includes('update Engine')).sort()).toEqual([
      'update Engine node4',
      'update Engine node5',
    ]);
    expect(await on('node4', 'systemctl is-active docker')).toBe('active');
    expect(await on('node5', 'grep -c max-concurrent /etc/docker/daemon.json || true')).toBe('0');
    expect(await on('node5', 'pidof dockerd')).toBe(before);
  });

  it('are started by one run with refresh after all were stopped, the managers’ too, with the swarm as it was', async () => {
    await onEach('systemctl stop docker.socket docker');
    const { text, done } = succeed(await environment.up({ refresh: true }));
    expect(text).toMatch(/looking for a manager that answers and has quorum failed: .*\n\s+fix: start the managers/);
    for (const name of NAMES)
      expect(done).toEqual(expect.arrayContaining([`update Engine ${name}`, `update Node ${name}`]));
    const nodes = await on('node1', "docker node ls --format '{{.Hostname}} {{.Status}} {{.Availability}}'");
    expect(nodes.split('\n').sort()).toEqual(NAMES.map((name) => `${name} Ready Active`));
    // Swarm starts the services again by itself.
    await onEach('timeout 180 sh -c "until curl -fs --max-time 5 http://127.0.0.1/ >/dev/null; do sleep 0.5; done"');
  });

  describe('upgraded to another version', () => {
    let load: Load;
    let first: Outcome;

    beforeAll(async () => {
      load = new Load(
        NAMES.map((_name, index) => `http://127.81.0.${11 + index}/`),
        75,
      );
      // dpkg can't replace the program: something is mounted over it.
      await on('node5', 'mount --bind /usr/sbin/dockerd /usr/sbin/dockerd');
      environment.configure(settings(NEW));
      first = await environment.up();
    });

    afterAll(() => load.stop());

    it('stop at the first failure, with the rest untouched', async () => {
      expect(first.succeeded).toBe(false);
      expect(first.text).toMatch(/node5: installing Docker failed: .*dockerd.*\n\s+fix: /);
      for (const name of ['node1', 'node2', 'node3']) {
        expect(first.text).toMatch(
          new RegExp(
            `${name}: changing its engine failed: not started: the rolling update stopped at node5\\n\\s+fix: `,
          ),
        );
      }
      expect(await versions(['node1', 'node2', 'node3'])).toEqual([OLD, OLD, OLD]);
      expect(await availabilities()).toEqual([...allActive.slice(0, 4), 'node5 Drain']);
    });

    it('go on from there in the next run, managers after workers and the leader last', async () => {
      await on('node5', 'umount /usr/sbin/dockerd');
      const leader = await on(
        'node1',
        "docker node ls --format '{{.Hostname}} {{.ManagerStatus}}' | sed -n 's/ Leader//p'",
      );
      const second = succeed(await environment.up());
      const order = second.done.filter((line) => line.includes('Engine')).map((line) => line.split(' ').pop());
      const managers = order.slice(order.length - 3);
      expect(order.slice(0, 1)).toEqual(['node5']);
      expect([...managers].sort()).toEqual(['node1', 'node2', 'node3']);
      expect(managers.pop()).toBe(leader);
    });

    it('all have the new version at the end, and every node has its availability back', async () => {
      expect(await versions()).toEqual(NAMES.map(() => NEW));
      expect(await availabilities()).toEqual(allActive);
      const labels = await on('node1', "docker node inspect $(docker node ls -q) --format '{{json .Spec.Labels}}'");
      expect(labels).not.toContain(AVAILABILITY_LABEL);
    });

    it('kept a service with three replicas answering all the time', async () => {
      const { requests, detours, failures } = await load.stop();
      process.stderr.write(
        `  requests during the roll: ${requests}, failed: ${failures.length}, asked another node: ${detours}\n`,
      );
      expect(failures).toEqual([]);
      expect(requests).toBeGreaterThan(500);
    });
  });

  it('restart one at a time for a key that needs a restart, and one that was downgraded by hand is upgraded again', async () => {
    const before = await dockerds();
    const old = 'docker.io/trixie docker-cli/trixie';
    await on('node5', `apt-get install -qq -y --allow-downgrades --allow-change-held-packages ${old}`);
    await on('node5', 'systemctl restart docker');
    environment.configure(settings(NEW, { 'default-shm-size': '128M' }));
    const { text, done } = succeed(await environment.up({ refresh: true }));
    expect(text).toMatch(/Engine node5 updat.* \[diff: .*version/);
    expect(done.filter((line) => line.includes('update Engine'))).toHaveLength(5);
    expect(await versions()).toEqual(NAMES.map(() => NEW));
    expect((await dockerds()).filter((id, index) => id === before[index])).toEqual([]);
    expect(await availabilities()).toEqual(allActive);
  });

  it('change nothing when run again', async () => {
    const outcome = succeed(await environment.up());
    expect(outcome.operations).toEqual([]);
  });
});
