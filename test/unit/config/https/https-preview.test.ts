/** What a preview says of the key `https`: routes, errors and warnings. */
import * as path from 'node:path';
import { describeStack } from '../../../../provider/resources/stack/changes';
import type { StackInputs, StackOutputs } from '../../../../provider/resources/stack/state/properties';
import { home, modelOf, other, own, problemsOf, read, SHOP, shopWith, stacksOf } from '../../../support/https/settings';

describe('a preview', () => {
  const inputs = (https: object): StackInputs => ({ name: 'https', model: modelOf(read(https)) }) as StackInputs;
  const routes = (lines: string[]): string[] => lines.filter((line) => line.startsWith('route '));

  it('names each route of the first deployment', () => {
    expect(routes(describeStack(inputs(shopWith({ paths: { '/api': 'shop_api:80' } })), undefined, new Set()))).toEqual(
      [
        'route https://shop.example.org/: none => shop_web:8080',
        'route https://shop.example.org/api: none => shop_api:80',
      ],
    );
  });

  it('names each route that changes, and no other', () => {
    const same = { 'same.example.org': 'blog_web:80' };
    const old = inputs({ sites: { ...same, ...SHOP, 'gone.example.org': 'blog_web:80' } });
    const shop = { service: 'shop_api:80', users: { ann: 'secret' }, allow: ['10.0.0.0/8'] };
    const news = inputs({ sites: { ...same, 'shop.example.org': shop, 'new.example.org': 'blog_web:80' } });
    const outputs = { deployed: { check: {} }, data: '[]' } as unknown as StackOutputs;
    expect(routes(describeStack(news, { id: 'https', inputs: old, outputs }, new Set()))).toEqual([
      'route https://gone.example.org/: blog_web:80 => none',
      'route https://new.example.org/: none => blog_web:80',
      'route https://shop.example.org/: shop_web:8080 => shop_api:80 (for ann; from 10.0.0.0/8)',
    ]);
  });

  it('announces a pause for the settings that restart the proxies, and for no change of a site', () => {
    const outputs = { name: 'https', deployed: { routes: {} }, data: '[]' } as unknown as StackOutputs;
    const lines = (https: object): string[] =>
      describeStack(inputs(https), { id: 'https', inputs: inputs({}), outputs }, new Set());
    expect(lines({ sites: { ...SHOP, 'blog.example.org': 'blog_web:80' } })).toEqual([
      'the proxies reload without a restart, and other sites go on answering',
      'route https://blog.example.org/: none => blog_web:80',
    ]);
    for (const setting of [{ image: 'caddy:3' }, { acme: { directory: 'https://ca.lan/acme' } }])
      expect(lines(setting)[0]).toMatch(/^sites pause for some seconds/);
  });

  const at = (target: unknown, name = 'shop.example.org'): object => ({ sites: { [name]: target } });
  it.each<[string, object, string]>([
    [
      'an unknown service',
      at('shop_wbe:80'),
      '["shop.example.org"]: there is no service shop_wbe (did you mean "shop_web"?)',
    ],
    ['a service without its stack', at('api:80'), 'did you mean "shop_api"?'],
    ['a service without a port', at('shop_web'), 'must be <stack>_<service>:<port>'],
    ['a port that can’t be', at('shop_web:65536'), 'must be <stack>_<service>:<port>'],
    ['the published port', at('shop_web:8000'), 'write port 8080'],
    ['a job', at('shop_migrate:80'), 'shop_migrate is a job'],
    ['a service on the host’s network', at('shop_agent:80'), 'is on no overlay network'],
    [
      'an unknown service of a path',
      shopWith({ paths: { '/a': 'no_ne:1' } }),
      '.paths["/a"]: there is no service no_ne',
    ],
    ['a URL as domain', at('shop_web:8080', 'https://shop.example.org'), 'must be a domain'],
    ['a mistyped address', at('shop_web:8080', '10.0.0.256'), 'must be a domain'],
    [
      'a doubled domain',
      { sites: { ...SHOP, 'a.org': { service: 'blog_web:80', names: ['shop.example.org'] } } },
      'shop.example.org is a name of a.org already',
    ],
    ['a doubled path', shopWith({ paths: { '/a': 'shop_api:80', '/A': 'shop_db:80' } }), 'is the same as /a'],
    ['a header with two lines', shopWith({ headers: { A: 'b\nC: d' } }), 'must be one line'],
    ['a header with a colon in its name', shopWith({ headers: { 'A:': 'b' } }), 'consists of letters, digits and -'],
    ['a redirect to itself', shopWith({ redirects: ['shop.example.org'] }), 'shop.example.org'],
    [
      'a redirect to a wildcard',
      at({ service: 'shop_web:8080', issuer: 'internal', redirects: ['a.lan'] }, '*.b.lan'),
      'can’t redirect to a wildcard',
    ],
    ['a path with a star', shopWith({ paths: { '/api/*': 'shop_api:80' } }), 'without a slash or * at its end'],
    ['a mistyped key', shopWith({ alow: [] }), '["shop.example.org"].alow: unknown key (did you mean "allow"?)'],
    ['a site without a service', at({ names: ['a.org'] }), '["shop.example.org"].service: missing'],
    ['a bad network', shopWith({ allow: ['lan'] }), '.allow[0]: must be an address'],
    ['a login without users', shopWith({ users: {} }), '.users: is empty'],
    ['a password of two lines', shopWith({ users: { ann: 'a\nb' } }), '.users.ann: a password must be one line'],
    ['a wildcard by ACME', at('shop_web:8080', '*.example.org'), 'by a challenge in DNS'],
    ['a private name at Let’s Encrypt', at('shop_web:8080', 'shop.lan'), 'private name shop.lan; set issuer: internal'],
    [
      'a mail address from an example',
      { email: 'ops@Example.org' },
      'https.email: Let’s Encrypt refuses addresses at example.org',
    ],
    ['a private mail address', { email: 'root@nas.lan' }, 'refuses addresses at nas.lan'],
    ['ACME without port 80', { http: false }, 'ACME needs port 80'],
    [
      'two addresses',
      shopWith({ issuer: 'internal', names: ['10.0.0.1', '10.0.0.2'] }),
      'only one name of all sites can be an IP address',
    ],
    ['an unknown node', { nodes: ['nod1'] }, 'https.nodes: there is no node nod1'],
    [
      'an authority that is no certificate',
      { acme: { certificateAuthority: 'a.pem' } },
      'must be a certificate in PEM',
    ],
  ])('refuses %s', (_, https, message) => {
    expect(problemsOf(https).split('\n')).toEqual([expect.stringContaining(message)]);
  });

  it.each([{ issuer: 'internal' }, { acme: { directory: 'https://ca.lan/acme' } }])(
    'takes any mail address, and private addresses, with %j',
    (issuer) => {
      expect(read({ email: 'ops@example.org', addresses: ['10.0.0.1'], ...issuer }).warnings).toEqual([]);
    },
  );

  it('warns of private addresses for Let’s Encrypt, until a public one is given', () => {
    const existing = { machines: { kind: 'existing' }, ssh: { client: 'openssh' } };
    const warnings = (https: object): string[] =>
      read(https, existing).warnings.filter((line) => line.includes('https'));
    expect(warnings({ nodes: ['node2'] })).toEqual([
      expect.stringContaining('https.addresses: Let’s Encrypt can’t reach the proxies at 10.77.0.12; set the public'),
    ]);
    expect(warnings({ addresses: ['192.168.1.1'] })).toEqual([expect.stringContaining('at 192.168.1.1;')]);
    expect(warnings({ addresses: ['192.168.1.1', '203.0.113.7'] })).toEqual([]);
  });

  it('refuses a stack that has port 80, or the name of the proxies’ stack', () => {
    expect(problemsOf({}, { stacks: stacksOf('shop', 'old') })).toContain('stacks.old: old_web publishes port 80');
    const stacks = { ...stacksOf('shop'), https: { compose: path.join(home, 'blog.yaml') } };
    expect(problemsOf({}, { stacks })).toContain('stacks.https: is the name of the proxies’ stack');
  });

  it('reports only the cause if the stack of a site is invalid', () => {
    const problems = problemsOf(at('broken_web:80'), { stacks: stacksOf('broken') });
    expect(problems).toContain('broken.yaml');
    expect(problems).not.toContain('https.sites');
  });

  it('refuses a certificate for other names, or with another key, and quotes no key', () => {
    const { certificateFile, privateKey } = own;
    const of = (more: object): string => problemsOf(shopWith({ certificateFile, privateKey, ...more }));
    expect(of({ names: ['www.shop.example.org', '*.shop.example.org'] })).toBe('');
    expect(of({ names: ['example.org'] })).toContain('isn’t valid for example.org');
    expect(of({ privateKey: other.privateKey })).toMatch(
      /privateKey: is not the key of the first certificate in certificateFile$/,
    );
    expect(of({ privateKey: 'secret' })).toMatch(
      /privateKey: must be a private key in PEM format, without a passphrase$/,
    );
    expect(of({ privateKey: undefined })).toContain('needs either privateKey or privateKeyFile');
    expect(of({ certificateFile: 'none.pem' })).toContain('none.pem: no such file');
  });

  it('warns when names times proxies pass the limit of Let’s Encrypt for a domain', () => {
    const names = (count: number, domain: string): string[] =>
      Array.from({ length: count }, (_, index) => `n${index}.${domain}`);
    expect(
      read(shopWith({ names: [...names(15, 'example.org'), ...names(9, 'a.co.uk'), ...names(9, 'b.co.uk')] })).warnings,
    ).toEqual([]);
    expect(read(shopWith({ names: names(16, 'example.org') })).warnings).toEqual([
      expect.stringContaining('3 proxies need 51 certificates for example.org'),
    ]);
  });
});
