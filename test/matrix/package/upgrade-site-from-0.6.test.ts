/**
 * A project of version 0.6.0 with a database, a built image in two releases, an HTTPS site and a backup gets this version.
 * @steps
 */
import { LabMachines } from '../../support/existing';
import { Browser, PATIENT } from '../../support/https/browser';
import { DATA, postgres, PostgresProject, UP } from '../../support/labs/postgres-project';
import { labImage } from '../../support/labs/stack-trial';
import { databaseBackup } from '../../support/probes/database';
import { PostgresRows } from '../../support/probes/postgres';

const LAB = 'upgradesite';

const machines = LabMachines.withDocker(LAB, '10.232.0', '22', 1024);
const project = new PostgresProject(machines);
const rows = new PostgresRows(machines);
let browser: Browser;

async function page(): Promise<string | undefined> {
  const answer = await browser.ask({ url: 'https://shop.test/', addresses: [machines.get(1).address], ...PATIENT });
  return answer.error ?? answer.text;
}

function release(text: string): Promise<string> {
  project.write('web/page', text);
  return project.succeed(UP);
}

beforeAll(async () => {
  await project.create('383be510');
  browser = new Browser(LAB);
  const web = { build: 'web', stop_grace_period: '1s', deploy: { replicas: 2 } };
  const services = { web, db: postgres({ volumes: [`data:${DATA}`] }) };
  project.write('web/Dockerfile', `FROM ${labImage('httpd:1')}\nCOPY page /www/index.html\n`);
  project.write('web/page', '');
  project.write('shop.yaml', JSON.stringify({ services, volumes: { data: {} } }));
  project.set(['nodes'], [machines.node(1, 'manager'), machines.node(2, 'worker')]);
  await project.succeed('npx pulumi-swarm add shop.yaml --name shop');
  const sites = { 'shop.test': 'shop_web:80' };
  project.set(['https'], { issuer: 'internal', image: labImage('caddy:1'), nodes: ['node1'], sites });
  project.set(['backup'], databaseBackup(machines.get(1)));
  await release('first');
  browser.roots.push(project.read('.state/https/production.crt'));
  await rows.create('shop_db');
  await release('second');
  await project.succeed('npx pulumi-swarm backup');
  expect([await project.succeed('npx pulumi-swarm --version'), await page()]).toEqual(['0.6.0\n', 'second']);
  await project.install((await project.pack()).file);
});

afterAll(async () => {
  await machines.end();
  project.remove();
  browser.close();
});

it('has its tasks and rows after the upgrade, and its site with the same authority', async () => {
  const tasks = await project.tasks('shop_');
  expect(await project.succeed(UP)).toContain('production: healthy');
  expect([tasks.length, await project.tasks('shop_')]).toEqual([3, tasks]);
  expect(await page()).toBe('second');
  await rows.check('shop_db');
  await project.succeed('npx pulumi-swarm drift');
  await project.succeed('npx pulumi-swarm preview -- --expect-no-changes');
});

it('returns to an image that 0.6.0 has built', async () => {
  await project.succeed('npx pulumi-swarm rollback shop --to 1');
  expect(await page()).toBe('first');
  await rows.check('shop_db');
});

it('makes a new release', async () => {
  await release('third');
  expect(await page()).toBe('third');
});

it('gets deleted rows back from the backup of 0.6.0', async () => {
  await rows.delete('shop_db');
  await project.succeed('npx pulumi-swarm restore --volume shop_data');
  await rows.check('shop_db');
  expect(await project.succeed('npx pulumi-swarm status')).toContain('production: healthy');
});
