/** A service with data that gets another name, stack or volume, on a simulated swarm. */
import { outlineOf } from '../../../../core/swarm/data/volumes/outline';
import type * as simulatedTime from '../../../support/simulated-time';
import { volumeNamed } from '../../../support/simulation/machines/machine';
import { refusalOf } from '../../../support/simulation/scene';
import { StackRun } from '../../../support/simulation/stack-run';
import { database, on, VolumeScene } from '../../../support/simulation/volume-scene';
import { modelOf } from '../../core/compose/fixtures/read';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

describe('a database', () => {
  let stage: VolumeScene;
  const web = { image: 'web:1', deploy: on('node.hostname == n5') };
  const names = (): string[] => stage.scene.services.map(({ Spec }) => Spec.Name).sort();
  const addVolume = (machine: string): void => {
    stage.scene.simulation.machine(machine).volumes.set('rows', volumeNamed('rows'));
  };
  /** Declares the stack `other` with the database, and `app` without. @returns the compose file of `other` */
  const move = (volume: object, more: object = {}): string => {
    const text = JSON.stringify({ services: { db: database({}, more) }, volumes: { data: volume } });
    stage.services = { web };
    stage.scene.run.stacks.add('app', { web: {} });
    stage.scene.run.stacks.add('other', outlineOf('other', modelOf(text)));
    return text;
  };
  const deployOther = (text: string): Promise<string[]> => new StackRun(stage.scene, 'other').up(text);

  // Its node is the busiest, so that swarm would start a new service on the other worker.
  beforeEach(async () => {
    stage = await VolumeScene.start();
    stage.services = { web, db: database(on('node.hostname == n5')) };
    await stage.up();
    stage.services = { web, db: database() };
    await stage.up();
  });

  it('stays with its volume under a new name', async () => {
    stage.services = { web, sql: database() };
    await stage.up();
    expect([stage.runsOn('sql'), stage.copies()]).toEqual([['n5'], ['n5']]);
  });

  it('is refused another volume that is missing or empty, and follows one with data', async () => {
    const before = stage.scene.everything;
    stage.volumes = { data: { name: 'rows' } };
    expect(await refusalOf(stage.up())).toContain('set `name: app_data` under volumes.data');
    addVolume('n1');
    stage.scene.simulation.machine('n1').emptyVolumes.add('rows');
    expect(await refusalOf(stage.up())).toContain('app_db would start on an empty volume, rows');
    expect(stage.scene.everything).toEqual(before);
    stage.scene.simulation.machine('n1').volumes.delete('rows');
    addVolume('n5');
    await stage.up();
    expect([stage.runsOn(), stage.copies('rows')]).toEqual([['n5'], ['n5']]);
  });

  it('is refused another volume after it was removed by hand', async () => {
    stage.scene.simulation.swarm.workload.remove(stage.scene.service('app_db').ID);
    stage.volumes = { data: { name: 'rows' } };
    expect(await refusalOf(stage.up())).toContain('its data is in app_data');
  });

  it('gets another volume if it has written nothing', async () => {
    stage.scene.simulation.machine('n5').emptyVolumes.add('app_data');
    stage.volumes = { data: { name: 'rows' } };
    await stage.up();
    expect(stage.copies('rows')).toHaveLength(1);
  });

  it('is refused another volume while its node can’t be asked', async () => {
    stage.scene.simulation.machine('n5').setPower('off');
    stage.volumes = { data: { name: 'rows' } };
    expect(await refusalOf(stage.up())).toContain('the volumes on n5 could not be checked');
  });

  it('neither leaves its stack nor starts in another one without its volume', async () => {
    const text = move({});
    for (const change of [() => stage.up(), () => deployOther(text)]) {
      expect(await refusalOf(change())).toContain(
        'set `name: app_data` under volumes.data in the compose file of other',
      );
    }
    expect(names()).toEqual(['app_db', 'app_web']);
  });

  it.each(['app', 'other'])(
    'moves with its volume, never beside the old one, if %s is deployed first',
    async (first) => {
      const text = move({ name: 'app_data' });
      const beside: string[][] = [];
      stage.scene.simulation.faults.add({ request: 'POST /services/create', happens: () => void beside.push(names()) });
      if (first === 'app') await stage.up();
      await deployOther(text);
      await stage.up();
      expect([beside, names(), stage.copies()]).toEqual([[['app_web']], ['app_web', 'other_db'], ['n5']]);
    },
  );

  it('runs again in its old stack if it fails in the new one', async () => {
    stage.scene.simulation.swarm.workload.brokenImages.add('db:2');
    await expect(deployOther(move({ name: 'app_data' }, { image: 'db:2' }))).rejects.toThrow(
      'previous version: app_db',
    );
    expect(names()).toEqual(['app_db', 'app_web']);
  });
});
