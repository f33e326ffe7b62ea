/**
 * The scripts and the configuration of the stack `https` with a current Caddy, in namespaces.
 * @steps
 */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { FILES, type Site } from '../../../core/https/sites';
import { type Answer, PATIENT, type Request } from '../../support/https/browser';
import { selfSigned } from '../../support/https/certificates';
import { CLIENT, PROXY, ProxyNode, siteOf } from '../../support/https/proxy-node';

/** Answers with the request's headers. `/download` has no end, and a WebSocket echoes. */
const APPLICATION = `require('http').createServer(({ url, headers }, response) => {
  if (url === '/download') return void setInterval(() => response.write('x'.repeat(9000)), 100);
  response.end(JSON.stringify(headers));
}).on('upgrade', (_, socket) => {
  socket.write('HTTP/1.1 101 Switching Protocols\\r\\nConnection: Upgrade\\r\\nUpgrade: websocket\\r\\n\\r\\n');
  socket.on('error', () => {}).pipe(socket);
}).listen(8080, () => console.log());`;

const node = new ProxyNode('reload');
const { browser } = node;
const SHOP = siteOf('shop.test', 8080);

const to = (url: string, more: Partial<Request> = {}): Request => ({ url, addresses: [PROXY], ...PATIENT, ...more });

/** Waits for the certificate, which Caddy makes after the reload. */
async function ask(url: string, more?: Partial<Request>): Promise<Answer> {
  for (let tries = 0; ; tries++) {
    const answer = await browser.ask(to(url, more));
    if (!answer.error?.includes('EPROTO') || tries === 50) return answer;
    await sleep(100);
  }
}

const unnoticed = (work: () => Promise<unknown>): Promise<void> =>
  browser.expectUnnoticed(to('https://shop.test/'), { socket: '/', download: '/download' }, work);

beforeAll(async () => {
  await once(node.start(process.execPath, '-e', APPLICATION).stdout, 'data');
  await node.deploy([SHOP]);
});

afterAll(() => {
  node.end();
});

it('a service gets the client’s address, and no client can choose another target', async () => {
  const claims = { 'x-forwarded-for': '192.0.2.1', 'x-real-ip': '192.0.2.1', 'pulumi-swarm-target': '10.0.1.2:1' };
  for (const headers of [claims, { ...claims, connection: 'pulumi-swarm-target, x-forwarded-for' }]) {
    const seen = JSON.parse((await ask('https://shop.test/', { headers })).text ?? '') as object;
    const forwarded = { 'x-forwarded-for': CLIENT, 'x-forwarded-host': 'shop.test', 'x-forwarded-proto': 'https' };
    expect(seen).toMatchObject({ host: 'shop.test', 'x-real-ip': CLIENT, ...forwarded });
    expect(seen).not.toHaveProperty('pulumi-swarm-target');
  }
});

it('ten changes of sites cost another site no request, WebSocket or download', async () => {
  await unnoticed(async () => {
    for (let round = 0; round < 10; round++) {
      await node.deploy([SHOP, siteOf(`${round}.test`, 8080)]);
      expect((await ask(`https://${round}.test/`)).status).toBe(200);
      await sleep(1000);
    }
  });
  expect((await ask('http://8.test/')).status).toBe(404);
});

it('a site in maintenance answers 503, and its text stays text', async () => {
  const maintenance = '<b>Zurück</b> & {env.PATH} {folder} \\{ $HOME';
  await node.deploy([SHOP, siteOf('blog.test', 1, { maintenance })]);
  const { status, headers, text } = await ask('https://blog.test/any/page');
  expect([status, headers?.['content-type']]).toEqual([503, 'text/html; charset=utf-8']);
  const shown = />([^<>]*)<\/p>/.exec(text ?? '')?.[1];
  expect(shown?.replaceAll(/&#(\d+);/g, (_, code) => String.fromCharCode(Number(code)))).toBe(maintenance);
});

it('a changed password replaces the old one, and no header can read its hash', async () => {
  const admin = siteOf('admin.test', 8080, { users: ['ann'], headers: { 'X-Text': '{password-1} {folder}' } });
  const as = (password: string): Promise<Answer> =>
    ask('https://admin.test/', { headers: { authorization: `Basic ${btoa(`ann:${password}`)}` } });
  for (const password of ['first', 'second']) {
    node.secrets[FILES.password(1)] = password;
    await node.deploy([SHOP, admin]);
    expect(await as(password)).toMatchObject({ status: 200, headers: { 'x-text': '{password-1} {folder}' } });
  }
  expect((await as('first')).status).toBe(401);
});

function withOwnCertificate(): Site {
  const { certificate, privateKey } = selfSigned(node.folder, 'own', 'DNS:own.test');
  const site = siteOf('own.test', 8080, { issuer: 'own', chain: certificate });
  node.secrets[FILES.key(site)] = privateKey;
  browser.roots[1] = certificate;
  return site;
}

it('a renewed certificate, another issuer and another authority are served after the reload', async () => {
  for (let round = 0; round < 2; round++) {
    await node.deploy([SHOP, withOwnCertificate()]);
    expect((await ask('https://own.test/')).status).toBe(200);
  }
  browser.roots.pop();
  await node.deploy([SHOP, siteOf('own.test', 8080)]);
  expect((await ask('https://own.test/')).status).toBe(200);
  node.useNewAuthority();
  await node.deploy([SHOP]);
  expect((await ask('https://shop.test/')).status).toBe(200);
});

it('a configuration that is invalid never replaces the working one', async () => {
  const broken = withOwnCertificate();
  node.secrets[FILES.key(broken)] = 'no key';
  await unnoticed(() => expect(node.deploy([SHOP, broken])).rejects.toThrow(/routes has ended.*PEM/s));
});

it('nor does one that only the running proxy refuses, not even after a crash of the proxy', async () => {
  // Only the proxy has its volume with the certificates, where a file is in the way of a new authority's folder.
  const trusted = [...browser.roots];
  const authorities = path.join(node.folder, 'data/caddy/pki/authorities');
  node.useNewAuthority();
  const digest = createHash('sha256')
    .update(node.secrets[FILES.rootCertificate] ?? '')
    .digest('hex');
  writeFileSync(path.join(authorities, `root-${digest.slice(0, 12)}`), '');
  browser.roots.splice(0, Infinity, ...trusted);
  await unnoticed(() => expect(node.deploy([SHOP])).rejects.toThrow(/routes has ended.*not a directory/s));
  await node.restartProxy();
  expect((await ask('https://shop.test/')).status).toBe(200);
});
