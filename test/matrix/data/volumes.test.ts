/**
 * A database without a constraint goes through everything that could take it away from its volume. After each test it has
 * all rows, and it has never answered with fewer.
 */
import { Database, DATABASE_NODE, DATABASE_STACKS, DATABASE_TASK, databaseBackup } from '../../support/probes/database';
import { devInLab, type NodeConfig } from '../../support/labs/e2e-config';
import { changesOf, Environment, succeed } from '../../support/environment';
import { type Outcome } from '../../support/pulumi/outcome';
import { LabMachines } from '../../support/existing';
import { lab } from '../../support/lab';
import { lasting } from '../../support/reliability';

const [LAB, SUBNET] = ['volumes', '10.62.0'];
const DATA = '/var/lib/docker/volumes/shop_data/_data';

const node = (number: number, more: object = {}): NodeConfig => ({
  name: `node${number}`,
  role: number === 1 ? 'manager' : 'worker',
  address: `${SUBNET}.${10 + number}`,
  ...more,
});

describe('a database with a local volume', () => {
  const machines = LabMachines.withDocker(LAB, SUBNET, '22 6379', 768);
  const config: Record<string, unknown> = { ...devInLab(LAB, SUBNET), stacks: DATABASE_STACKS };
  const nodes = [node(1), node(2), node(3)];
  let environment: Environment;
  let database: Database;

  const up = (change: object): Promise<Outcome> => {
    environment.configure(Object.assign(config, change));
    return environment.up();
  };
  const place = (): Promise<string[]> => machines.run(1, DATABASE_NODE);
  const untilStatusSays = async (words: string): Promise<void> => {
    const others = async (): Promise<string[]> =>
      [await environment.command('status').catch(String)].filter((text) => !text.includes(words));
    expect(await lasting(others)).toEqual([]);
  };

  beforeAll(async () => {
    await machines.start();
    await machines.boot(1, 2, 3);
    environment = await Environment.create('e2e-volumes', config);
    // The database starts on node2.
    succeed(await up({ nodes: [node(1, { availability: 'pause' }), node(2), node(3, { availability: 'pause' })] }));
    succeed(await up({ nodes }));
    database = new Database(machines.get(1).forward);
    await database.checkAndAddRows();
  });

  afterEach(() => database.checkAndAddRows());

  afterAll(async () => {
    await machines.end();
    environment.forget();
    await database.stop();
  });

  it('keeps its data through an update with a reboot, which is killed once', async () => {
    await machines.run(2, ': >/run/reboot-required');
    expect(await environment.cutOff('update', /node2 +waiting for its tasks/, 'SIGKILL')).toContain('shop_db pauses');
    expect(await environment.command('update')).toContain('1 of them rebooted; 0 failed');
    machines.shell.renew();
    expect(await place()).toEqual(['node2']);
  });

  it('keeps its data through an upgrade of Docker', async () => {
    const { text } = succeed(await up({ engine: { ...(config.engine as object), version: '28.5.2' } }));
    expect(text).toContain('shop_db pauses until this node is back');
    expect(await place()).toEqual(['node2']);
  });

  it('keeps its data through off and on, as does a service that was made by hand', async () => {
    const image = '--no-resolve-image registry.lab:5000/swarm/httpd:1';
    await machines.run(1, `docker service create --quiet --name notes --mount source=notes,target=/notes ${image}`);
    expect(await environment.command('off')).toMatch(/shop_db +stays on node2/);
    const running = async (): Promise<string[]> =>
      (await lab(['status'], { LAB, LAB_SUBNET: SUBNET })).match(/up, node\d/g) ?? [];
    expect(await lasting(running)).toEqual([]);
    machines.shell.renew();
    await environment.command('on');
    expect(await place()).toEqual(['node2']);
    expect(await environment.command('volumes')).toMatch(/^notes .*not pinned\nshop_data .* {2}pinned$/m);
    expect((await machines.run(1, "docker service inspect --format '{{json .Spec}}' notes")).join()).not.toContain(
      'pulumi-swarm',
    );
    await machines.run(1, 'docker service rm notes');
  });

  it('keeps its machine from being removed or replaced', async () => {
    for (const successors of [[], [node(2, { address: `${SUBNET}.22` })]]) {
      const begin = Date.now();
      const { succeeded, text } = await up({ nodes: [node(1), ...successors, node(3)] });
      expect(text).toContain('node2 has the only copy of the volume shop_data');
      expect(succeeded).toBe(false);
      expect(Date.now() - begin).toBeLessThan(180_000);
      await database.expectRows();
    }
    succeed(await up({ nodes }));
  });

  it('gets backups without a restart', async () => {
    const task = await machines.run(1, DATABASE_TASK);
    succeed(await up({ backup: databaseBackup(machines.get(1)) }));
    expect(await machines.run(1, DATABASE_TASK)).toEqual(task);
  });

  it('waits for its node during a power cut', async () => {
    await machines.off(2);
    await untilStatusSays('shop_db: waits for its volume shop_data on node2, which is down');
    await expect(environment.command('volumes')).rejects.toThrow(/^shop_data +node2 +unknown +shop_db/m);
    await machines.boot(2);
  });

  it('runs where it was after Ctrl-C in a move', async () => {
    await machines.run(
      2,
      `head -c 50M /dev/urandom >${DATA}/large; chown 33:44 ${DATA}/large; chmod 2750 ${DATA}/large`,
    );
    const move = ['shop_data', '--to', 'node3'];
    const task = await machines.run(1, DATABASE_TASK);
    const early = await environment.cutOff('volumes move', /copying shop_data/, 'SIGINT', ...move);
    expect(early).toMatch(/no service was stopped\n[^]*interrupted/);
    expect(await machines.run(1, DATABASE_TASK)).toEqual(task);
    const text = await environment.cutOff('volumes move', /sending what has changed/, 'SIGINT', ...move);
    expect(text).toMatch(/shop_db runs on node2\n[^]*interrupted/);
  });

  it('is moved, although the command is killed twice', async () => {
    const move = ['shop_data', '--to', 'node3'];
    await environment.cutOff('volumes move', /comparing the copy/, 'SIGKILL', ...move);
    await untilStatusSays('shop_db: is stopped for a move or restore');
    await environment.cutOff('volumes move', /copied and compared/, 'SIGKILL', ...move);
    expect(await environment.command('volumes move', ...move)).toContain('shop_db runs on node3');
    const file = `stat -c '%u:%g %a %y' ${DATA}/large; sha256sum ${DATA}/large; rm ${DATA}/large`;
    expect(await machines.run(3, file)).toEqual(await machines.run(2, file));
    expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual([]);
  });

  it('gets a deleted row back, although a backup was made after the deletion', async () => {
    await environment.command('backup');
    const [, time = 'none'] = /^shop_data +node3 .* (20\S+Z) +pinned/m.exec(await environment.command('volumes')) ?? [];
    await database.deleteRow();
    await environment.command('backup');
    const restore = ['--volume', 'shop_data', '--before', time];
    await environment.cutOff('restore', /its containers to end/, 'SIGKILL', ...restore);
    const text = await environment.command('restore', ...restore);
    expect(text).toContain(`shop_data on node3 has the data of ${time}`);
    const [, kept = 'nothing'] = /is kept in (\S+)/.exec(text) ?? [];
    expect(await machines.run(3, `grep -rl LREM ${kept}`)).toHaveLength(1);
  });

  it('is restored on another node after the loss of its own, which can be removed then', async () => {
    await environment.command('backup');
    await machines.off(3);
    await untilStatusSays('on node3, which is down');
    expect((await up({ nodes: [node(1), node(2)] })).text).toMatch(/only copy[^]*--volume shop_data --node <node>/);
    await expect(environment.command('restore', '--volume', 'shop_data')).rejects.toThrow('its node node3 is down');
    expect(await environment.command('restore', '--volume', 'shop_data', '--node', 'node1')).toMatch(
      /that node3 made[^]*runs on node1/,
    );
    expect(succeed(await up({})).done).toContain('delete Node node3');
    await environment.command('backup');
    await untilStatusSays(': healthy');
  });
});
