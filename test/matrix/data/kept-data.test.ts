/**
 * PostgreSQL never starts without its rows: they survive a change, or the run is refused and its fix works.
 * The stack `shop` runs on the worker without constraints, so swarm would prefer the manager for each new task.
 * The stack `store` has one database on the manager.
 * @steps
 */
import { parse } from 'yaml';
import { LabMachines } from '../../support/existing';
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
import { labImage } from '../../support/labs/stack-trial';
import { databaseBackup } from '../../support/probes/database';
import { containersOf, PostgresRows } from '../../support/probes/postgres';
import { lasting } from '../../support/reliability';

const SHOP = ['shop_above', 'shop_bare', 'shop_folder', 'shop_device'];
const ON_WORKER = { placement: { constraints: ['node.role == worker'] } };
const STATUS = 'npx pulumi-swarm status';
const RESTORE = /npx pulumi-swarm restore production --volume store_data --node node1/;
const START_EMPTY = /(?<=to start empty: )SWARM_ALLOW_EMPTY_VOLUMES=production:\S+ npx pulumi-swarm up production/;

const DOCKERFILE = `FROM ${labImage('httpd:1')}
USER 0
VOLUME /app/storage
HEALTHCHECK NONE
STOPSIGNAL SIGKILL
CMD ["sleep", "999999"]
`;

const machines = LabMachines.withDocker('keptdata', '10.216.0', '22', 1024);
const project = new PostgresProject(machines);
const rows = new PostgresRows(machines);
const { succeed, fail } = project;

const boundTo = (device: string): object => ({ driver_opts: { type: 'none', o: 'bind', device } });

function setShop(release: number, data: object = {}): void {
  const services = {
    above: postgres({ volumes: [`data:${ABOVE}`] }, release),
    bare: postgres({}, release),
    folder: postgres({ volumes: [`/srv/folder:${ABOVE}`] }, release),
    device: postgres({ volumes: [`device:${ABOVE}`], image: labImage('postgres:18') }, release),
  };
  project.setStack('shop', services, { data, device: boundTo('/srv/device') });
}

function setStore(change: object = {}, volumes: object = { data: {} }): void {
  project.setStack('store', { db: postgres({ volumes: [`data:${DATA}`], deploy: ON_MANAGER, ...change }) }, volumes);
}

/** Expects a refusal that starts and stops no task. @returns the output */
async function refused(line: string): Promise<string> {
  const tasks = await project.tasks();
  const text = await fail(line);
  expect(text).toContain('no service was changed');
  expect(await project.tasks()).toEqual(tasks);
  return text;
}

/** Stops the database of `store`, and removes its volume as a clean-up job would. */
async function pruneStore(): Promise<void> {
  await machines.run(1, 'docker service scale --detach store_db=0');
  const remove = 'docker container prune --force; docker volume rm store_data';
  await machines.run(1, `until ${remove}; do sleep 1; done`);
}

beforeAll(async () => {
  await project.create();
  for (const number of [1, 2]) await machines.run(number, 'mkdir /srv/folder /srv/device /srv/other');
  project.setAvailability('pause', 'active');
  setShop(1);
  await succeed(UP);
  project.setAvailability('active', 'active');
  setStore();
  project.set(['backup'], { ...databaseBackup(machines.get(2)), volumes: { shop_data: {}, store_data: {} } });
  await succeed(UP);
  await rows.create(...SHOP, 'store_db');
});

afterEach(() => {
  setStore();
});

afterAll(async () => {
  await machines.end();
  project.remove();
});

describe('databases below a volume, without a mount, below a folder, and in a volume with a device', () => {
  afterEach(async () => {
    await rows.checkAndAdd(...SHOP);
    expect(await project.nodesOf('shop_')).toEqual(['node2']);
  });

  it('keep their rows through a release by plain Pulumi', async () => {
    const tasks = await project.tasks('shop_');
    setShop(2);
    await succeed(PLAIN_UP);
    expect((await project.tasks()).filter((task) => tasks.includes(task))).toEqual([]);
  });

  it('are listed as pinned', async () => {
    const text = await succeed('npx pulumi-swarm volumes');
    expect(text).toMatch(/^shop_data +node2 +\d+ MB +shop_above .* {2}pinned$/m);
    expect(text).toMatch(/^shop_folder-bare-var-lib-postgresql-data +node2 +\d+ MB +shop_bare .* {2}pinned$/m);
    expect(text).toMatch(/^\/srv\/folder +node2 .* shop_folder .* {2}pinned$/m);
    expect(text).toMatch(/^shop_device +node2 .* {2}pinned$/m);
  });

  it('get deleted rows back from the backup of the volume above, and no release starts them during the restore', async () => {
    await succeed('npx pulumi-swarm backup');
    await rows.delete('shop_above');
    const restore = project.start(['restore', '--volume', 'shop_data']);
    restore.child.stdout.on('data', () => {
      if (restore.text.includes('its containers to end')) restore.child.kill('SIGKILL');
    });
    await restore.status;
    setShop(3);
    expect(await fail(PLAIN_UP)).toContain('shop_above is stopped for a move or restore');
    expect(await project.tasks('shop_above')).toEqual([]);
    await succeed('npx pulumi-swarm restore --volume shop_data');
  });

  it('stay in their volume, which can’t get driver_opts', async () => {
    setShop(2, boundTo('/srv/other'));
    expect(await refused(PLAIN_UP)).toContain('the volume shop_data on node2 has files of its own');
    setShop(2);
  });

  it('wait for their node during a power cut', async () => {
    await machines.off(2);
    expect(await lasting(() => project.nodesOf('shop_'))).toEqual([]);
    await machines.boot(2);
  });
});

describe('a change that would leave the rows behind is refused:', () => {
  it.each([
    ['PostgreSQL 18, which keeps its data elsewhere', UP, { image: labImage('postgres:18') }, { data: {} }],
    ['another target of the mount', PLAIN_UP, { volumes: ['data:/app/data'] }, { data: {} }],
    ['a removed mount', PLAIN_UP, { volumes: [] }, {}],
  ])('%s', async (_name, line, change, volumes) => {
    setStore(change, volumes);
    const text = await refused(line);
    expect(text).toMatch(/store_db would .* the volume store_data on node1/);
    expect(text).toMatch(START_EMPTY);
    await rows.check('store_db');
  });

  it('a volume in place of a folder', async () => {
    project.set(['stacks', 'shop', 'mounts'], { '/srv/folder': 'data' });
    try {
      const text = await refused(PLAIN_UP);
      expect(text).toMatch(/shop_folder would .* the folder \/srv\/folder\S* on node2/);
      expect(text).not.toMatch(/shop_folder would .*shop_folder would/);
    } finally {
      project.set(['stacks', 'shop', 'mounts'], {});
    }
    await rows.check('shop_folder');
  });
});

it('a missing external volume is refused with the nearest name', async () => {
  await machines.run(1, 'docker volume create legacy_data');
  const change = { volumes: [`data:${DATA}`, 'legacy:/legacy'] };
  setStore(change, { data: {}, legacy: { external: true, name: 'legacy-data' } });
  expect(await refused(PLAIN_UP)).toMatch(/legacy-data[^]*legacy_data/);
  expect(await machines.run(1, 'docker volume ls --quiet')).not.toContain('legacy-data');
});

it('two replicas on the files of a database are refused in a preview', async () => {
  setStore({ deploy: { ...ON_MANAGER, replicas: 2 } });
  expect(await fail('npx pulumi-swarm preview')).toMatch(/2 replicas of store_db share the database files/);
});

describe('the VOLUME of an application', () => {
  const setApp = (release: number): void => {
    project.setStack('blog', { app: { build: 'blog', environment: { RELEASE: String(release) }, deploy: ON_WORKER } });
  };
  const inApp = (command: string): Promise<string[]> =>
    machines.run(2, `docker exec $(${containersOf('blog_app')}) sh -c '${command}'`);

  it('keeps its files through a release', async () => {
    project.write('blog/Dockerfile', DOCKERFILE);
    setApp(1);
    await succeed(UP);
    await inApp('echo first >/app/storage/upload');
    setApp(2);
    await succeed(PLAIN_UP);
    expect(await inApp('echo $RELEASE; cat /app/storage/upload')).toEqual(['2', 'first']);
  });

  it('is refused a new image with files there, until the printed line decides', async () => {
    project.write('blog/Dockerfile', `${DOCKERFILE}COPY Dockerfile /app/storage/\n`);
    const line = printed(await refused(PLAIN_UP), /'app:\/app\/storage': data/);
    project.set(['stacks', 'blog', 'mounts'], parse(line));
    await succeed(UP);
    expect(await inApp('ls /app/storage')).toEqual(['upload']);
  });
});

it('a database whose volume was pruned is refused until the printed restore', async () => {
  setStore({ deploy: { ...ON_MANAGER, replicas: 0 } });
  await succeed(PLAIN_UP);
  await pruneStore();
  setStore();
  const text = await refused(PLAIN_UP);
  expect(text).toContain('the volume store_data on node1 is gone');
  await succeed(printed(text, RESTORE));
  await succeed(PLAIN_UP);
  await rows.check('store_db');
});

it('after the only manager has lost its disk, each run refuses its database until the printed restore', async () => {
  await machines.run(2, 'docker swarm leave --force');
  await machines.run(
    1,
    'systemctl stop docker.socket docker; mv /var/lib/docker /var/lib/lost; systemctl start docker',
  );
  const text = await fail(`${UP} --refresh`);
  expect(text).toContain('store_db would start without its data');
  expect(await fail(PLAIN_UP)).toMatch(RESTORE);
  expect(await project.tasks('store_')).toEqual([]);
  await succeed(printed(text, RESTORE));
  await succeed(UP);
  await rows.check('store_db', ...SHOP);
});

it('status is red if swarm has created a volume again, until the user agrees to start empty', async () => {
  await pruneStore();
  await machines.run(1, 'docker service scale --detach store_db=1');
  await rows.create('store_db');
  expect(await fail(STATUS)).toContain('the volume store_data on node1 was removed and created again');
  setStore(postgres({}, 2));
  await succeed(printed(await refused(PLAIN_UP), START_EMPTY));
  await succeed(STATUS);
  await rows.check('store_db');
});

// Last, as commands watch a service for two minutes after a crash.
it('the databases keep their rows and their node through a crash', async () => {
  expect(await machines.run(2, 'docker kill $(docker ps --quiet --filter name=shop_)')).toHaveLength(SHOP.length);
  await rows.check(...SHOP);
  expect(await project.nodesOf('shop_')).toEqual(['node2']);
});
