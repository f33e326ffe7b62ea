/** The stack of proxies that the key `https` makes. */
import { writeFileSync } from 'node:fs';
import * as fc from 'fast-check';
import type { ParsedEnvironment } from '../../../../config';
import { activeRoutes, declaredLabels, routesIn, servedNames } from '../../../../core/https/route-labels';
import type { Intent } from '../../../../core/swarm/takeover/intent';
import { FirstSwarmContact } from '../../../../provider/run/first-contact';
import {
  home,
  modelOf,
  nodesOf,
  other,
  problemsOf,
  own,
  read,
  SHOP,
  shopWith,
  stacksOf,
} from '../../../support/https/settings';

describe('the proxies', () => {
  it('have a gateway on the smallest network of each service, after its stack, and change no other stack', () => {
    const environment = read({ sites: { ...SHOP, 'blog.example.org': 'blog_web:80' } });
    const [blog, https, shop] = environment.stacks;
    expect(Object.values(modelOf(environment).networks).flatMap(({ name }) => name ?? [])).toEqual([
      'blog_default',
      'shop_front',
    ]);
    expect(https?.dependsOn.toSorted()).toEqual(['blog', 'shop']);
    expect([blog, shop].map((stack) => ({ ...stack, sites: undefined }))).toEqual(read({ sites: {} }).stacks);
    expect(shop?.sites).toEqual({ web: ['https://shop.example.org/'] });
    expect(environment.warnings).toEqual([]);
  });

  it('and their other gateways are the same whatever a site says', async () => {
    const { certificateFile, privateKey } = other;
    const option = fc.record(
      {
        service: fc.constantFrom('blog_web:80', 'shop_api:80', 'shop_web:81'),
        issuer: fc.constantFrom('acme', 'internal'),
        users: fc.constant({ ann: 'secret' }),
        maintenance: fc.string({ minLength: 1 }),
      },
      { requiredKeys: ['service'] },
    );
    const lasting = (sites: object): unknown[] => {
      const { services, configs } = modelOf(read({ sites: { ...SHOP, ...sites } }));
      return [services['tls-proxy'], services['gateway-shop_front']].map((service) => [
        service?.configs.map(({ source }) => configs[source]),
        service ?? 'missing',
      ]);
    };
    expect(lasting({}).flat()).not.toContain('missing');
    const property = fc.property(option, fc.boolean(), (site, isOwn) => {
      const entry = { ...site, ...(isOwn && { issuer: undefined, certificateFile, privateKey }) };
      expect(lasting({ 'other.example.org': entry })).toEqual(lasting({}));
    });
    await fc.assert(property, { seed: 46, numRuns: 15 });
  });

  it('need neither the service nor the stack of a site in maintenance', () => {
    const environment = read(shopWith({ maintenance: 'Back soon', paths: { '/api': 'shop_api:80' } }));
    expect(Object.keys(modelOf(environment).services)).toEqual(['routes', 'tls-proxy']);
    expect(activeRoutes(declaredLabels(modelOf(environment)))).toEqual([]);
    expect(environment.stacks.find(({ name }) => name === 'https')?.dependsOn).toEqual([]);
    expect(problemsOf(shopWith({ maintenance: true }))).toContain('must be the text for the visitors');
  });

  it('show the page before its stack is released, unless they need that stack for another site', () => {
    const closed = { 'shop.example.org': { service: 'shop_web:8080', maintenance: 'Back soon' } };
    const order = (sites: object): object =>
      Object.fromEntries(read({ sites }).stacks.map(({ name, dependsOn }) => [name, dependsOn]));
    expect(order({ ...closed, 'blog.example.org': 'blog_web:80' })).toEqual({
      blog: [],
      https: ['blog'],
      shop: ['https'],
    });
    expect(order({ ...closed, 'api.example.org': 'shop_api:80' })).toEqual({ blog: [], https: ['shop'], shop: [] });
  });

  it('tell the provider their routes through the intent, before any stack is deployed', () => {
    const contact = new FirstSwarmContact();
    expect(contact.declaredRoutes).toBeUndefined();
    const { models: stacks } = read({ sites: { 'blog.example.org': 'blog_web:80' } });
    contact.intent = JSON.parse(JSON.stringify({ stacks })) as Intent;
    expect(contact.declaredRoutes).toMatchObject([
      { name: 'blog.example.org', path: '/', service: 'blog_web', port: 80 },
    ]);
  });

  it('run on the first three nodes by name, but not on managers that are always drained', () => {
    const labelled = ({ nodes }: ParsedEnvironment): string[] =>
      nodes.filter(({ labels }) => labels['pulumi-swarm.https'] === 'proxy').map(({ name }) => name);
    expect(labelled(read({}))).toEqual(['node1', 'node2', 'node3']);
    expect(labelled(read({ nodes: ['node10'] }))).toEqual(['node10']);
    const drained = { nodes: nodesOf('a', 'b', 'c'), membership: { drainManagers: true } };
    expect(labelled(read({}, drained))).toEqual(['b', 'c']);
    expect(problemsOf({ nodes: ['a'] }, drained)).toContain('https.nodes: a runs no tasks');
  });

  it('have their volume in backups, without a pause, and it keeps no node in the swarm', () => {
    const { backup, volumes } = read({}, { backup: { repository: '/mnt/backups', password: 'secret' } });
    expect(backup?.volumes).toEqual({ https_data: { pause: false } });
    expect(volumes).toEqual({ https_data: 'disposable', https_routes: 'disposable', https_gateways: 'disposable' });
  });

  it('are the same whatever the order of sites, names and users', () => {
    const site = (names: string[]): object => ({
      service: 'shop_web:8080',
      names: names.map((name) => `${name}.example.org`),
      users: Object.fromEntries(names.map((name) => [name, name])),
      paths: Object.fromEntries(names.map((name) => [`/${name}`, 'shop_api:80'])),
    });
    const blog = { 'blog.example.org': 'blog_web:80' };
    expect(modelOf(read({ sites: { 'shop.example.org': site(['a', 'b']), ...blog } }))).toEqual(
      modelOf(read({ sites: { ...blog, 'shop.example.org': site(['b', 'a']) } })),
    );
  });

  it('have labels from which the command reads the names', () => {
    const shop = {
      service: 'shop_web:8080',
      names: ['a.org'],
      redirects: ['www.b.org'],
      paths: { '/api': 'shop_api:80' },
      users: { own: 'secret' },
    };
    const mine = { service: 'blog_web:80', certificateFile: other.certificateFile, privateKey: other.privateKey };
    const sites = {
      'b.org': shop,
      '*.c.lan': { service: 'blog_web:80', issuer: 'internal' },
      'other.example.org': mine,
    };
    expect(servedNames(declaredLabels(modelOf(read({ sites }))))).toEqual([
      { name: '*.c.lan', service: 'blog_web:80', targets: ['blog_web:80'], issuer: 'internal' },
      { name: 'a.org', service: 'shop_web:8080', targets: ['shop_web:8080', 'shop_api:80'], issuer: 'acme' },
      { name: 'b.org', service: 'shop_web:8080', targets: ['shop_web:8080', 'shop_api:80'], issuer: 'acme' },
      { name: 'other.example.org', service: 'blog_web:80', targets: ['blog_web:80'], issuer: 'own' },
      { name: 'www.b.org', service: 'redirects to b.org', targets: [], issuer: 'acme' },
    ]);
  });

  it('take no text of a header or a page for a setting of their site', async () => {
    const parts = fc.constantFrom(
      '; ',
      '(',
      ')',
      '{',
      '"',
      'for a',
      'redirects to a',
      'own certificate',
      'in maintenance',
      ':1 ',
    );
    const property = fc.property(fc.string({ unit: parts, minLength: 1 }), (text) => {
      const labels = declaredLabels(modelOf(read(shopWith({ headers: { 'X-Text': text } }))));
      expect(servedNames(labels)).toMatchObject([{ service: 'shop_web:8080', issuer: 'acme' }]);
      expect(routesIn(labels)).toMatchObject([
        { service: 'shop_web', port: 8080, hasLogin: false, inMaintenance: false },
      ]);
      const closed = declaredLabels(modelOf(read(shopWith({ maintenance: text }))));
      expect(servedNames(closed)).toMatchObject([{ service: 'shop_web:8080', issuer: 'acme', inMaintenance: true }]);
      expect(routesIn(closed)).toMatchObject([{ hasLogin: false }]);
    });
    await fc.assert(property, { seed: 45, numRuns: 40 });
  });

  it('repeat a failed order at the same ACME server', () => {
    const configuration = modelOf(read({})).configs['caddy.json']?.content;
    expect(configuration).toMatch(/"ca":("[^"]+"),"test_ca":\1/);
  });

  it('leave port 80 to a stack with http: false', () => {
    const { services } = modelOf(read({ http: false, issuer: 'internal' }, { stacks: stacksOf('shop', 'old') }));
    expect(services['tls-proxy']?.ports).toEqual([{ target: 443, published: 443, protocol: 'tcp', mode: 'host' }]);
  });

  it('get only the certificates of a file that has the key too', () => {
    const both = `${home}/both.pem`;
    writeFileSync(both, own.certificate + own.privateKey);
    const { configs } = modelOf(read(shopWith({ certificateFile: both, privateKeyFile: both })));
    expect(configs['site-shop.example.org.crt']?.content).toBe(own.certificate);
  });

  it('get any text of a user as it is, or it is refused: it never becomes a placeholder or a variable', async () => {
    const odd = fc.string({
      unit: fc.constantFrom('a', '.', '$', '${X}', '{env.X}', '}', '\\', '"', '*', '%', ' ', '\n'),
      minLength: 1,
      maxLength: 2,
    });
    const places = [
      (text: string): [string, object] => [`/a${text}`, shopWith({ paths: { [`/a${text}`]: 'shop_api:80' } })],
      (text: string): [string, object] => [`a${text}`, shopWith({ users: { [`a${text}`]: 'secret' } })],
      (text: string): [string, object] => [`a${text}.org`, shopWith({ names: [`a${text}.org`] })],
      (text: string): [string, object] => [`a${text}@b.org`, { email: `a${text}@b.org` }],
      (text: string): [string, object] => [`https://a/${text}`, { acme: { directory: `https://a/${text}` } }],
    ];
    const property = fc.property(odd, fc.constantFrom(...places), (text, place) => {
      const [written, https] = place(text);
      fc.pre(problemsOf(https) === '');
      expect(written).not.toMatch(/[{}\\]/);
      const { configs } = modelOf(read(https));
      expect(`${configs['caddy.json']?.content}${configs['part.txt']?.content}`).toContain(JSON.stringify(written));
    });
    await fc.assert(property, { seed: 32, numRuns: 20 });
  });
});
