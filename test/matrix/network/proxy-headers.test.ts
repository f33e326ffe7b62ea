/** The generated configuration in a current Caddy, and the manual's Traefik behind it, in a network namespace. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { caddyConfiguration } from '../../../core/https/caddy';
import type { Site } from '../../../core/https/sites';
import { needs } from '../../support/needs';
import { providedBy } from '../../support/tools';

needs('namespaces', 'ip', 'nsenter', 'curl');

/** Insists on HTTPS, and never sends an event. */
const APPLICATION = `require('http').createServer(({ url, headers }, response) => {
  if (headers['x-forwarded-proto'] !== 'https') return response.writeHead(302, { location: url }).end();
  if (url === '/events') return response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
  response.writeHead(headers.range ? 206 : 200, { 'content-type': 'text/plain', port: headers['x-forwarded-port'] ?? 'none' });
  response.end('x'.repeat(9000));
}).listen(8080, () => console.log());`;

const root = path.join(__dirname, '../../..');
const folder = mkdtempSync(path.join(tmpdir(), 'proxy-headers-'));
const children: ChildProcess[] = [];
const inNamespace = (...command: string[]): string[] => [`--target=${children[0]?.pid}`, '--net', ...command];

function site(name: string, port: number): Site {
  // Caddy dials <service>.<network>.
  const routes = [{ path: '/', service: '10.0', network: '1.2', port }];
  return {
    names: [name],
    routes,
    issuer: 'internal',
    compress: true,
    headers: {},
    redirects: [],
    users: [],
    allow: [],
  };
}

function write(name: string, content: object): string {
  writeFileSync(path.join(folder, name), JSON.stringify(content));
  return path.join(folder, name);
}

/** Returns the headers of the response. */
function ask(url: string, ...options: string[]): string {
  const curl = 'curl -ksf --noproxy * --connect-to ::127.0.0.1: --compressed --max-time 3 -D - -o /dev/null'.split(' ');
  return spawnSync('nsenter', inNamespace(...curl, ...options, url), { encoding: 'utf8' }).stdout;
}

beforeAll(async () => {
  const programs = providedBy('https-programs');
  const script = 'ip link set lo up && ip address add 10.0.1.2 dev lo && exec "$0" -e "$1"';
  const application = spawn('unshare', ['--net', 'sh', '-c', script, process.execPath, APPLICATION]);
  children.push(application);
  await once(application.stdout, 'data');
  const start = (program: string, ...args: string[]): void => {
    const env = { PATH: process.env.PATH, HOME: folder };
    children.push(spawn('nsenter', inNamespace(`${programs}/bin/${program}`, ...args), { stdio: 'ignore', env }));
  };

  const sites = [site('shop.test', 8080), site('traefik.test', 80), site('distrustful.test', 81)];
  const proxies = { sites, image: '', areSeveral: false, http: false, trustedProxies: [], acme: { directory: '' } };
  const generated = caddyConfiguration(proxies) as { apps: object };
  const apps = { ...generated.apps, pki: { certificate_authorities: { local: { install_trust: false } } } };
  start('caddy', 'run', '--config', write('caddy.json', { ...generated, apps, storage: undefined }));

  const recipe = readFileSync(path.join(root, 'docs/https.md'), 'utf8').match(/--entrypoints\.\S+/g) ?? [];
  const routers = { shop: { rule: 'PathPrefix(`/`)', service: 'shop' } };
  const services = { shop: { loadBalancer: { servers: [{ url: 'http://10.0.1.2:8080' }] } } };
  const file = write('traefik.yaml', { http: { routers, services } });
  start(
    'traefik',
    ...recipe,
    '--entrypoints.other.address=:81',
    `--providers.file.filename=${file}`,
    '--global.checkNewVersion=false',
  );

  for (const { names } of sites)
    ask(`https://${names[0]}/`, '--retry', '20', '--retry-delay', '1', '--retry-all-errors');
});

afterAll(() => {
  for (const child of children) child.kill('SIGKILL');
  rmSync(folder, { recursive: true });
});

it('a page is compressed, but not a range of it', () => {
  expect(ask('https://shop.test/')).toContain('content-encoding');
  const part = ask('https://shop.test/', '--range', '1000-9999');
  expect(part).toContain('HTTP/2 206');
  expect(part).not.toContain('content-encoding');
});

it('an event stream opens before its first event', () => {
  expect(ask('https://shop.test/events', '--header', 'Accept: text/event-stream')).toContain('HTTP/2 200');
});

it('a client can’t set X-Forwarded-Port', () => {
  expect(ask('https://shop.test/', '--header', 'X-Forwarded-Port: 1')).toContain('port: none');
});

it('Traefik behind a site causes a redirect loop only without the line from the manual', () => {
  expect(ask('https://traefik.test/')).toContain('HTTP/2 200');
  expect(ask('https://distrustful.test/')).toContain('HTTP/2 302');
});
