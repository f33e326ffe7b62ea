/** A release that changes the password of an existing database, on a simulated swarm. */
import { setTimeout } from 'node:timers/promises';
import type * as simulatedTime from '../../../support/simulated-time';
import { DataScene, PGDATA } from '../../../support/simulation/data/scene';
import { changeByHand } from '../../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let data: DataScene;

beforeEach(async () => {
  data = await DataScene.start();
  data.db = { image: 'postgres:17', volumes: [`data:${PGDATA}`] };
});

afterEach(() => {
  delete process.env.SWARM_ALLOW_OLD_PASSWORD;
  delete process.env.SWARM_ALLOW_NEW_PATH;
});

const warnings = (): string[] => data.app.scene.warnings;
const previewed = (): string[] => data.app.run.lines.filter((line) => line.includes('ignores'));

/** Sets the logins that the database has in its files. */
function setLogins(logins: Record<string, string>): void {
  data.machine().databaseLogins = logins;
}

describe('a new POSTGRES_PASSWORD', () => {
  const up = (password: string, more: object = {}): Promise<unknown> =>
    data.up({ environment: { POSTGRES_USER: 'shop', POSTGRES_PASSWORD: password, ...more } });

  beforeEach(async () => {
    await up('first-word');
    data.write(PGDATA);
    setLogins({ shop: 'first-word' });
  });

  it('is named in the preview, and refused before anything restarts, with the command that sets it', async () => {
    const refusal = await data.refusal(() => up('second-word'));
    expect(previewed()).toEqual([expect.stringContaining('db has data, so it ignores the new POSTGRES_PASSWORD')]);
    expect(refusal).toContain('app_db doesn’t accept the new POSTGRES_PASSWORD');
    expect(refusal).toMatch(/exec test app_db -- sh -c '.*psql -U "\$POSTGRES_USER" .*\\password"'/);
    expect(refusal).toContain('SWARM_ALLOW_OLD_PASSWORD=test setup/command up test');
    expect(refusal).not.toMatch(/first-word|second-word/);
  });

  it.each(['second-word', "it's={{odd"])('passes once the database has it: %s', async (password) => {
    setLogins({ shop: password });
    await up(password);
    expect(warnings()).toEqual([]);
  });

  it('passes with the agreement', async () => {
    process.env.SWARM_ALLOW_OLD_PASSWORD = 'test';
    await up('second-word');
    expect(warnings()).toEqual([expect.stringContaining('continuing as requested: app_db doesn’t accept')]);
  });

  it('only gets a warning if the database doesn’t run', async () => {
    changeByHand(data.app.scene, 'app_db', (spec) => (spec.Mode = { Replicated: { Replicas: 0 } }));
    while (data.app.tasks().length > 0) {
      await setTimeout(1000);
      data.app.scene.simulation.swarm.settle();
    }
    await up('second-word');
    expect(warnings()).toEqual([expect.stringMatching(/unknown whether app_db accepts the new POSTGRES_PASSWORD/)]);
  });

  it('passes if the database starts empty, as agreed', async () => {
    data.db = { ...data.db, volumes: [`logs:${PGDATA}`] };
    await data.agreeing(() => up('second-word'));
    expect(warnings().join()).not.toContain('POSTGRES_PASSWORD');
  });

  it('is refused although another volume gets a new target', async () => {
    data.db = { ...data.db, volumes: [`data:${PGDATA}`, 'logs:/archive'] };
    await up('first-word');
    data.write('/archive');
    data.db = { ...data.db, volumes: [`data:${PGDATA}`, 'logs:/wal'] };
    process.env.SWARM_ALLOW_NEW_PATH = 'test';
    expect(await data.refusal(() => up('second-word'))).toContain('app_db doesn’t accept the new POSTGRES_PASSWORD');
  });

  it('keeps a rollback from bringing the old password back', async () => {
    setLogins({ shop: 'second-word' });
    await up('second-word');
    expect(await data.refusal(() => data.rollBack(1))).toMatch(
      /doesn’t accept that release’s[^]*rollback test app --to 1/,
    );
  });

  it('is not tried when another variable changes', async () => {
    setLogins({ shop: 'changed by hand' });
    await up('first-word', { TZ: 'UTC' });
    expect([previewed(), warnings()]).toEqual([[], []]);
  });

  it('is refused for a user that the database lacks', async () => {
    expect(await data.refusal(() => up('first-word', { POSTGRES_USER: 'other' }))).toContain('create the new user');
  });
});

it('a client with the same variable is no database', async () => {
  data.db = { image: 'web:1', volumes: ['data:/uploads'] };
  await data.up({ environment: { POSTGRES_PASSWORD: 'first-word' } });
  setLogins({});
  await data.up({ environment: { POSTGRES_PASSWORD: 'second-word' } });
  expect([previewed(), warnings()]).toEqual([[], []]);
});

it('a secret of MariaDB is tried for each account that it belongs to', async () => {
  data.addImage('mariadb:11', ['/var/lib/mysql']);
  const file = '/run/secrets/word';
  const environment = { MARIADB_USER: 'shop', MARIADB_PASSWORD_FILE: file, MYSQL_ROOT_PASSWORD_FILE: file };
  const db = { image: 'mariadb:11', volumes: ['data:/var/lib/mysql'], secrets: ['word'], environment };
  const compose = JSON.stringify({ services: { db }, volumes: { data: {} }, secrets: { word: {} } });
  const up = (word: string): Promise<unknown> => data.app.run.up(compose, { secrets: { word } });
  await up('first-word\n');
  data.write('/var/lib/mysql');
  setLogins({ shop: 'first-word', root: 'first-word' });
  expect(await data.refusal(() => up('second-word\n'))).toMatch(
    /SET PASSWORD = PASSWORD\([^]*ALTER USER IF EXISTS root/,
  );
  expect(previewed()).toEqual([
    expect.stringContaining('MARIADB_PASSWORD_FILE and password in MYSQL_ROOT_PASSWORD_FILE'),
  ]);
  setLogins({ shop: 'second-word', root: 'first-word' });
  expect(await data.refusal(() => up('second-word\n'))).not.toContain('MARIADB_PASSWORD_FILE');
  setLogins({ shop: 'second-word', root: 'second-word' });
  await up('second-word\n');
  expect(warnings()).toEqual([]);
  // The swarm gives no secret back.
  await data.rollBack(1);
  expect(warnings()[0]).toMatch(/unknown whether app_db accepts .*: its file can’t be read/);
});

describe.each([
  ['mongo:8.0', '/data/db', 'MONGO_INITDB_ROOT_USERNAME', 'MONGO_INITDB_ROOT_PASSWORD', 'db.changeUserPassword('],
  [
    'rabbitmq:4.2',
    '/var/lib/rabbitmq',
    'RABBITMQ_DEFAULT_USER',
    'RABBITMQ_DEFAULT_PASS',
    'rabbitmqctl change_password',
  ],
])('%s', (image, folder, user, password, command) => {
  function up(environment: object, word = 'unused'): Promise<unknown> {
    const db = { image, volumes: [`data:${folder}`], secrets: ['word'], environment };
    const compose = JSON.stringify({ services: { db }, volumes: { data: {} }, secrets: { word: {} } });
    return data.app.run.up(compose, { secrets: { word } });
  }

  it.each([password, `${password}_FILE`])('refuses a new %s until the server has it', async (variable) => {
    const upWith = (word: string): Promise<unknown> =>
      up({ [user]: 'shop', [variable]: variable === password ? word : '/run/secrets/word' }, word);
    await upWith('first-word');
    data.write(folder);
    setLogins({ shop: 'first-word' });
    const refusal = await data.refusal(() => upWith('second-word'));
    expect(previewed()).toEqual([expect.stringContaining(variable)]);
    expect(refusal).toContain(command);
    expect(refusal).not.toMatch(/first-word|second-word/);
    setLogins({ shop: 'second-word' });
    await upWith('second-word');
    expect(warnings()).toEqual([]);
  });

  it('refuses a login that is added after its first start', async () => {
    await up({});
    data.write(folder);
    setLogins({});
    expect(await data.refusal(() => up({ [user]: 'shop', [password]: 'word' }))).toContain('create the new user');
  });
});
