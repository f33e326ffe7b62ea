/** The generated configuration in a current Caddy, and the manual's Traefik behind it, in namespaces. */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { PROXY, ProxyNode, siteOf } from '../../support/https/proxy-node';
import { needs } from '../../support/needs';

needs('curl');

/** Insists on HTTPS, and never sends an event. */
const APPLICATION = `require('http').createServer(({ url, headers }, response) => {
  if (headers['x-forwarded-proto'] !== 'https') return response.writeHead(302, { location: url }).end();
  if (url === '/events') return response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
  response.writeHead(headers.range ? 206 : 200, { 'content-type': 'text/plain', port: headers['x-forwarded-port'] ?? 'none' });
  response.end('x'.repeat(9000));
}).listen(8080, () => console.log());`;

const node = new ProxyNode('headers');

/** Returns the headers of the response. */
function ask(url: string, ...options: string[]): string {
  const curl = `curl -ksf --noproxy * --connect-to ::${PROXY}: --compressed --max-time 3 -D - -o /dev/null`.split(' ');
  return spawnSync('ip', ['netns', 'exec', 'lab-headers', ...curl, ...options, url], { encoding: 'utf8' }).stdout;
}

beforeAll(async () => {
  await once(node.start(process.execPath, '-e', APPLICATION).stdout, 'data');
  const ports = { 'shop.test': 8080, 'traefik.test': 82, 'distrustful.test': 81 };
  await node.deploy(Object.entries(ports).map(([name, port]) => siteOf(name, port, { compress: true })));

  const manual = readFileSync(path.join(__dirname, '../../../docs/https.md'), 'utf8');
  // Here, the proxy has port 80.
  const recipe = manual.match(/--entrypoints\.\S+/g)?.map((option) => option.replace(/=:80$/, '=:82')) ?? [];
  const routers = { shop: { rule: 'PathPrefix(`/`)', service: 'shop' } };
  const services = { shop: { loadBalancer: { servers: [{ url: 'http://10.0.1.2:8080' }] } } };
  const file = path.join(node.folder, 'traefik.yaml');
  writeFileSync(file, JSON.stringify({ http: { routers, services } }));
  node.start(
    'traefik',
    ...recipe,
    '--entrypoints.other.address=:81',
    `--providers.file.filename=${file}`,
    '--global.checkNewVersion=false',
  );

  for (const name of Object.keys(ports))
    ask(`https://${name}/`, '--retry', '20', '--retry-delay', '1', '--retry-all-errors');
});

afterAll(() => {
  node.end();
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
