/** A swarm whose record of data was removed by hand, on a simulated swarm. */
import { lostRecords } from '../../../../core/swarm/data/record-copies';
import { restoreRecords } from '../../../../operations/data/record';
import { emptyVolume, planEmptying } from '../../../../operations/volumes/empty';
import type * as simulatedTime from '../../../support/simulated-time';
import { DataScene } from '../../../support/simulation/data/scene';
import { DISPOSABLE } from '../../../support/simulation/volume-scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const WARNING = /^warning: stack app: the swarm has lost the record of its data.*\n  fix: write it again: .* up test$/m;
const REPLACED = 'the volume app_data on n4 was removed and created again';
const STORE = { image: 'store:1', volumes: ['data:/data'] };

let data: DataScene;
beforeEach(async () => {
  data = await DataScene.start();
});

const removeConfigs = (): void => {
  data.app.scene.simulation.swarm.objects.removeUnusedConfigs();
};
const restore = (): Promise<string[]> => restoreRecords(data.recordCopies, data.app.onManager, data.access.signal);
const refreshAndUp = async (): Promise<string[]> => {
  await data.app.run.refresh();
  return data.up();
};

describe('a lost record of data', () => {
  beforeEach(async () => {
    await data.release(STORE);
    data.write('/data');
  });

  it('is a warning, until a refresh and an up write it again without touching a service', async () => {
    removeConfigs();
    expect(await data.status()).toMatch(WARNING);
    const { services } = data.app.scene;
    expect(await refreshAndUp()).toEqual(['data']);
    expect(data.app.run.lines).toContain('the swarm has lost the record of its data: writing it again');
    expect([await data.status(), data.app.scene.services]).toEqual(['', services]);
    expect([await data.up(), await refreshAndUp()]).toEqual([[], []]);
  });

  it.each([
    ['a command', restore],
    ['a refresh and an up', refreshAndUp],
    ['the release of another service', () => ((data.others = { web: { image: 'web:1' } }), data.up())],
  ])('hides no volume that is lost too, also after %s has written it again', async (_, write) => {
    removeConfigs();
    data.machine().volumes.delete('app_data');
    await data.crash();
    expect(await data.status()).toMatch(new RegExp(`^app_db: is without its data: ${REPLACED}`));
    await write();
    expect(await data.status()).toContain(REPLACED);
    expect(await data.status()).not.toMatch(WARNING);
    expect(await data.refusal(() => data.restart())).toContain(REPLACED);
  });

  it('raises no alarm about a volume that was emptied since the state was written', async () => {
    await data.release();
    const { volumeSwarm } = data.app;
    await emptyVolume(volumeSwarm, await planEmptying(volumeSwarm, 'app_data'));
    removeConfigs();
    expect([await restore(), await data.status(), await restore()]).toEqual([['app'], '', []]);
  });
});

it.each([
  ['no volume', { image: 'web:1' }, undefined],
  ['a disposable volume', STORE, DISPOSABLE],
])('a stack with %s needs no record, and no decrypted state', async (_, service, policies) => {
  data.policies = policies;
  await data.release(service);
  removeConfigs();
  const copyOf = jest.fn(data.recordCopies);
  expect([lostRecords(await data.app.look(), new Map(), copyOf), copyOf.mock.calls]).toEqual([[], []]);
  expect([await data.status(), await refreshAndUp()]).toEqual(['', []]);
});
