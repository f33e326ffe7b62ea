/**
 * Version 0.3.0 has deployed five databases into unnamed volumes. After the upgrade, each loses its task in another way,
 * and keeps its rows.
 * @steps
 */
import { LabMachines } from '../../support/existing';
import { lab } from '../../support/lab';
import {
  ABOVE,
  DATA,
  ON_MANAGER,
  PLAIN_UP,
  postgres,
  PostgresProject,
  printed,
  UP,
} from '../../support/labs/postgres-project';
import { containersOf, PostgresRows } from '../../support/probes/postgres';
import { lasting } from '../../support/reliability';

const [LAB, SUBNET] = ['unnamed', '10.217.0'];
const DATABASES = ['restart_db', 'failure_db', 'rollback_db', 'drain_db', 'power_db'];

const machines = LabMachines.withDocker(LAB, SUBNET, '22', 1024);
const project = new PostgresProject(machines);
const rows = new PostgresRows(machines);
const { succeed, fail } = project;

async function isUnnamed(service: string): Promise<boolean> {
  const format = `{{range .Mounts}}{{if eq .Destination "${DATA}"}}{{.Name}}{{end}}{{end}}`;
  const command = `${containersOf(service)} | xargs --no-run-if-empty docker inspect --format '${format}'`;
  const names = await Promise.all([1, 2].map((number) => machines.run(number, command)));
  return names.flat().some((name) => /^[0-9a-f]{64}$/.test(name));
}

/** Expects that an action takes the rows of a service out of their unnamed volume. */
async function expectSecured(service: string, action: () => Promise<unknown>): Promise<void> {
  expect(await isUnnamed(service)).toBe(true);
  await rows.checkAndAdd(service);
  await action();
  await rows.checkAndAdd(service);
  expect(await isUnnamed(service)).toBe(false);
}

beforeAll(async () => {
  await project.create('0f8d9b6f');
  await machines.run(1, 'mkdir /srv/power');
  // The first databases start on the worker, without a constraint.
  project.setAvailability('pause', 'active');
  project.setStack('restart', { db: postgres({ volumes: [`data:${ABOVE}`] }) }, { data: {} });
  project.setStack('rollback', { db: postgres() });
  project.setStack('drain', { db: postgres() });
  await succeed(UP);
  project.setAvailability('active', 'active');
  project.setStack('rollback', { db: postgres({}, 2) });
  project.setStack('failure', { db: postgres({ deploy: ON_MANAGER }) });
  project.setStack('power', { db: postgres({ volumes: [`/srv/power:${ABOVE}`], deploy: ON_MANAGER }) });
  await succeed(UP);
  await rows.create(...DATABASES);
  await project.install((await project.pack()).file);
});

afterAll(async () => {
  await machines.end();
  project.remove();
});

it('the first up restarts no task', async () => {
  const tasks = await project.tasks();
  await succeed(UP);
  expect(await project.tasks()).toEqual(tasks);
});

it('status names each database at risk, and its command secures the rows', async () => {
  const { text } = await project.type('npx pulumi-swarm status');
  for (const service of DATABASES) {
    expect(text).toMatch(new RegExp(`${service}.*unnamed volume`));
    expect(text).toContain(`npx pulumi-swarm restart production ${service}`);
  }
  await expectSecured('restart_db', () => succeed(printed(text, /npx pulumi-swarm restart \S+ restart_db/)));
});

it('a release that fails under plain Pulumi returns to the rows', async () => {
  await expectSecured('failure_db', async () => {
    project.setStack('failure', { db: postgres({ deploy: ON_MANAGER, command: ['postgres', '--misspelt=1'] }) });
    const text = await fail(PLAIN_UP);
    project.setStack('failure', { db: postgres({ deploy: ON_MANAGER }) });
    expect(text).toContain('unrecognized configuration parameter');
  });
});

it('a rollback to a release of 0.3.0 has the newest rows', async () => {
  await expectSecured('rollback_db', () => succeed('npx pulumi-swarm rollback rollback --yes'));
});

it('a drain pauses the database, which comes back on its node', async () => {
  await expectSecured('drain_db', async () => {
    project.setAvailability('active', 'drain');
    const { text } = await project.type(UP);
    project.setAvailability('active', 'active');
    expect(text).toMatch(/drain_db.* pause/);
    expect(await project.nodesOf('drain_db')).toEqual([]);
    await succeed(UP);
  });
  expect(await project.nodesOf('drain_db')).toEqual(['node2']);
});

it('off and on keep the rows', async () => {
  await expectSecured('power_db', async () => {
    await succeed('npx pulumi-swarm off --yes');
    const running = async (): Promise<string[]> =>
      (await lab(['status'], { LAB, LAB_SUBNET: SUBNET })).match(/up, node\d/g) ?? [];
    expect(await lasting(running)).toEqual([]);
    machines.shell.renew();
    await machines.boot(1, 2);
    await succeed('npx pulumi-swarm on --yes');
  });
});

it('afterwards, all rows are there, nothing is at risk, and there is no drift', async () => {
  await rows.check(...DATABASES);
  expect(await succeed('npx pulumi-swarm status')).not.toContain('unnamed');
  await succeed('npx pulumi-swarm drift');
  await succeed('npx pulumi-swarm preview -- --expect-no-changes');
});
