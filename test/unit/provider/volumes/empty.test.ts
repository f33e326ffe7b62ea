/** `volumes empty` on a simulated swarm. */
import { emptyVolume, planEmptying } from '../../../../operations/volumes/empty';
import type * as simulatedTime from '../../../support/simulated-time';
import { DataScene, PGDATA } from '../../../support/simulation/data/scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let data: DataScene;
beforeEach(async () => {
  data = await DataScene.start();
});

async function empty(volume = 'app_data'): Promise<void> {
  const swarm = data.app.volumeSwarm;
  await emptyVolume(swarm, await planEmptying(swarm, volume));
}

describe.each([PGDATA, '/var/lib/postgresql'])('a database with a volume at %s', (target) => {
  beforeEach(async () => {
    await data.up({ image: 'postgres:17', volumes: [`data:${target}`, 'logs:/more'] });
    data.write(PGDATA);
    data.write('/more', 'others');
    await data.release();
  });

  it('starts afresh with its other volume, leaves no drift, and is guarded again', async () => {
    await empty();
    await data.app.run.refresh();
    expect([data.rowsOnDisks, data.app.runsOn(), await data.status(), await data.up()]).toEqual([
      ['others'],
      ['n4'],
      '',
      [],
    ]);
    data.machine().volumes.delete('app_data');
    expect(await data.refusal(() => data.release())).toContain('app_data on n4 is gone');
  });

  it('stays stopped after an interruption, until the command is repeated', async () => {
    const cut = jest
      .spyOn(data.app.scene.simulation.faults, 'before')
      .mockImplementation((_, request) =>
        request === 'exec empty' ? Promise.reject(new Error('cut')) : Promise.resolve(),
      );
    await expect(empty()).rejects.toThrow('cut');
    expect(data.app.runsOn()).toEqual([]);
    cut.mockRestore();
    await empty();
    await data.release();
    expect([data.rowsOnDisks, data.app.runsOn()]).toEqual([['others'], ['n4']]);
  });
});

it('refuses a mistyped name, and a volume on a drained node', async () => {
  await data.up({ image: 'store:1', volumes: ['data:/data'] });
  data.write('/data');
  expect(await data.refusal(() => empty('app_dat'))).toContain('the nearest name is app_data');
  await data.app.setWorkers({ n4: { availability: 'drain' }, n5: {} });
  expect(await data.refusal(empty)).toContain('n4 takes no tasks');
  expect(data.rowsOnDisks).toEqual(['rows']);
});

it('refuses a volume that stands for a folder of the node', async () => {
  data.machine('n4').files.makeFolder('/srv/data');
  data.machine('n5').files.makeFolder('/srv/data');
  data.app.volumes = { data: { driver_opts: { type: 'none', o: 'bind', device: '/srv/data' } } };
  await data.up({ image: 'store:1', volumes: ['data:/data'] });
  expect(await data.refusal(empty)).toContain('it has a driver or a device');
});
