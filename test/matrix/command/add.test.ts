/** `init`, `add wordpress` and `add registry` with the packed package, on one machine. The tests are no node of its swarm. */
import { withValue, type Keys } from '../../../config/file/edit';
import { LabMachines } from '../../support/existing';
import { Installation } from '../../support/installation';
import { labKeyFile } from '../../support/lab';
import { WordPressSite } from '../../support/stacks/wordpress';

const IMAGES = 'registry.lab:5000/swarm';
const FILE = 'Pulumi.production.yaml';

const machines = LabMachines.withDocker('add', '10.162.0', '22 80 5000 8000', 1024);
const installation = new Installation();
let site: WordPressSite | undefined;

const urlOf = (port: number): string => `http://${machines.get(1).forward}:${port}`;

async function command(...args: string[]): Promise<string> {
  const { status, text, stdout } = await installation.command(args);
  if (status !== 0) throw new Error(text);
  return stdout;
}

function set(keys: Keys, value: unknown): void {
  installation.write(FILE, withValue(installation.read(FILE), ['config', 'swarm:environment', ...keys], value));
}

beforeAll(async () => {
  await machines.start();
  await Promise.all([machines.boot(1), installation.pack().then(({ file }) => installation.install(file))]);
  await command('init', '--managers', machines.get(1).address);
  await command('add', 'wordpress');
  await command('add', 'registry');
  set(['ssh'], { privateKeyFile: labKeyFile });
  set(['nodes'], [machines.node(1, 'manager')]);
  set(['images', 'wordpress', 'args'], { BASE: `${IMAGES}/wordpress:1` });
  set(['images', 'wordpress-db', 'args'], { BASE: `${IMAGES}/mariadb:1` });
  set(['stacks', 'web', 'services'], { web: { image: `${IMAGES}/nginx:1` } });
  set(['stacks', 'registry', 'variables', 'REGISTRY_IMAGE'], `${IMAGES}/registry:1`);
  await command('secret', 'set', 'production', 'wordpress/db-password', '--generate');
  await command('up');
}, 900_000);

afterAll(async () => {
  await site?.end();
  await machines.end();
  installation.remove();
});

it('the example answers everybody, and the registry only the node', async () => {
  expect((await fetch(urlOf(80))).status).toBe(200);
  await expect(fetch(`${urlOf(5000)}/v2/`, { signal: AbortSignal.timeout(5000) })).rejects.toThrow();
  expect(await machines.run(1, 'curl -fsS http://127.0.0.1:5000/v2/')).toEqual(['{}']);
});

it.each([
  ['without a password', '/wp-admin/install.php', {}, '', 200],
  ['with a wrong password', '/wp-admin/install.php', { 'installer-password': 'wrong' }, '', 403],
  ['with an empty password', '/wp-admin/install.php', { 'installer-password': '' }, 'installer-password=', 403],
  ['with a list as password', '/wp-admin/install.php', { 'installer-password[]': 'a' }, 'installer-password[]=a', 403],
  ['at another spelling of its URL', '//wp-admin/%69nstall.php/more', {}, '', 200],
])('WordPress is not set up %s', async (_, page, password, cookie, status) => {
  const body = new URLSearchParams({
    weblog_title: 'Of a stranger',
    user_name: 'stranger',
    admin_password: 'long enough',
    admin_password2: 'long enough',
    admin_email: 'stranger@example.org',
    ...password,
  });
  const answer = await fetch(`${urlOf(8000)}${page}?step=2`, { method: 'POST', body, headers: { cookie } });
  expect([answer.status, await answer.text()]).toEqual([status, expect.stringContaining('Installer password')]);
});

it('the password that `exec` prints sets WordPress up, at the address of its visitors', async () => {
  const password = await command('exec', 'production', 'wordpress_wordpress', '--', 'cat', '/run/installer-password');
  site = await WordPressSite.visit(urlOf(8000));
  await site.install('Mine', password.trim());
  await site.publish('The first winter');
  expect(await site.read()).toEqual({ title: 'Mine', posts: ['The first winter'], pictures: [1] });
  expect(await command('logs', 'production', 'wordpress_wordpress')).not.toContain(password.trim());
});
