/** A swarm that the package of release 2900862 has brought up, with a database, HTTPS, a schedule and backups, gets this version. */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import { Database } from '../../support/probes/database';
import { LabMachines } from '../../support/existing';
import { Browser } from '../../support/https/browser';
import { projectRoot } from '../../support/plugin';
import { UpgradedProject } from '../../support/released/upgrade';
import { lasting } from '../../support/reliability';
import { labImage } from '../../support/labs/stack-trial';

const SITE = {
  web: { image: labImage('demo:1'), deploy: { replicas: 2 } },
  tick: { image: labImage('demo:1'), command: ['sh', '-c', 'echo tock'], deploy: { mode: 'replicated-job' } },
};

const machines = LabMachines.withDocker('upgrade', '10.213.0', '22 6379', 768);
const project = new UpgradedProject(machines);
const command = project.succeed;
let database: Database;
let browser: Browser;

const siteStatus = async (): Promise<number | undefined> =>
  (await browser.ask({ url: 'https://shop.test/', addresses: [machines.get(1).address] })).status;

beforeAll(async () => {
  await project.create('2900862', { compose: 'site.yaml', services: { tick: { schedule: '* * * * *' } } });
  project.write('site.yaml', JSON.stringify({ services: SITE }));
  await command('up');
  browser = new Browser('upgrade');
  browser.roots.push(project.read('.state/https/production.crt'));
  database = new Database(machines.get(1).forward);
  await database.checkAndAddRows();
  await command('backup');
}, 1_200_000);

afterAll(async () => {
  await machines.end();
  await database.stop();
  browser.close();
  project.remove();
});

it('the first up restarts only the services that the changelog names', async () => {
  expect(await command('--version')).toBe('0.1.0\n');
  await project.upgrade();
  const restarted = await project.restartedBy('up', '--refresh');
  expect(restarted.filter((service) => service !== 'site_tick')).toEqual(['https_tls-proxy']);
  expect(readFileSync(path.join(projectRoot, 'CHANGELOG.md'), 'utf8')).toContain('`https_tls-proxy`');
});

it('the rows are there, and the site has a certificate of the same authority', async () => {
  await database.expectRows();
  expect(await siteStatus()).toBe(200);
});

it('is healthy, without drift, and the next run changes nothing', async () => {
  expect(await command('status')).toContain(': healthy;');
  expect(await command('drift')).toContain('nothing was changed by hand');
  await command('preview', '--', '--expect-no-changes');
});

it('the schedule goes on', async () => {
  const [now] = await machines.run(1, 'date +%s');
  const runs = `journalctl -o cat -u swarm-schedules-site --since @${now} | grep ': complete' || true`;
  expect(await lasting(async () => ((await machines.run(1, runs)).length > 0 ? [] : ['no run']))).toEqual([]);
});

it('the backup of the release restores, and so does a new one', async () => {
  await database.deleteRow();
  await command('restore', '--volume', 'shop_data');
  await database.expectRows();
  expect(await command('backup', '--verify')).toMatch(/shop_data.*restored and compared/);
});
