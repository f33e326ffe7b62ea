/** A volume or folder that gets another path in its container, on a simulated swarm. */
import type * as simulatedTime from '../../../support/simulated-time';
import { DataScene, PGDATA } from '../../../support/simulation/data/scene';
import { DISPOSABLE } from '../../../support/simulation/volume-scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let data: DataScene;
beforeEach(async () => {
  data = await DataScene.start();
});
afterEach(() => {
  delete process.env.SWARM_ALLOW_NEW_PATH;
});

/** Returns the warnings of a preview with these changes of `db`. */
async function preview(changes: object): Promise<string[]> {
  const compose = { services: { db: { ...data.db, ...changes } }, volumes: data.app.volumes };
  await data.app.run.checkInPreview(JSON.stringify(compose), { volumes: data.policies });
  return data.app.scene.warnings.splice(0);
}

describe.each([
  ['a volume', 'data', 'app_data', []],
  ['a volume at a VOLUME of the image', 'data', 'app_data', ['/uploads']],
  ['a folder', '/srv/uploads', '/srv/uploads', []],
])('%s with files', (_, mounted, source, ofImage) => {
  const volumes = [`${mounted}:/files`];

  beforeEach(async () => {
    data.addImage('shop', ofImage);
    for (const name of ['n4', 'n5']) data.machine(name).files.makeFolder('/srv/uploads');
    await data.up({ image: 'shop:1', volumes: [`${mounted}:/uploads`] });
    data.write('/uploads');
  });

  it.each([
    ['alone', {}],
    ['with a variable', { environment: { UPLOADS: '/files' } }],
    ['with another tag', { image: 'shop:2' }],
  ])('gets another path %s only by the command that the preview and the refusal print', async (_how, change) => {
    const [warning] = await preview({ volumes, ...change });
    const refusal = await data.refusal(() => data.up({ volumes, ...change }));
    for (const message of [warning, refusal]) {
      expect(message).toContain(
        `app_db gets ${source} at /files, and won’t find its files if it still looks in /uploads`,
      );
      expect(message).toContain(`all files stay: SWARM_ALLOW_NEW_PATH=test:${source} setup/command up test`);
      expect(message).not.toMatch(/empty/i);
    }
    process.env.SWARM_ALLOW_NEW_PATH = `test:${source}`;
    expect(await preview({})).toEqual([]);
    await data.up();
    expect([data.rows('/files'), await data.status(), data.app.scene.warnings]).toEqual(['rows', '', []]);
  });

  it('returns to its old path in a rollback, without a confirmation', async () => {
    process.env.SWARM_ALLOW_NEW_PATH = 'test';
    await data.up({ volumes });
    delete process.env.SWARM_ALLOW_NEW_PATH;
    await data.rollBack(1);
    expect(data.rows('/uploads')).toBe('rows');
  });

  it('gets a second path without a word', async () => {
    const both = { volumes: [`${mounted}:/uploads`, ...volumes] };
    expect(await preview(both)).toEqual([]);
    await data.up(both);
    expect(data.rows('/files')).toBe('rows');
  });

  it('is not given up by the confirmation of a path', async () => {
    process.env.SWARM_ALLOW_NEW_PATH = 'test';
    expect(await data.refusal(() => data.up({ volumes: ['logs:/uploads'] }))).toContain('SWARM_ALLOW_EMPTY_VOLUMES');
  });
});

it('moves a disposable volume without a word', async () => {
  data.policies = DISPOSABLE;
  await data.up({ image: 'shop:1', volumes: ['data:/uploads'] });
  data.write('/uploads');
  expect(await preview({ volumes: ['data:/files'] })).toEqual([]);
  await data.up({ volumes: ['data:/files'] });
  expect(data.app.scene.warnings).toEqual([]);
});

it('follows an image that names the new path', async () => {
  data.addImage('shop:1', ['/uploads']);
  data.addImage('shop:2', ['/files']);
  await data.up({ image: 'shop:1', volumes: ['data:/uploads'] });
  data.write('/uploads');
  await data.up({ image: 'shop:2', volumes: ['data:/files'] });
  expect(data.rows('/files')).toBe('rows');
});

it.each(['postgres:17', 'postgres:18'])('refuses %s its rows at another path, even if confirmed', async (image) => {
  await data.up({ image: 'postgres:17', volumes: [`data:${PGDATA}`] });
  data.write(PGDATA);
  const change = { image, volumes: ['data:/var/lib/postgresql'] };
  expect(await preview(change)).toEqual([expect.stringMatching(/`up` refuses that.*\n.*or migrate the data \(\S+\)$/)]);
  process.env.SWARM_ALLOW_NEW_PATH = 'test';
  expect(await data.refusal(() => data.up(change))).toMatch(/start (empty|without its data)/);
});
