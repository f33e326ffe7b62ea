/**
 * A program without any key for the safety of data, deployed by plain Pulumi. Both databases start on the worker.
 * @steps
 */
import * as path from 'node:path';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { fetchText, lab } from '../../support/lab';
import { DATA, PLAIN_UP, postgres, PostgresProject } from '../../support/labs/postgres-project';
import { labImage } from '../../support/labs/stack-trial';
import { databaseBackup } from '../../support/probes/database';
import { containersOf, PostgresRows } from '../../support/probes/postgres';
import { lasting, missing } from '../../support/reliability';

const SUBNET = '10.230.0';
const [LOCAL, ON_NFS] = ['shop_db', 'ledger_db'];

const machines = LabMachines.withDocker('defaults', SUBNET, '22 8080', 1024);
const project = new PostgresProject(machines);
const rows = new PostgresRows(machines);

/** Another number replaces the tasks of a stack, but for nginx. */
const releases = { shop: 1, ledger: 1, site: 1 };

function stacks(): object {
  const environment = { RELEASE: String(releases.site) };
  const nfs = { type: 'nfs', o: `addr=${SUBNET}.11,nfsvers=4`, device: ':/srv/ledger' };
  const healthcheck = { test: 'pg_isready --host 127.0.0.1', interval: '5s', start_period: '3m' };
  const shop = { services: { db: postgres({ volumes: [`data:${DATA}`] }, releases.shop) }, volumes: { data: {} } };
  const ledger = {
    services: { db: postgres({ volumes: [`data:${DATA}`], ports: ['5434:5432'], healthcheck }, releases.ledger) },
    volumes: { data: { driver_opts: nfs } },
  };
  const site = {
    services: {
      app: { image: labImage('httpd:1'), environment, stop_grace_period: '1s' },
      files: { build: './files', environment, stop_grace_period: '1s' },
      proxy: {
        image: labImage('nginx:1'),
        ports: ['8080:80'],
        depends_on: ['app'],
        configs: [{ source: 'proxy', target: '/etc/nginx/conf.d/default.conf' }],
      },
    },
    configs: { proxy: { content: 'server { listen 80; location / { proxy_pass http://app; } }' } },
  };
  return { shop: { compose: shop }, ledger: { compose: ledger }, site: { compose: site } };
}

/** @param more further arguments of the environment */
async function up(more: object = {}): Promise<void> {
  const exports = [{ path: '/srv/ledger', options: ['rw', 'sync', 'no_subtree_check', 'no_root_squash'] }];
  const args = existingEnvironment([machines.node(1, 'manager'), machines.node(2, 'worker')], {
    hosts: { nfs: { server: 'node1', exports } },
    backup: { ...databaseBackup(machines.get(1)), volumes: undefined },
    stacks: stacks(),
    ...more,
  });
  project.write('index.js', `new (require('pulumi-swarm').Environment)('home', ${JSON.stringify(args)});`);
  await project.succeed(PLAIN_UP);
}

async function onBothNodes(command: string): Promise<string[]> {
  return (await Promise.all([1, 2].map((number) => machines.run(number, command)))).flat();
}

function inTask(service: string, script: string): Promise<string[]> {
  return onBothNodes(`for id in $(${containersOf(service)}); do docker exec $id sh -c '${script}'; done`);
}

/** Deploys a new release of a stack, and expects that it replaces the task of a service. */
async function release(stack: keyof typeof releases, service: string, more: object = {}): Promise<void> {
  releases[stack]++;
  await up(more);
  expect(await inTask(service, 'echo $RELEASE')).toEqual([String(releases[stack])]);
}

/** Waits until swarm has given up the task of the local database, and has found no node for the next one. */
async function expectLocalDatabaseWaits(): Promise<void> {
  const tasks = `docker service ps ${LOCAL} --filter desired-state=running --format '{{.CurrentState}}' | cut -d ' ' -f 1`;
  expect(await lasting(async () => missing(['Pending'], await machines.run(1, tasks)))).toEqual([]);
  expect(await machines.run(1, 'docker volume ls --quiet')).not.toContain('shop_data');
}

async function expectOn(node: string, service: string): Promise<void> {
  expect(await lasting(async () => missing([node], await project.nodesOf(service)))).toEqual([]);
}

function setAvailability(node: string, availability: string): Promise<string[]> {
  return machines.run(1, `docker node update --availability ${availability} ${node}`);
}

beforeAll(async () => {
  project.write('files/Dockerfile', `FROM ${labImage('httpd:1')}\nVOLUME /uploads\n`);
  project.write('images.yaml', JSON.stringify(stacks()));
  await lab(['prepare'], { LAB_IMAGES_FOR: path.join(project.folder, 'images.yaml') });
  await project.create();
  project.write('Pulumi.production.yaml', '');
  await project.succeed('eval "$(npx pulumi-swarm env)" && pulumi stack select --create production');
  await up({ nodes: [machines.node(1, 'manager', { availability: 'pause' }), machines.node(2, 'worker')] });
  await up();
  await rows.create(LOCAL, ON_NFS);
  expect([await project.nodesOf(LOCAL), await project.nodesOf(ON_NFS)]).toEqual([['node2'], ['node2']]);
});

afterAll(async () => {
  await machines.end();
  project.remove();
});

it('a database keeps its rows through a release', async () => {
  await release('shop', LOCAL);
  await rows.checkAndAdd(LOCAL);
});

it('a release with startFirst runs no second server on NFS, and every acknowledged row stays', async () => {
  await rows.ask(ON_NFS, 'CREATE TABLE payments (id int)');
  const insert = `psql -q -h ${SUBNET}.11 -p 5434 -U postgres -c "INSERT INTO payments VALUES ($id)" 2>/dev/null`;
  const loop = `id=0; while [ $((id += 1)) -le 2000 ]; do ${insert} && echo $id; sleep 0.2; done`;
  const options = "--detach --name client --network host --env PGPASSWORD='of a test' --env PGCONNECT_TIMEOUT=2";
  await machines.run(1, `docker run ${options} ${labImage('postgres:17')} sh -c '${loop}'`);
  const acknowledged = (): Promise<string[]> => machines.run(1, 'docker logs client');
  const expectFurtherRow = async (): Promise<void> => {
    const { length } = await acknowledged();
    expect(await lasting(async () => ((await acknowledged()).length > length ? [] : ['no further row']))).toEqual([]);
  };

  await expectFurtherRow();
  await release('ledger', ON_NFS, { startFirst: true });
  await expectFurtherRow();
  await machines.run(1, 'docker kill client');
  expect(await rows.ask(ON_NFS, 'SELECT id FROM payments')).toEqual(expect.arrayContaining(await acknowledged()));
  await rows.checkAndAdd(ON_NFS);

  const times = "docker inspect --format '{{.State.StartedAt}} start{{println}}{{.State.FinishedAt}} end'";
  const events = await onBothNodes(`${containersOf(ON_NFS)} --all | xargs --no-run-if-empty ${times}`);
  // A running container has ended in the year 1.
  const inOrder = events.filter((event) => !event.startsWith('0001')).sort();
  expect(inOrder.map((event) => event.split(' ')[1])).toEqual(['start', 'end', 'start']);
});

it('nginx fails no request after a release of the service behind it, whose name has one address', async () => {
  await inTask('site_files', 'echo picture >/uploads/cat');
  const proxy = await project.tasks('site_proxy');
  await release('site', 'site_app');
  expect(await project.tasks('site_proxy')).toEqual(proxy);
  for (let request = 0; request < 20; request++) await fetchText(`http://${machines.get(1).forward}:8080/`);
  const answer = await inTask('site_files', 'busybox nslookup -type=a app.');
  expect(answer.filter((line) => /^Address: [\d.]+$/.test(line))).toHaveLength(1);
});

it('a file in the VOLUME of an image has outlasted that release, and outlasts a killed task', async () => {
  expect(await inTask('site_files', 'echo $RELEASE; cat /uploads/cat')).toEqual(['2', 'picture']);
  const [killed] = await onBothNodes(`${containersOf('site_files')} | xargs --no-run-if-empty docker kill`);
  const hasSuccessor = async (): Promise<boolean> =>
    (await onBothNodes(containersOf('site_files'))).some((id) => id !== killed);
  expect(await lasting(async () => ((await hasSuccessor()) ? [] : ['no new task']))).toEqual([]);
  expect(await inTask('site_files', 'cat /uploads/cat')).toEqual(['picture']);
});

it('in drains by hand, the local database waits for its node, and the one on NFS moves', async () => {
  await setAvailability('node2', 'drain');
  await expectLocalDatabaseWaits();
  await expectOn('node1', ON_NFS);
  await rows.checkAndAdd(ON_NFS);
  await setAvailability('node2', 'active');
  await setAvailability('node1', 'drain');
  await expectOn('node2', ON_NFS);
  await setAvailability('node1', 'active');
  await rows.checkAndAdd(LOCAL, ON_NFS);
});

it('after a power cut, the local database waits for its node, and the one on NFS moves', async () => {
  await machines.off(2);
  await expectLocalDatabaseWaits();
  await expectOn('node1', ON_NFS);
  await machines.boot(2);
  await expectOn('node2', LOCAL);
  await rows.checkAndAdd(LOCAL, ON_NFS);
});

it('a backup that names no volume brings back the deleted rows of both', async () => {
  await project.succeed('npx pulumi-swarm backup');
  for (const service of [LOCAL, ON_NFS]) {
    await rows.delete(service);
    await project.succeed(`npx pulumi-swarm restore --volume ${service.replace('_db', '_data')}`);
    await rows.check(service);
  }
  expect(await project.succeed('npx pulumi-swarm status')).toContain(': healthy');
});
