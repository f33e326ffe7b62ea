/** Upgrades a swarm that has two releases of a built image, a database, HTTPS and backups. */
import { Database } from '../probes/database';
import type { LabMachines } from '../existing';
import { Browser } from '../https/browser';
import { UpgradedProject } from './upgrade';
import { labImage } from '../labs/stack-trial';

const DOCKERFILE = `FROM ${labImage('httpd:1')}
COPY index.html /site/
ENTRYPOINT []
CMD ["/bin/busybox", "sh", "-c", "echo serving $(busybox cat /site/index.html); exec busybox httpd -f -p 8080 -h /site"]
HEALTHCHECK NONE
`;
const SITE = { web: { build: '.', stop_grace_period: '1s', deploy: { replicas: 2 } } };

/** @param commit of the released `version` */
export function testUpgradeFrom(version: string, commit: string, machines: LabMachines): void {
  const project = new UpgradedProject(machines);
  const command = project.succeed;
  let database: Database;
  let browser: Browser;

  const page = async (): Promise<string | undefined> =>
    (await browser.ask({ url: 'https://shop.test/', addresses: [machines.get(1).address] })).text;

  beforeAll(async () => {
    const hosts = { firewall: { publishedPorts: 'closed', allow: [{ port: 6379 }] } };
    await project.create(commit, { compose: 'site/compose.yaml' }, { hosts });
    expect(await command('--version')).toBe(`${version}\n`);
    project.write('site/compose.yaml', JSON.stringify({ services: SITE }));
    project.write('site/Dockerfile', DOCKERFILE);
    for (const text of ['v1', 'v2']) {
      project.write('site/index.html', text);
      await command('up');
    }
    browser = new Browser(machines.name);
    browser.roots.push(project.read('.state/https/production.crt'));
    database = new Database(machines.get(1).forward);
    await database.checkAndAddRows();
    await command('backup');
    await project.upgrade();
  }, 1_800_000);

  afterAll(async () => {
    await machines.end();
    await database.stop();
    browser.close();
    project.remove();
  });

  it('the first up restarts only the proxies', async () => {
    expect(await project.restartedBy('up')).toEqual(['https_tls-proxy']);
  });

  it('the rows are there, and the site answers with a certificate of the same authority', async () => {
    await database.expectRows();
    expect(await page()).toBe('v2');
  });

  it('is healthy, without drift, and the next run changes nothing', async () => {
    await command('status');
    await command('drift');
    await command('preview', '--', '--expect-no-changes');
  });

  it('a rollback returns to the first release of the old version, and restarts only its service', async () => {
    expect(await project.restartedBy('rollback', 'site')).toEqual(['site_web']);
    expect(await page()).toBe('v1');
  });

  // Before the next release, after which a node keeps only two ended containers of each replica.
  it('the log has the lines of all releases in the order of time', async () => {
    const versions = (await command('logs', 'site_web')).match(
      /(?<=^node\d \d (?:release \d+|task \w+) +serving )v\d$/gm,
    );
    expect(versions).toEqual(['v1', 'v1', 'v2', 'v2', 'v1', 'v1']);
  });

  it('a new release restarts only its service', async () => {
    project.write('site/index.html', 'v3');
    expect(await project.restartedBy('up')).toEqual(['site_web']);
    expect(await page()).toBe('v3');
  });

  it('the backup of the old version restores, and so does a new one', async () => {
    await database.deleteRow();
    await command('restore', '--volume', 'shop_data');
    await database.expectRows();
    expect(await command('backup', '--verify')).toMatch(/shop_data.*restored and compared/);
  });
}
