/** HTTPS as the environment `dev` has it, with Debian's Caddy and the internal authority, on one of its machines. */
import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import * as path from 'node:path';
import { promisify } from 'node:util';
import { devInLab } from '../../support/labs/e2e-config';
import { changesOf, Environment, succeed } from '../../support/environment';
import { bootWithDocker, fetchText, lab } from '../../support/lab';
import { projectRoot } from '../../support/plugin';

const SETTINGS = { LAB: 'httpsdev', LAB_SUBNET: '10.135.0' };
const ADDRESS = '127.135.0.11';
const ROOT = '.state/https/e2e-https-dev.crt';

const dev = devInLab(SETTINGS.LAB, SETTINGS.LAB_SUBNET, { withHttps: true });
const config = { ...dev, nodes: dev.nodes.slice(0, 1) };
let environment: Environment;

async function curl(): Promise<string> {
  const args = ['-fsS', '--noproxy', '*', '--cacert', ROOT, `https://${ADDRESS}/`];
  return (await promisify(execFile)('curl', args, { cwd: projectRoot })).stdout;
}

beforeAll(async () => {
  await lab(['down'], SETTINGS);
  await lab(['network', 'up'], SETTINGS);
  await bootWithDocker(SETTINGS, ['node1']);
  environment = await Environment.create('e2e-https-dev', config);
});

afterAll(async () => {
  await lab(['down'], SETTINGS);
  environment.forget();
  rmSync(path.join(projectRoot, ROOT), { force: true });
});

it('serves home by HTTPS beside its other addresses, and says which authority to trust', async () => {
  const text = await environment.command('up');
  if (process.env.E2E_VERBOSE) process.stderr.write(text);
  expect(text).toContain(`HTTPS, through node1:\n  https://${ADDRESS}/  home_httpd:80  ok\n`);
  expect(text).toContain(`Clients have to trust the internal authority: ${ROOT}`);
  expect(await curl()).toBe(await fetchText(`http://${ADDRESS}/`));
  expect(await environment.command('status')).toMatch(/^127\.135\.0\.11 +node1 +internal +valid +\d{4}-/m);
});

it('changes nothing in a second run, also after a refresh', async () => {
  expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual([]);
});

it('serves it again after off and on', async () => {
  await environment.command('off');
  await environment.command('on');
  expect(await curl()).toContain('<html');
});

it('is removed without a change of home, and comes back with a new authority despite its old volume', async () => {
  environment.configure({ ...config, https: undefined });
  const changes = changesOf(succeed(await environment.up()));
  expect(changes.filter((change) => change.includes(' Stack '))).toEqual(['delete Stack https']);
  environment.configure(config);
  await environment.command('up');
  expect(await curl()).toContain('<html');
});
