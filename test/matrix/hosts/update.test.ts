/**
 * `update` on five real machines, while a client asks a service with two replicas.
 * @steps
 */
import { Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { Load, type LoadCount } from '../../support/probes/load';
import { HOLD, offerUpdate } from '../../support/labs/package-updates';

const ALL = [1, 2, 3, 4, 5];
// For dpkg-query, not for the shell.
const VERSION = "dpkg-query -W -f '${Version}' lab-notes";
const BOOT_ID = 'cat /proc/sys/kernel/random/boot_id';

describe('the operating systems of a running swarm', () => {
  const machines = LabMachines.formed('update', '127.73.0');
  let environment: Environment;
  let nodeIds: string[];

  const onEach = async (command: string, numbers = ALL): Promise<string[]> =>
    (await Promise.all(numbers.map((number) => machines.run(number, command)))).map((lines) => lines.join(' '));
  // By id: swarm can list a manager under another node's host name (moby/moby#46462).
  const availabilities = (): Promise<string[]> =>
    machines.run(2, `docker node inspect --format '{{.Status.State}} {{.Spec.Availability}}' ${nodeIds.join(' ')}`);
  const expectAllInService = async (): Promise<void> => {
    expect(await availabilities()).toEqual(ALL.map(() => 'ready active'));
    expect(await machines.run(2, 'docker node ls --quiet')).toHaveLength(ALL.length);
    expect(await onEach("docker info --format '{{.Name}}'")).toEqual(ALL.map((number) => `node${number}`));
  };
  const whileAsked = async (work: () => Promise<void>): Promise<LoadCount> => {
    const load = new Load(
      ALL.map((number) => `http://${machines.get(number).forward}:8080/`),
      75,
    );
    try {
      await work();
    } finally {
      await load.stop();
    }
    return load.stop();
  };

  beforeAll(async () => {
    await machines.start();
    await machines.boot(...ALL);
    const nodes = ALL.map((number) => machines.node(number, number <= 3 ? 'manager' : 'worker'));
    const web = { compose: 'test/support/compose/web.yaml', variables: { REPLICAS: '2' } };
    // Settings for the daemon would restart the Docker of a swarm that is taken over.
    const settings = existingEnvironment(nodes, { engine: {}, stacks: { web } });
    environment = await Environment.create('e2e-update', settings);
    succeed(await environment.up());
    nodeIds = await onEach("docker info --format '{{.Swarm.NodeID}}'");
    await offerUpdate(machines, 1, true);
    await offerUpdate(machines, 3, false);
    await offerUpdate(machines, 4, true);
  });

  afterAll(async () => {
    await machines.end();
    environment.forget();
  });

  it('are not changed by update --check', async () => {
    const text = await environment.command('update', '--check');
    expect(text).toMatch(/^node1 +1 package +no reboot$/m);
    expect(text).toMatch(/^node2 +up to date$/m);
    expect(await onEach(VERSION, [1, 3, 4])).toEqual(['1', '1', '1']);
  });

  it('are updated one after the other, interrupted twice, with a reboot where it is needed and no request lost', async () => {
    const before = await onEach(BOOT_ID);
    const { requests, failures } = await whileAsked(async () => {
      // As if this computer lost power in the middle, and then by Ctrl-C.
      await environment.cutOff('update', /^node\d +updating its packages$/m, 'SIGKILL');
      expect(await availabilities()).toContainEqual(expect.stringMatching(/drain$/));
      const again = await environment.cutOff('update', /^node\d +updating its packages$/m, 'SIGINT');
      expect(again).toMatch(/^node\d +was left drained by an interrupted update, so it is updated first$/m);
      expect(again).toContain('interrupted\n  fix: to continue, run: setup/command update e2e-update');
      expect(await environment.command('update')).toMatch(/[23] of 5 nodes updated, \d of them rebooted; 0 failed/);
    });
    process.stderr.write(`  requests during the update: ${requests}, failed: ${failures.length}\n`);
    expect(failures).toEqual([]);
    expect(await onEach(VERSION, [1, 3, 4])).toEqual(['2', '2', '2']);
    const after = await onEach(BOOT_ID);
    expect(ALL.filter((_, index) => after[index] !== before[index])).toEqual([1, 4]);
    await expectAllInService();
    expect(await machines.services(2)).toEqual(['web_web 2/2']);
  });

  it('are updated to the end after a machine has lost power in the middle of its installation', async () => {
    await offerUpdate(machines, 5, true);
    await machines.run(5, `mkfifo ${HOLD}`);
    const { failures } = await whileAsked(async () => {
      const text = await environment.cutOff('update', /^node5 +updating its packages$/m, async () => {
        await machines.run(5, `: >${HOLD}; sync`);
        await machines.off(5);
      });
      expect(text).toMatch(/^error: node5: [^]*; 1 failed$/m);
      await machines.boot(5);
      expect(await environment.command('update')).toMatch(/^node5 +was left drained [^]*1 of 5 nodes updated/m);
    });
    expect(failures).toEqual([]);
    expect(await onEach(`dpkg --audit; ${VERSION}`, [5])).toEqual(['2']);
    await expectAllInService();
  });

  it('have no updates left after that', async () => {
    expect(await environment.command('update')).toContain('0 of 5 nodes updated');
  });
});
