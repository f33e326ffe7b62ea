/** The services on restored data, and around a backup's pause, on a simulated swarm. */
import type { StackModel } from '../../../../core/compose/model';
import { EngineApi } from '../../../../core/docker/engine-api';
import { servicesAround } from '../../../../core/swarm/data/restore/dependents';
import { passwordsChangedSince } from '../../../../core/swarm/releases/passwords';
import type { RestoredBackup } from '../../../../core/swarm/data/restore/restored';
import { readSwarm } from '../../../../operations/access/services';
import { requireHealthChecks, requireLogins } from '../../../../operations/backup/application';
import { restoreResult } from '../../../../operations/backup/list';
import { findingText } from '../../../../operations/health/findings';
import { readPauseFindings } from '../../../../operations/health/workloads/backup-pauses';
import type * as simulatedTime from '../../../support/simulated-time';
import { refusalOf, type Scene } from '../../../support/simulation/scene';
import { VolumeScene } from '../../../support/simulation/volume-scene';
import { imageOf } from '../../../../core/swarm/specs';
import type { Investigation } from '../../../../operations/access/on-node';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const [OLD, NEW] = ['a', 'b'].map((digit) => `sha256:${digit.repeat(64)}`) as [string, string];
const backup = (writers: Record<string, string>): RestoredBackup => ({
  kind: 'volume',
  name: 'app_data',
  machine: 'n1',
  time: '2026-01-01T03:00:00Z',
  writers,
});
let scene: Scene;

const deploy = (services: object): Promise<object> =>
  scene.deploy(JSON.stringify({ services, volumes: { data: {}, logs: {}, old: {} } }));
const database = (image = 'db:latest'): object => ({ image, volumes: ['data:/data'] });
const access = (): Investigation => ({ ...scene.access, logins: {}, signal: scene.context.signal });

beforeEach(async () => {
  ({ scene } = await VolumeScene.start());
  scene.simulation.digests.set('db:latest', NEW).set(`db:latest@${OLD}`, OLD).set('db:18', NEW);
});

describe('a database on a restored volume', () => {
  beforeEach(() => {
    scene.run.restored.set('n1', [backup({ app_db: `db:latest@${OLD}` })]);
  });

  it.each(['db', 'renamed'])('gets the image that wrote the backup, as the service %s', async (name) => {
    await deploy({ [name]: database() });
    expect(imageOf(scene.service(`app_${name}`).Spec)).toBe(`db:latest@${OLD}`);
  });

  it('is refused before any service starts if that image is gone, until the file names another', async () => {
    scene.simulation.digests.delete(`db:latest@${OLD}`);
    expect(await refusalOf(deploy({ db: database(), web: { image: 'web:1' } }))).toMatch(
      /written by db:latest@sha256:a+, which can't be pulled/,
    );
    expect(scene.services).toEqual([]);
    await deploy({ db: database('db:18') });
    expect(scene.warnings.join()).toContain('but its compose file names db:18');
  });

  it('is not upgraded by a file that names another tag', async () => {
    expect(await refusalOf(deploy({ db: database('db:18') }))).toContain('set `image: db:latest` for the restore');
  });

  it('starts with a warning if the backup is of an earlier release, and the state is lost', async () => {
    scene.run.restored.set('n1', [backup({})]);
    await deploy({ db: database() });
    expect(scene.warnings.join()).toContain("its backup doesn't say which image wrote it");
  });
});

it('the result of a restore has the age of each backup, and the volumes that start empty', async () => {
  await deploy({ db: { image: 'db:18', volumes: ['data:/data', 'logs:/logs', 'old:/old'] } });
  const result = (surviving: string[]): string[] =>
    restoreResult(
      'home',
      [{ backups: [backup({})], unlisted: ['app_old'] }],
      scene.services.map(({ Spec }) => Spec),
      surviving,
      new Date('2026-01-01T12:00Z'),
    );
  expect(result([])).toEqual([
    'volume app_data on n1 has the data of 2026-01-01T03:00:00Z (9 h ago)',
    'warning: volume app_logs has started empty, as it has no backup',
    expect.stringMatching(/app_old has started empty.*\n.*restore home --volume app_old$/),
  ]);
  expect(result(['app_logs', 'app_old'])).toHaveLength(1);
});

it('the result of a restore names the volumes that wait for a guest', async () => {
  await deploy({ db: database() });
  const backups = [backup({}), { ...backup({}), name: 'shop_db' }];
  const specs = scene.services.map(({ Spec }) => Spec);
  expect(restoreResult('home', [{ backups, unlisted: [] }], specs, [], new Date()).at(-1)).toBe(
    'no service uses the volume shop_db yet; the volumes of a guest wait for the guest’s next `up`',
  );
});

it('the restore of a volume answers for the services beside its own, but not for other stacks', async () => {
  await deploy({ db: database(), web: { image: 'web:1' }, idle: { image: 'web:1', deploy: { replicas: 0 } } });
  await scene.deploy('services: { web: { image: "web:1", environment: { HOST: db } } }', { name: 'other' });
  expect(servicesAround('app_data', await readSwarm(scene.access.onManager), [])).toEqual(['app_db', 'app_web']);
});

it.each([
  [0, /^passed$/],
  [1, /^StepError: app_web: working with the restored data failed: .*login refused/],
])('after a restore, the next health check decides: exit status %d', async (ExitCode, outcome) => {
  await deploy({ web: { image: 'web:1' } });
  const next = Date.now() + 30_000;
  const container = jest.spyOn(EngineApi.prototype, 'container').mockImplementation(() => {
    const last = Date.now() < next ? { Start: 'before', ExitCode: 1 - ExitCode } : { Start: 'after', ExitCode };
    const Health = { FailingStreak: last.ExitCode, Log: [{ ...last, Output: 'login refused' }] };
    return Promise.resolve({
      Image: '',
      State: { Running: true, Pid: 1, Health },
      NetworkSettings: { Networks: null },
    });
  });
  const result = await requireHealthChecks(['app_web'], access(), scene.context).then(() => 'passed', String);
  container.mockRestore();
  expect(result).toMatch(outcome);
});

it('a health check that fails within the pause of its database gets the line that prevents a restart', async () => {
  const healthcheck = { test: 'check', interval: '5s', timeout: '3s' };
  const client = { image: 'web:1', environment: { URL: 'postgres://shop@db:5432/shop' }, healthcheck };
  await deploy({
    db: { ...database(), healthcheck },
    web: client,
    front: { ...client, environment: { API: 'http://web' } },
    patient: { ...client, healthcheck: { ...healthcheck, retries: 8 } },
    unrelated: { image: 'web:1', healthcheck },
  });
  const findings = await readPauseFindings(
    { stacks: [], pauses: { seconds: 30, listed: [], exempt: [] } },
    await readSwarm(scene.access.onManager),
    access(),
  );
  expect(findings.map(findingText).sort()).toEqual(
    ['front', 'web'].map((name): unknown =>
      expect.stringMatching(`^warning: app_${name}: .* after 19 s\\n.*retries: 8`),
    ),
  );
});

it('a database that is named after its client gets no warning of that client’s pause', async () => {
  const healthcheck = { test: 'check', interval: '5s', timeout: '3s' };
  await deploy({
    db: { ...database(), environment: { MARIADB_DATABASE: 'blog' }, healthcheck },
    blog: { image: 'web:1', depends_on: ['db'], volumes: ['logs:/logs'], healthcheck },
  });
  const model = { services: { blog: { depends_on: { db: {} } } } } as unknown as StackModel;
  const stacks = [{ urn: '', name: 'app', hasFailed: false, model }];
  const snapshot = await readSwarm(scene.access.onManager);
  const pauses = { seconds: 30, listed: ['app_data', 'app_logs'], exempt: [] };
  const findings = await readPauseFindings({ stacks, pauses }, snapshot, access());
  expect(findings.map(findingText)).toEqual([expect.stringMatching(/^warning: app_blog: .* app_data pauses/)]);
  const unpaused = { ...pauses, exempt: ['app_data'] };
  expect(await readPauseFindings({ stacks, pauses: unpaused }, snapshot, access())).toEqual([]);
});

it('a password that has changed since a backup is named, without its value', async () => {
  const release = (value: string): Promise<object> =>
    deploy({ db: { ...database(), environment: { POSTGRES_PASSWORD: value, OTHER: value } } });
  await release('old');
  await release('new');
  const releases = (await scene.history()).releases.map((one) => ({
    ...one,
    time: `2026-01-0${one.number}T00:00:00Z`,
  }));
  const since = (time: string): string[] =>
    passwordsChangedSince(new Date(time), scene.service('app_db').Spec, releases);
  expect([since('2026-01-01T03:00Z'), since('2026-01-02T03:00Z')]).toEqual([['POSTGRES_PASSWORD'], []]);
});

it.each([
  [false, /^passed$/],
  [true, /starting with the restored data failed: [^]*app_web[^]*#after-a-restore\), then run: .*restart.*app_web/],
])(
  'after a restore of old passwords, only the clients restart; one is locked out: %s',
  async (isLockedOut, outcome) => {
    const client = { image: 'web:1', environment: { HOST: 'db' } };
    await deploy({ db: database(), web: client, unrelated: { image: 'other:1' } });
    const others = (): string => JSON.stringify(['app_db', 'app_unrelated'].map((name) => scene.service(name).Spec));
    const before = others();
    if (isLockedOut) scene.simulation.swarm.workload.brokenImages.add('web:1');
    const logins = requireLogins(['app_db'], [{ name: 'app' }], scene.access, scene.context);
    expect(await logins.then(() => 'passed', String)).toMatch(outcome);
    expect(others()).toBe(before);
  },
);

it('a client that only restarts on failure has to log in too', async () => {
  const policy = { restart_policy: { condition: 'on-failure' } };
  await deploy({ db: database(), web: { image: 'web:1', environment: { HOST: 'db' }, deploy: policy } });
  scene.simulation.swarm.workload.brokenImages.add('web:1');
  await expect(requireLogins(['app_db'], [{ name: 'app' }], scene.access, scene.context)).rejects.toThrow(
    'starting with the restored data failed',
  );
});
