/** Services that are pinned to their volumes, on a simulated swarm. */
import { withoutPin } from '../../../../core/swarm/data/volumes/marks';
import { waitDown } from '../../../../operations/access/nodes';
import { listSnapshots } from '../../../../operations/backup/program';
import { moveVolume } from '../../../../operations/volumes/move';
import { restoreVolume } from '../../../../operations/volumes/restore';
import type * as simulatedTime from '../../../support/simulated-time';
import { ComposeContainer } from '../../../support/simulation/data/compose-container';
import { BackupProgram } from '../../../support/simulation/machines/backup-program';
import { volumeNamed } from '../../../support/simulation/machines/machine';
import { changeByHand } from '../../../support/simulation/stack-run';
import { database, DISPOSABLE, on, VolumeScene } from '../../../support/simulation/volume-scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let app: VolumeScene;
beforeEach(async () => {
  app = await VolumeScene.start();
});

async function cutPower(machine: string): Promise<void> {
  app.scene.simulation.machine(machine).setPower('off');
  await waitDown(app.onManager, app.idOf(machine), machine, app.scene.context, 60);
}

function plant(machine: string, volume = volumeNamed('app_data')): void {
  app.scene.simulation.machine(machine).volumes.set(volume.Name, volume);
}

function useCopyOn(node: string, volume = 'app_data'): Promise<void> {
  return moveVolume(app.volumeSwarm, { volume, from: node, to: node });
}

describe('a service with a local volume', () => {
  it('is not restored on a node that lacks a folder to which it writes', async () => {
    app.services.db = database({}, { volumes: ['data:/data', '/srv/uploads:/uploads'] });
    for (const name of ['n4', 'n5']) app.scene.simulation.machine(name).files.makeFolder('/srv/uploads');
    await app.up();
    await cutPower('n4');
    const tags = ['test', 'volume:app_data', 'live:app_db.1'];
    const backup = { id: 'a', hostname: 'n4', time: new Date().toISOString(), tags, paths: ['/volumes/app_data'] };
    await expect(restoreVolume(app.volumeSwarm, [backup], { volume: 'app_data', node: 'n5' })).rejects.toThrow(
      /folder \/srv\/uploads, which has no files on n5[^]*SWARM_ALLOW_EMPTY_VOLUMES=test:\/srv\/uploads /,
    );
  });

  it('gets a folder back from its backup, also if the folder was deleted, once no other container uses it', async () => {
    const machine = app.scene.simulation.machine('n4');
    app.services.db = database({}, { volumes: ['/srv/letters:/letters'] });
    machine.files.write('/srv/letters/first', 'saved');
    await app.up();
    const program = new BackupProgram('test', [machine], []);
    machine.scripts.push(...program.scripts);
    program.run(machine);
    const { ssh } = await app.volumeSwarm.connect(app.volumeSwarm.nodeNamed('n4', await app.look()));
    const snapshots = await listSnapshots(ssh, app.scene.context.signal);
    const reader = new ComposeContainer(machine, 'old-web-1', [
      { Type: 'bind', Source: '/srv/letters', Target: '/www', ReadOnly: true },
    ]);
    const restore = (): Promise<unknown> => restoreVolume(app.volumeSwarm, snapshots, { volume: '/srv/letters' });
    await expect(restore()).rejects.toThrow('it is used by the container old-web-1');
    expect(app.runsOn()).toEqual(['n4']);
    reader.state = 'exited';
    machine.files.remove('/srv/letters');
    await restore();
    expect(app.scene.simulation.containerOf('app_db').read('/letters/first')).toBe('saved');
  });

  it('waits for its node without any setting, and status says why', async () => {
    await app.up();
    await cutPower('n4');
    expect(await app.status()).toMatch(
      /app_db: waits for its volume app_data on n4, which is down\n +fix: bring that node back, .*--volume app_data/,
    );
    app.services.web = { image: 'web:1' };
    await app.up();
    expect(app.scene.warnings).toContain('db: waits for its volume app_data on n4, which is down');
    app.scene.simulation.machine('n4').setPower('on');
    expect([app.runsOn(), app.copies()]).toEqual([['n4'], ['n4']]);
  });

  it('keeps its task, and a job does not run again, when its volume is no longer disposable, or is again', async () => {
    app.services.job = database({ mode: 'replicated-job' });
    await app.up(DISPOSABLE);
    const [tasks, job, { Spec }] = structuredClone([
      app.tasks(),
      app.scene.service('app_job'),
      app.scene.service('app_db'),
    ] as const);
    expect(await app.up({ ...DISPOSABLE, app_data: 'pinned' })).toEqual(['volumes']);
    expect(app.run.lines).toContain('services.db.volumes: disposable => pinned (restarts no task)');
    await app.run.refresh();
    expect(await app.up({ other_data: 'disposable' })).toEqual([]);
    await app.up(DISPOSABLE);
    expect([app.tasks(), app.scene.service('app_job'), app.scene.service('app_db').Spec]).toEqual([tasks, job, Spec]);
  });

  it('stays after a failed update in the run that pins it', async () => {
    await app.up();
    await app.unpin();
    app.scene.simulation.swarm.workload.brokenImages.add('db:2');
    app.services.db = database({}, { image: 'db:2' });
    await expect(app.up()).rejects.toThrow('rolled back');
    await cutPower('n4');
    expect(app.copies()).toEqual(['n4']);
  });

  it('is pinned again after its pin was removed by hand', async () => {
    await app.up();
    changeByHand(app.scene, 'app_db', (spec) => Object.assign(spec, withoutPin(spec)));
    await app.run.refresh();
    expect(await app.up()).toEqual(['observed.db.pinned']);
    await cutPower('n4');
    expect(app.copies()).toEqual(['n4']);
  });

  it('shares one node with its replicas, readers and jobs', async () => {
    app.services = {
      admin: { image: 'web:1', volumes: ['data:/data:ro'] },
      db: database({ replicas: 2 }),
      job: database({ mode: 'replicated-job', ...on('node.hostname == n5') }),
    };
    await app.up();
    expect([app.runsOn('admin'), app.runsOn(), app.copies()]).toEqual([['n5'], ['n5', 'n5'], ['n5']]);
  });

  it('gets as many nodes as max_replicas_per_node needs', async () => {
    const scale = (replicas: number): object => database({ replicas, placement: { max_replicas_per_node: 1 } });
    app.services.db = scale(2);
    await app.up();
    app.services.db = scale(3);
    await app.up();
    expect(app.copies()).toEqual(['n1', 'n2', 'n3']);
  });

  it('never starts on the copy of another service', async () => {
    app.services.dump = database();
    await app.up(DISPOSABLE);
    await app.up();
    const [own = ''] = app.runsOn();
    expect(app.copies()).toEqual(['n4', 'n5']);
    await cutPower(own);
    expect(app.runsOn()).toEqual([]);
  });

  it('finds the volume of a restore or an earlier swarm', async () => {
    plant('n5');
    await app.up();
    expect([app.runsOn(), app.copies()]).toEqual([['n5'], ['n5']]);
  });

  it('finds the live copy among several after it was removed and renamed', async () => {
    plant('n5');
    await app.up();
    plant('n4');
    await app.run.down();
    app.services = { store: database() };
    await app.up();
    expect(app.runsOn('store')).toEqual(['n5']);
  });

  it('is refused if any of several copies may be the live one, until one is chosen', async () => {
    for (const machine of ['n4', 'n5']) plant(machine);
    await expect(app.up()).rejects.toThrow(/n4, n5 each have a volume app_data.*\n.*--from <node> --to <node>/);
    expect(app.scene.services).toEqual([]);
    await useCopyOn('n5');
    await app.up();
    expect(app.runsOn()).toEqual(['n5']);
  });

  it('is refused a constraint that leads away from its data, unless that is disposable', async () => {
    await app.up();
    app.services.db = database(on('node.hostname == n5'), { image: 'db:2' });
    await expect(app.up()).rejects.toThrow(/app_data is on n4, but the constraints.*\n.*volumes move \S+ app_data/);
    expect(app.copies()).toEqual(['n4']);
    await app.up({ app_data: 'disposable' });
    expect(app.runsOn()).toContain('n5');
  });

  it('is not rebalanced, unless its volume is disposable', async () => {
    await app.up();
    const tasks = app.tasks();
    await app.up(undefined, { rebalance: { asked: '1' } });
    expect([app.run.lines, app.tasks()]).toEqual([
      ['services.db: not rebalanced, as it stays with its volumes'],
      tasks,
    ]);
    await app.up({ default: 'disposable' }, { rebalance: { asked: '2' } });
    expect(app.tasks()).not.toEqual(tasks);
  });
});

describe('a service that 0.5.0 has not pinned', () => {
  beforeEach(async () => {
    await app.up();
    await app.unpin();
  });

  it('is pinned by the first up, which replaces no task, and leaves nothing to do', async () => {
    const tasks = app.tasks().map(({ ID }) => ID);
    expect(await app.up()).toEqual(['format']);
    await app.run.refresh();
    expect([app.tasks().map(({ ID }) => ID), await app.up()]).toEqual([tasks, []]);
    await cutPower('n4');
    expect([app.runsOn(), app.copies()]).toEqual([[], ['n4']]);
  });

  describe.each([
    ['alone', {}],
    ['beside a new service', { web: { image: 'web:1' } }],
  ])('and that swarm has started on an empty volume, %s,', (_, others) => {
    const BOTH =
      /app_db has its data in the volume app_data on n4, but swarm has moved it to another copy on n5\n.*--from n4 --to n4.*--from n5 --to n5/;

    beforeEach(async () => {
      await cutPower('n4');
      expect([app.runsOn(), app.copies()]).toEqual([['n5'], ['n4', 'n5']]);
      Object.assign(app.services, others);
    });

    it('is refused its pin until it has returned to its data', async () => {
      await expect(useCopyOn('n4')).rejects.toThrow('n4 takes no tasks');
      app.scene.simulation.machine('n4').setPower('on');
      const before = app.scene.everything;
      await expect(app.up()).rejects.toThrow(BOTH);
      expect(app.scene.everything).toEqual(before);
      await expect(useCopyOn('n4', 'data')).rejects.toThrow('the nearest name is app_data');
      await useCopyOn('n4');
      expect(app.scene.warnings.join()).toContain('old copy on n4, which lacks what was written on n5');
      await app.up();
      await cutPower('n4');
      expect(app.runsOn()).toEqual([]);
    });

    it('can go on with the new copy while the old node is down', async () => {
      await expect(app.up()).rejects.toThrow(BOTH);
      await useCopyOn('n5');
      await app.up();
      app.scene.simulation.machine('n4').setPower('on');
      expect(app.runsOn()).toEqual(['n5']);
      await cutPower('n5');
      expect(app.runsOn()).toEqual([]);
    });
  });
});

describe('a service with a volume on NFS', () => {
  const nfs = { type: 'nfs', device: ':/srv' };

  it.each([{ driver_opts: nfs }, { external: true, name: 'app_data' }])('is not pinned: %j', async (data) => {
    app.volumes = { data };
    for (const machine of ['n4', 'n5']) plant(machine, volumeNamed('app_data', nfs));
    await app.up();
    await cutPower('n4');
    expect(app.runsOn()).toEqual(['n5']);
  });
});
