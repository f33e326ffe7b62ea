/** A swarm that the package of release 2900862 has brought up, with a database, HTTPS, a schedule and backups, gets this version. */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import { parseDocument } from 'yaml';
import { Database, databaseBackup } from '../support/database';
import { LabMachines } from '../support/existing';
import { Browser } from '../support/https/browser';
import { pushCurrentCaddy } from '../support/https/swarm';
import { Installation } from '../support/installation';
import { labKeyFile } from '../support/lab';
import { projectRoot } from '../support/plugin';
import { checkOut } from '../support/released/check-out';
import { lasting } from '../support/reliability';
import { labImage } from '../support/stack-trial';

const FILE = 'Pulumi.production.yaml';

const SITE = {
  web: { image: labImage('demo:1'), deploy: { replicas: 2 } },
  tick: { image: labImage('demo:1'), command: ['sh', '-c', 'echo tock'], deploy: { mode: 'replicated-job' } },
};

const machines = LabMachines.withDocker('upgrade', '10.213.0', '22 6379', 768);
const installation = new Installation();
let database: Database;
let browser: Browser;

async function command(...args: string[]): Promise<string> {
  const { status, text } = await installation.command(args);
  if (status !== 0) throw new Error(text);
  return text;
}

/** Returns `shop_db <id>` for each running task. */
const runningTasks = (): Promise<string[]> =>
  machines.run(
    1,
    "docker service ps $(docker service ls -q) -f desired-state=running --format '{{.Name}} {{.ID}}' | sed 's/\\.[^ ]*//'",
  );

const siteStatus = async (): Promise<number | undefined> =>
  (await browser.ask({ url: 'https://shop.test/', addresses: [machines.get(1).address] })).status;

beforeAll(async () => {
  await machines.start();
  const release = checkOut('2900862', path.dirname(installation.folder));
  await Promise.all([machines.boot(1, 2), installation.pack(release).then(({ file }) => installation.install(file))]);
  await command('init', '--managers', machines.get(1).address);
  installation.write('shop.yaml', readFileSync(path.join(projectRoot, 'test/support/compose/database.yaml'), 'utf8'));
  installation.write('site.yaml', JSON.stringify({ services: SITE }));
  const settings = {
    ssh: { privateKeyFile: labKeyFile },
    nodes: [machines.node(1, 'manager'), machines.node(2, 'worker')],
    engine: { daemon: { 'insecure-registries': ['registry.lab:5000'] } },
    stacks: {
      shop: { compose: 'shop.yaml' },
      site: { compose: 'site.yaml', services: { tick: { schedule: '* * * * *' } } },
    },
    https: { issuer: 'internal', image: await pushCurrentCaddy(machines), sites: { 'shop.test': 'site_web:8080' } },
    backup: databaseBackup(machines.get(1)),
  };
  const file = parseDocument(installation.read(FILE));
  for (const [key, value] of Object.entries(settings)) file.setIn(['config', 'swarm:environment', key], value);
  installation.write(FILE, file.toString());
  await command('up');
  browser = new Browser('upgrade');
  browser.roots.push(installation.read('.state/https/production.crt'));
  database = new Database(machines.get(1).forward);
  await database.checkAndAddRows();
  await command('backup');
}, 1_200_000);

afterAll(async () => {
  await machines.end();
  await database.stop();
  browser.close();
  installation.remove();
});

it('the first up restarts only the services that the changelog names', async () => {
  expect(await command('--version')).toBe('0.1.0\n');
  const before = await runningTasks();
  await installation.install((await installation.pack()).file);
  expect(await command('--version')).not.toBe('0.1.0\n');
  process.stderr.write(await command('up', '--refresh'));
  const after = await runningTasks();
  const ended = before.filter((task) => !after.includes(task)).map((task) => task.replace(/ .*/, ''));
  expect(new Set(ended.filter((service) => service !== 'site_tick'))).toEqual(new Set(['https_tls-proxy']));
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
