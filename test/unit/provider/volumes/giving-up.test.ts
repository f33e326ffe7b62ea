/** Files that a user doesn’t need, or gives up, on a simulated swarm. */
import { pinOf } from '../../../../core/swarm/data/volumes/marks';
import type * as simulatedTime from '../../../support/simulated-time';
import { DataScene } from '../../../support/simulation/data/scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let data: DataScene;
beforeEach(async () => {
  data = await DataScene.start();
});

async function notesOf(work: () => Promise<unknown>): Promise<string> {
  const info = jest.spyOn(data.app.scene.context, 'info').mockClear();
  await work();
  return info.mock.calls.join('\n');
}

it.each([
  ['valkey/valkey:8.0', "valkey-server --save '' --appendonly no", false],
  ['redis:7', `sh -c 'redis-server --save ""'`, false],
  ['redis:7', "sh -c 'while true; do date; sleep 60; done'", false],
  ['postgres:17', "sh -c 'echo select | psql --host db'", false],
  ['mariadb:11.8', 'mariadb -u root -h db', false],
  ['redis:7', "redis-server --save '' --appendonly yes", true],
  ['redis:7', "redis-server /etc/redis.conf --save ''", true],
  ['redis:7', 'redis-server --appendonly no', true],
  ['mysql:8.4', "sh -c 'mysqld & mysqlimport; wait'", true],
  ['mysql:8.4', '/start.sh', true],
])('%s with `%s` gets a volume and a pin: %s', async (image, command, isKept) => {
  await data.up({ image, command });
  const { Spec } = data.app.scene.service('app_db');
  expect(Spec.TaskTemplate.ContainerSpec?.Mounts ?? []).toHaveLength(Number(isKept));
  expect([pinOf(Spec) !== undefined, await data.status()]).toEqual([isKept, '']);
});

describe('a volume that no compose file names', () => {
  const LINE = "`'db:/data': source` under stacks.app.mounts";

  it('is turned off by the line in its note and in a refusal', async () => {
    expect(await notesOf(() => data.up({ image: 'redis:7' }))).toContain(LINE);
    data.write('/data');
    data.machine().volumes.delete('app_folder-db-data');
    expect(await data.status()).toContain(LINE);
    expect(await data.refusal(() => data.release())).toContain(LINE);
    data.inputs = { mounts: { 'db:/data': 'source' } };
    await data.release();
    expect([pinOf(data.app.scene.service('app_db').Spec), await data.status()]).toEqual([undefined, '']);
  });

  it('is turned off by the line in the refusal of a rename', async () => {
    await data.up({ image: 'redis:7' });
    data.write('/data');
    data.app.services = { cache: { image: 'redis:7' } };
    expect(await data.refusal(() => data.app.up())).toContain("`'cache:/data': source` under stacks.app.mounts");
    await data.app.up(undefined, { mounts: { 'cache:/data': 'source' } });
    expect(data.app.copies('app_folder-cache-data')).toEqual([]);
  });
});

it('an agreement for one volume leaves the guard of another, and its fix names both', async () => {
  await data.up({ image: 'store:1', volumes: ['data:/data', 'logs:/more'] });
  for (const volume of ['app_data', 'app_logs']) data.machine().volumes.delete(volume);
  const release = (value: string) => () => data.agreeing(() => data.release(), value);
  const refusal = await data.refusal(release('test:app_logs'));
  expect(refusal).toMatch(/app_data on n4 is gone[^]*SWARM_ALLOW_EMPTY_VOLUMES=test:app_logs,app_data /);
  expect(refusal).not.toContain('app_logs on');
  await data.refusal(release('other:app_logs,app_data'));
  expect(await notesOf(release('test:app_logs,app_data'))).toContain('the volume app_data is new');
  expect(await data.status()).toBe('');
});

it('an agreement for one volume of a stopped service gives up no other', async () => {
  await data.up({ image: 'store:1', volumes: ['data:/data', 'logs:/more'] });
  await data.up({ deploy: { replicas: 0 } });
  data.machine('n4').volumes.delete('app_data');
  await data.agreeing(() => data.up(), 'test:app_logs');
  expect(await data.status()).toContain('app_data on n4 is gone');
  await data.agreeing(() => data.up(), 'test:app_data');
  expect(await data.status()).toBe('');
});

it('a stack that is put back says whether its volume is new', async () => {
  await data.up({ image: 'store:1', volumes: ['data:/data'] });
  await data.app.run.down();
  expect(await notesOf(() => data.up())).toMatch(/with its volume app_data$/m);
  await data.app.run.down();
  data.machine('n4').volumes.delete('app_data');
  expect(await notesOf(() => data.up())).toContain('with its volume app_data (new)');
});
