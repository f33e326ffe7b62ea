/**
 * An application that converts its data before it listens, under the command and plain Pulumi.
 * @steps
 */
import type { ApiContainer } from '../../../core/docker/types';
import { LabMachines } from '../../support/existing';
import { pushImage } from '../../support/labs/lab-stacks';
import { DATA, PLAIN_UP, postgres, PostgresProject, printed, UP } from '../../support/labs/postgres-project';
import { labImage } from '../../support/labs/stack-trial';

const machines = LabMachines.withDocker('slowup', '10.138.0', '22', 1024);
const project = new PostgresProject(machines, [1]);
const { succeed, fail } = project;

/** Like Nextcloud, it can't start on the data of an interrupted conversion. A conversion lasts until the test ends it. */
const APPLICATION = String.raw`trap 'exit 0' TERM
case $MODE in
  exiting) echo 'fatal: a setting is missing'; exit 1 ;;
  deaf) sleep 9999 & wait ;;
esac
[ ! -e /data/converting ] || { echo 'fatal: the data is half converted'; exit 1; }
if [ -e /data/index.html ] && [ "$(cat /data/index.html)" != "$FORMAT" ]; then
  echo "converting to $FORMAT"; touch /data/converting
  until rm /data/enough 2>/dev/null; do sleep 1; done
  rm /data/converting
fi
echo "$FORMAT" >/data/index.html
sleep "$DELAY"
httpd -p 8080 -h /data
sleep 9999 & wait
`;

const CHECK = { test: ['CMD', 'wget', '-qO-', 'http://127.0.0.1:8080/'], interval: '2s', retries: 2 };
const FILES = '/var/lib/docker/volumes/cloud_data/_data';

let format = 1;

/** Each format has another image than the last one. */
const imageFor = (number: number): string => labImage(`httpd:${2 - (number % 2)}`);

function declare(more: object = {}, variables: object = {}): void {
  const app = {
    image: imageFor(format),
    entrypoint: ['sh', '/run.sh'],
    environment: { FORMAT: String(format), MODE: 'good', DELAY: '0', ...variables },
    volumes: ['data:/data', './run.sh:/run.sh:ro'],
    ports: ['8081:8080'],
    ...more,
  };
  project.setStack('cloud', { app }, { data: {} });
}

const page = (): Promise<string[]> => machines.run(1, `curl -sS -m 20 http://${machines.get(1).address}:8081/`);

beforeAll(async () => {
  await project.create();
  project.set(['nodes'], [machines.node(1, 'manager')]);
  project.write('run.sh', APPLICATION);
  declare();
  project.set(['stacks', 'cloud', 'startTimeoutSeconds'], 25);
  project.set(['stacks', 'cloud', 'answerTimeoutSeconds'], 15);
  await succeed(UP);
  await machines.run(1, pushImage('httpd:2', 'httpd:1', 'LABEL version=2'));
});

afterAll(async () => {
  await machines.end();
  project.remove();
});

describe.each([
  ['the command', UP],
  ['plain Pulumi', PLAIN_UP],
])('under %s', (_, up) => {
  it.each([
    ['with', { healthcheck: CHECK }],
    ['without', {}],
  ])('a conversion %s a health check outlasts every limit, twice, and ends with the site up', async (_, check) => {
    format++;
    declare(check);
    const LEFT = /converting to \d[^]*cloud_app was left running[^]*to follow it[^]*to go back[^]*to wait for it again/;
    expect(await fail(up)).toMatch(LEFT);
    const tasks = await project.tasks('cloud');
    expect(await fail('npx pulumi-swarm status')).toContain('fix: if it only needs time, change nothing');
    expect(await fail(up)).toMatch(LEFT);
    await machines.run(1, `touch ${FILES}/enough`);
    await succeed(up);
    expect([await project.tasks('cloud'), await page()]).toEqual([tasks, [String(format)]]);
    expect(await succeed('npx pulumi-swarm status')).toContain(': healthy');
  });

  it('a new image that exits at once goes back', async () => {
    declare({ image: imageFor(format + 1) }, { MODE: 'exiting' });
    expect(await fail(up)).toMatch(/a setting is missing[^]*rolled back to the previous version: cloud_app/);
    expect(await page()).toEqual([String(format)]);
  });
});

it('the same image goes back once its check would have stopped it', async () => {
  declare({ healthcheck: CHECK }, { MODE: 'deaf' });
  expect(await fail(UP)).toMatch(/its health check has not passed within \d s[^]*rolled back to the previous version/);
  expect(await page()).toEqual([String(format)]);
});

it('the printed rollback takes a version back that never gets ready', async () => {
  declare({ image: imageFor(format + 1) }, { MODE: 'deaf' });
  await succeed(`${printed(await fail(UP), /npx pulumi-swarm rollback .*/)} --yes`);
  expect(await page()).toEqual([String(format)]);
});

it('a check with an interval of a minute delays no release', async () => {
  declare({ healthcheck: { ...CHECK, interval: '1m' } }, { DELAY: '3' });
  await succeed(UP);
  const [text = ''] = await machines.run(
    1,
    "docker inspect --format '{{json .State}}' $(docker ps --quiet --filter name=cloud_app)",
  );
  const { StartedAt, Health } = JSON.parse(text) as ApiContainer['State'];
  const passed = Health?.Log?.find(({ ExitCode }) => ExitCode === 0);
  expect(Date.parse(passed?.End ?? '') - Date.parse(StartedAt ?? '')).toBeLessThan(20_000);
});

it('a start that is slower than the check allows outlasts a crash', async () => {
  declare({ healthcheck: { ...CHECK, interval: '1s' } });
  project.write('run.sh', `[ ! -e /data/crashed ] || sleep 20\n${APPLICATION}`);
  await succeed(UP);
  const crash = `touch ${FILES}/crashed; docker kill $(docker ps --quiet --filter name=cloud_app)`;
  await machines.run(1, `${crash}; until docker ps --filter name=cloud_app | grep -q '(healthy)'; do sleep 1; done`);
  expect(
    await machines.run(1, "docker service ps cloud_app --format '{{.Error}}' | grep -c unhealthy || true"),
  ).toEqual(['0']);
});

it('a worker that exits while its queue is replaced costs no long wait and no warning', async () => {
  const declareQueue = (release: number): void => {
    const worker = postgres({
      environment: { PGPASSWORD: 'of a test' },
      command: ['psql', '--host', 'queue', '--username', 'postgres', '--command', 'SELECT pg_sleep(9999)'],
      depends_on: ['queue'],
    });
    project.setStack('work', { queue: postgres({ volumes: [`data:${DATA}`] }, release), worker }, { data: {} });
  };
  declareQueue(1);
  await succeed(`${UP} --only work`);
  await machines.run(1, 'sleep 60');
  declareQueue(2);
  expect(await succeed(`${UP} --only work`)).not.toMatch(/warning: work_|up to ([2-9]|1\d)0 s more/);
  expect(await machines.run(1, "docker service ps work_worker --format '{{.Error}}'")).toContainEqual(
    expect.stringContaining('non-zero exit'),
  );
});

it('a whole database keeps running although no run has seen the end of its set-up', async () => {
  const volumes = [`data:${DATA}`, './slow.sh:/docker-entrypoint-initdb.d/slow.sh:ro'];
  project.setStack('shop', { db: postgres({ volumes }) }, { data: {} });
  project.set(['stacks', 'shop', 'startTimeoutSeconds'], 30);
  project.write('slow.sh', 'sleep 60; psql --command "CREATE TABLE orders AS SELECT 4711"');
  expect(await fail(`${UP} --only shop`)).toContain('shop_db was left running, as it may be setting up its data');
  const container = '$(docker ps --quiet --filter name=shop_db)';
  const ready = `until docker exec ${container} pg_isready --host 127.0.0.1; do sleep 1; done`;
  for (let restarts = 0; restarts < 6; restarts++) await machines.run(1, `${ready}; docker stop ${container}`);
  await machines.run(1, ready);
  const tasks = await project.tasks('shop');
  expect(await succeed(`${UP} --only shop`)).toContain('it is unknown whether shop_db has finished its set-up');
  expect(await project.tasks('shop')).toEqual(tasks);
  expect(await succeed('npx pulumi-swarm exec shop_db -- psql -U postgres -c "TABLE orders"')).toContain('4711');
});
