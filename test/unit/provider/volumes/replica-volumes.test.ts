/** The `VOLUME`s of images with several replicas, on a simulated swarm. Files are read as each replica sees them. */
import { setTimeout } from 'node:timers/promises';
import { pinOf } from '../../../../core/swarm/data/volumes/marks';
import { startsNoTasks } from '../../../../core/swarm/services/stop-for-update';
import { finishCopy, startCopy } from '../../../../operations/data/copy';
import type * as copy from '../../../../operations/data/copy';
import type * as dataFiles from '../../../../operations/data/files';
import { secureAndStop } from '../../../../operations/data/guard';
import { moveVolume } from '../../../../operations/volumes/move';
import type * as simulatedTime from '../../../support/simulated-time';
import type { SimulatedContainer } from '../../../support/simulation/data/container';
import { DataScene } from '../../../support/simulation/data/scene';
import { on } from '../../../support/simulation/volume-scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);
// test/system/operations has the copying between machines.
jest.mock('../../../../operations/data/copy', () => ({
  ...jest.requireActual<typeof copy>('../../../../operations/data/copy'),
  startCopy: jest.fn(),
  finishCopy: jest.fn(),
}));
jest.mock('../../../../operations/data/files', () => ({
  ...jest.requireActual<typeof dataFiles>('../../../../operations/data/files'),
  sizesOf: (_ssh: unknown, paths: string[]) => Promise.resolve(paths.map(() => 1000)),
}));

let data: DataScene;
beforeEach(async () => {
  data = await DataScene.start();
  data.inputs = { startFirst: true };
  jest.mocked(startCopy).mockResolvedValue();
  jest.mocked(finishCopy).mockImplementation((from, to) => {
    const text = data.machine(from.ssh.machine).files.read(`${from.path}/table`);
    if (text !== undefined) data.machine(to.ssh.machine).files.write(`${to.path}/table`, text);
    return Promise.resolve();
  });
});

const PATH = '/srv/storage';
const VOLUME = 'app_folder-db-srv-storage';
const spec = () => data.app.scene.service('app_db').Spec;
const replicas = (count: number): object => ({ deploy: { ...on('node.role == worker'), replicas: count } });

/** Lists the running containers of the service, in the order of their slots. */
function containers(): SimulatedContainer[] {
  return data.app.scene.simulation.machines
    .flatMap(({ containersById }) => [...containersById.values()])
    .filter(({ state, request }) => state === 'running' && request.name.startsWith('app_db.'))
    .sort((one, other) => one.request.name.localeCompare(other.request.name));
}

const files = (): (string | undefined)[] => containers().map((container) => container.read(`${PATH}/table`));

function write(...texts: string[]): void {
  for (const [index, text] of texts.entries()) containers()[index]?.write(`${PATH}/table`, text);
}

/** Lets swarm replace all tasks by itself, and delete their containers, as after a reboot. */
async function reboot(): Promise<void> {
  const old = containers();
  await data.crash();
  await setTimeout(120_000);
  data.app.scene.simulation.swarm.settle();
  for (const container of old) {
    expect(container.state).toBe('exited');
    container.remove({ withVolumes: true });
  }
}

describe('two replicas whose image has a VOLUME', () => {
  beforeEach(async () => {
    data.addImage('shop:1', [PATH]);
    await data.release({ image: 'shop:1', ports: ['80:80'], ...replicas(2) });
    write('one', 'two');
  });

  it('each keep their files in a reboot, a release, a restart and a rollback, without a warning or drift', async () => {
    for (const step of [reboot, () => data.release(), () => data.restart(), () => data.rollBack(1)]) {
      await step();
      expect(files()).toEqual(['one', 'two']);
    }
    expect([data.app.runsOn(), spec().UpdateConfig?.Order]).toEqual([['n4', 'n4'], 'stop-first']);
    await data.release();
    await data.app.run.refresh();
    expect([await data.up(), await data.status(), data.app.scene.warnings]).toEqual([[], '', []]);
  });

  it('keep their files while the service is scaled', async () => {
    for (const count of [1, 2, 3, 0, 2, 1]) {
      await data.up(replicas(count));
      expect([files(), await data.status()]).toEqual([['one', 'two', undefined].slice(0, count), '']);
    }
    await data.rollBack(6);
    expect(files()).toEqual(['one', 'two']);
  });

  it('keep their files through off and on, and through the removal of their stack', async () => {
    await secureAndStop(['app_db'], data.access, data.app.scene.context);
    await data.app.run.refresh();
    await data.up();
    expect(files()).toEqual(['one', 'two']);
    await data.app.run.down();
    await data.up();
    expect(files()).toEqual(['one', 'two']);
  });

  it('move to another node together', async () => {
    await moveVolume(data.app.volumeSwarm, { volume: `${VOLUME}.2`, to: 'n5' });
    await data.release();
    expect([data.app.runsOn(), files(), await data.status()]).toEqual([['n5', 'n5'], ['one', 'two'], '']);
  });

  it('keep their node in the swarm', async () => {
    expect(await data.app.setWorkers({ n5: {} })).toContain(`${VOLUME}.2`);
  });

  it('are not started after the second one’s volume was removed', async () => {
    data.machine('n4').volumes.delete(`${VOLUME}.2`);
    expect(await data.refusal(() => data.release())).toContain(`the volume ${VOLUME}.2 on n4 is gone`);
  });

  it('hide no files of a new image', async () => {
    data.addImage('shop:2', [PATH], { files: [`${PATH}/index`] });
    expect(await data.refusal(() => data.up({ image: 'shop:2' }))).toContain(`other files in its VOLUME ${PATH}`);
  });

  it('share the first one’s files by the line `data`, also after a rollback', async () => {
    data.inputs = { mounts: { [`db:${PATH}`]: 'data' } };
    await data.up();
    expect([files(), data.rowsOnDisks]).toEqual([
      ['one', 'one'],
      ['one', 'two'],
    ]);
    await data.rollBack(1);
    expect(files()).toEqual(['one', 'one']);
  });

  it('are free again by the line `source`', async () => {
    data.inputs = { ...data.inputs, mounts: { [`db:${PATH}`]: 'source' } };
    await data.release();
    expect([pinOf(spec()), spec().UpdateConfig?.Order, await data.status()]).toEqual([undefined, 'start-first', '']);
  });
});

it('gives a second replica of a database its own volume, and leaves the first one its rows', async () => {
  await data.up({ image: 'redis:7' });
  data.write('/data');
  await data.up(replicas(2));
  expect(containers().map((container) => container.read('/data/table'))).toEqual(['rows', undefined]);
});

it('stops a single replica before a second one starts, as it may run in any slot', async () => {
  data.addImage('shop:1', [PATH]);
  await data.up({ image: 'shop:1' });
  const updates = jest.spyOn(data.app.scene.simulation.swarm.workload, 'update');
  await data.up(replicas(2));
  const [first] = updates.mock.calls.map(([, next]) => next);
  expect([first && startsNoTasks(first), data.app.tasks().length]).toEqual([true, 2]);
});

it('leaves the files with their nodes if each node runs one replica', async () => {
  data.addImage('shop:1', [PATH]);
  const placement = { constraints: ['node.role == worker'], max_replicas_per_node: 1 };
  await data.release({ image: 'shop:1', deploy: { replicas: 2, placement } });
  write('one', 'two');
  await reboot();
  await data.release();
  expect([data.app.copies(VOLUME), files().sort()]).toEqual([
    ['n4', 'n5'],
    ['one', 'two'],
  ]);
});

it('refuses several replicas on each of several nodes, as they could swap nodes, until a printed line is set', async () => {
  data.addImage('shop:1', [PATH]);
  const placement = { constraints: ['node.role == worker'], max_replicas_per_node: 2 };
  const service = { image: 'shop:1', deploy: { replicas: 4, placement } };
  await expect(data.release(service)).rejects.toThrow(/another of its 2 nodes[^]*'db:\/srv\/storage': source/);
  expect(data.app.scene.simulation.machines.flatMap(({ containersById }) => [...containersById.keys()])).toEqual([]);
  data.inputs = { ...data.inputs, mounts: { [`db:${PATH}`]: 'source' } };
  await data.release(service);
  expect([data.app.tasks().length, pinOf(spec())]).toEqual([4, undefined]);
});

it('neither pins nor pauses replicas for the system’s folders and installed packages', async () => {
  const paths = ['/tmp', '/var/cache/nginx', '/var/log', '/app/node_modules'];
  data.addImage('shop:1', paths);
  await data.release({ image: 'shop:1', ports: ['80:80'], ...replicas(2) });
  for (const path of paths) data.write(path);
  await data.release();
  expect([pinOf(spec()), spec().UpdateConfig?.Order, data.app.runsOn()]).toEqual([
    undefined,
    'start-first',
    ['n4', 'n5'],
  ]);
  expect([await data.status(), data.app.scene.warnings]).toEqual(['', []]);
});

describe('three replicas on two nodes, which an earlier version has started with unnamed volumes', () => {
  const ALL = ['one', 'two', 'three'];
  const drainAndReturn = async (): Promise<void> => {
    expect(await data.app.setWorkers({ n4: { availability: 'drain' }, n5: {} })).toBe('');
    expect(await data.app.setWorkers({ n4: {}, n5: {} })).toBe('');
    await data.up();
  };

  beforeEach(async () => {
    data.addImage('shop:1', []);
    await data.release({ image: 'shop:1', ports: ['80:80'], ...replicas(3) });
    await data.release();
    data.addImage('shop:1', [PATH]);
    await reboot();
    await data.app.unpin();
    write(...ALL);
  });

  it('keep their tasks in the upgrade, and are named with the command that secures them', async () => {
    const tasks = data.app.tasks();
    await data.up();
    expect([data.app.tasks(), new Set(data.app.runsOn()).size]).toEqual([tasks, 2]);
    expect((await data.status()).match(/restart test app_db/g)).toHaveLength(3);
  });

  it.each<[string, () => Promise<unknown>]>([
    ['a release', () => data.release()],
    ['a restart', () => data.restart()],
    [
      'a restart after a reboot',
      () =>
        data
          .up()
          .then(reboot)
          .then(() => data.restart()),
    ],
    ['a rollback', () => data.rollBack(1)],
    ['a drain', drainAndReturn],
    ['the removal of their stack', () => data.app.run.down().then(() => data.up())],
    ['a scale-down', () => data.up(replicas(1)).then(() => data.up(replicas(3)))],
  ])('each get their files, on one node, by %s', async (_, step) => {
    await step();
    await reboot();
    expect([files(), new Set(data.app.runsOn()).size, await data.status()]).toEqual([ALL, 1, '']);
  });

  it('get their files by the next run, wherever a restart fails', async () => {
    await data.up();
    const { faults } = data.app.scene.simulation;
    const before = faults.before.bind(faults);
    let left = 0;
    faults.before = (machine, request) =>
      /^(POST|DELETE) /.test(request) && left-- === 0 ? Promise.reject(new Error('cut')) : before(machine, request);
    for (let allowed = 0; left <= 0; allowed++) {
      left = allowed;
      await data.restart().catch(() => undefined);
      expect(new Set(data.rowsOnDisks)).toEqual(new Set(ALL));
    }
    expect([files(), await data.status()]).toEqual([ALL, '']);
  });

  it('get their volumes on one node, although a rollback came before they had files', async () => {
    await reboot();
    await data.rollBack(1);
    write(...ALL);
    await data.release();
    expect([files(), new Set(data.app.runsOn()).size]).toEqual([ALL, 1]);
  });

  it('keep running if their files can’t be copied, and get them by the next run', async () => {
    const tasks = data.app.tasks();
    jest.mocked(startCopy).mockRejectedValueOnce(new Error('disk full'));
    await expect(data.release()).rejects.toThrow('disk full');
    expect([data.app.tasks(), files()]).toEqual([tasks, ALL]);
    await data.up();
    await reboot();
    expect([files(), await data.status()]).toEqual([ALL, '']);
  });

  it('are not replaced while one of their nodes does not answer', async () => {
    await data.up();
    data.machine('n5').setPower('off');
    expect(await data.refusal(() => data.release())).toContain('could not be checked');
  });
});
