/** The key `https`, from the environment to the resources that it makes. */
import { appendFileSync } from 'node:fs';
import * as path from 'node:path';
import * as fc from 'fast-check';
import { stringify } from 'yaml';
import type { Environment } from '../../../config';
import { canBeSecret } from '../../../config/file/encrypted';
import { readEnvironment } from '../../../config/read';
import { servedNames } from '../../../core/https/route-labels';
import type { StackModel } from '../../../core/swarm/compose/model';
import { parseCompose } from '../../../core/swarm/compose/parse';
import { describeStack } from '../../../provider/stack/changes';
import type { StackInputs, StackOutputs } from '../../../provider/stack/properties';
import { makeHome, removeHome } from '../../support/environment-file';
import { selfSigned, type SelfSigned } from '../../support/https/certificates';
import { deployed, environmentFile, run, shown } from '../../support/program';
import { valueOf } from '../../support/record';

const image = 'shop:1';
const COMPOSE = {
  'shop.yaml': {
    services: {
      web: { image, networks: ['back', 'front'], ports: ['8000:8080'] },
      api: { image, networks: ['back'] },
      db: { image, networks: ['back'] },
      migrate: { image, deploy: { mode: 'replicated-job' } },
      agent: { image, networks: ['host'] },
    },
    networks: { front: {}, back: { internal: true }, host: { external: true } },
  },
  'blog.yaml': { services: { web: { image } } },
  'old.yaml': { services: { web: { image, ports: ['80:80'] } } },
  'broken.yaml': { services: { web: { imag: image } } },
};

let home: string;
let own: SelfSigned;
let other: SelfSigned;
beforeAll(() => {
  home = makeHome(Object.fromEntries(Object.entries(COMPOSE).map(([file, content]) => [file, stringify(content)])));
  own = selfSigned(home, 'own', 'DNS:shop.example.org,DNS:*.shop.example.org');
  other = selfSigned(home, 'other', 'DNS:other.example.org');
});
afterAll(() => {
  removeHome(home);
});

const stacksOf = (...names: string[]): object =>
  Object.fromEntries(names.map((name) => [name, { compose: path.join(home, `${name}.yaml`) }]));
const nodesOf = (...names: string[]): object[] =>
  names.map((name, index) => ({ name, role: index === 0 ? 'manager' : 'worker', address: `10.77.0.${11 + index}` }));
const SHOP = { 'shop.example.org': 'shop_web:8080' };
const shopWith = (more: object): object => ({ sites: { 'shop.example.org': { service: 'shop_web:8080', ...more } } });

function valueWith(https: object, more: object = {}): object {
  const nodes = nodesOf('node10', 'node2', 'node3', 'node1');
  return {
    machines: { kind: 'uml' },
    nodes,
    stacks: stacksOf('shop', 'blog'),
    https: { sites: SHOP, ...https },
    ...more,
  };
}

function read(https: object, more: object = {}): Environment {
  return readEnvironment({ name: 'test', file: 'test', value: valueWith(https, more) });
}

function problemsOf(https: object, more: object = {}): string {
  try {
    read(https, more);
    return '';
  } catch (error) {
    return (error as Error).message;
  }
}

function modelOf({ stacks }: Environment): StackModel {
  const { files } = stacks.find(({ name }) => name === 'https') ?? {};
  const { model, warnings } = parseCompose({ text: files?.text ?? '', file: '' });
  expect(warnings).toEqual([]);
  return model ?? ({} as StackModel);
}

describe('the proxies', () => {
  it('join the smallest network of each service, after its stack, and change no other stack', () => {
    const environment = read({ sites: { ...SHOP, 'blog.example.org': 'blog_web:80' } });
    const [blog, https, shop] = environment.stacks;
    expect(Object.values(modelOf(environment).networks).flatMap(({ name }) => name ?? [])).toEqual([
      'blog_default',
      'shop_front',
    ]);
    expect(https?.dependsOn.toSorted()).toEqual(['blog', 'shop']);
    expect([blog, shop]).toEqual(read({ sites: {} }).stacks);
    expect(environment.warnings).toEqual([]);
  });

  it('run on the first three nodes by name, but not on managers that are always drained', () => {
    const labelled = ({ nodes }: Environment): string[] =>
      nodes.filter(({ labels }) => labels['pulumi-swarm.https']).map(({ name }) => name);
    expect(labelled(read({}))).toEqual(['node1', 'node2', 'node3']);
    expect(labelled(read({ nodes: ['node10'] }))).toEqual(['node10']);
    const drained = { nodes: nodesOf('a', 'b', 'c'), membership: { drainManagers: true } };
    expect(labelled(read({}, drained))).toEqual(['b', 'c']);
    expect(problemsOf({ nodes: ['a'] }, drained)).toContain('https.nodes: a runs no tasks');
  });

  it('have their volume in backups, without a pause, and it keeps no node in the swarm', () => {
    const { backup, volumes } = read({}, { backup: { repository: '/mnt/backups', password: 'secret' } });
    expect(backup?.volumes).toEqual({ https_data: { pause: false } });
    expect(volumes).toEqual({ https_data: 'disposable' });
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
      paths: { '/api': 'shop_api:80' },
      users: { own: 'secret' },
    };
    const mine = { service: 'blog_web:80', certificateFile: other.certificateFile, privateKey: other.privateKey };
    const sites = {
      'b.org': shop,
      '*.c.lan': { service: 'blog_web:80', issuer: 'internal' },
      'other.example.org': mine,
    };
    expect(servedNames(modelOf(read({ sites })).services['tls-proxy']?.labels ?? {})).toEqual([
      { name: '*.c.lan', service: 'blog_web:80', issuer: 'internal' },
      { name: 'a.org', service: 'shop_web:8080', issuer: 'acme' },
      { name: 'b.org', service: 'shop_web:8080', issuer: 'acme' },
      { name: 'other.example.org', service: 'blog_web:80', issuer: 'own' },
    ]);
  });

  it('leave port 80 to a stack with http: false', () => {
    const { services } = modelOf(read({ http: false, issuer: 'internal' }, { stacks: stacksOf('shop', 'old') }));
    expect(services['tls-proxy']?.ports).toEqual([{ target: 443, published: 443, protocol: 'tcp', mode: 'host' }]);
  });

  it('get only the certificates of a file that has the key too', () => {
    const both = selfSigned(home, 'both', 'DNS:shop.example.org');
    appendFileSync(both.certificateFile, both.privateKey);
    const { configs } = modelOf(
      read(shopWith({ certificateFile: both.certificateFile, privateKeyFile: both.certificateFile })),
    );
    expect(configs['site-shop.example.org.crt']?.content).toBe(both.certificate);
  });

  it('get any text of a user as it is, or it is refused: it never becomes a placeholder or a variable', () => {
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
      expect(modelOf(read(https)).configs['caddy.json']?.content).toContain(JSON.stringify(written));
    });
    fc.assert(property, { seed: 32, numRuns: 20 });
  });
});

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
    const outputs = { deployed: { check: {} } } as unknown as StackOutputs;
    expect(routes(describeStack(news, { id: 'https', inputs: old, outputs }, new Set()))).toEqual([
      'route https://gone.example.org/: blog_web:80 => none',
      'route https://new.example.org/: none => blog_web:80',
      'route https://shop.example.org/: shop_web:8080 => shop_api:80 (for ann; from 10.0.0.0/8)',
    ]);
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
    ['a path with a star', shopWith({ paths: { '/api/*': 'shop_api:80' } }), 'without a slash or * at its end'],
    ['a mistyped key', shopWith({ alow: [] }), '["shop.example.org"].alow: unknown key (did you mean "allow"?)'],
    ['a site without a service', at({ names: ['a.org'] }), '["shop.example.org"].service: missing'],
    ['a bad network', shopWith({ allow: ['lan'] }), '.allow[0]: must be an address'],
    ['a login without users', shopWith({ users: {} }), '.users: is empty'],
    ['a password of two lines', shopWith({ users: { ann: 'a\nb' } }), '.users.ann: a password must be one line'],
    ['a wildcard by ACME', at('shop_web:8080', '*.example.org'), 'by a challenge in DNS'],
    ['a private name at Let’s Encrypt', at('shop_web:8080', 'shop.lan'), 'private name shop.lan; set issuer: internal'],
    ['ACME without port 80', { http: false }, 'ACME needs port 80'],
    [
      'two addresses',
      shopWith({ issuer: 'internal', names: ['10.0.0.1', '10.0.0.2'] }),
      'only one name can be an address',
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

describe('the program', () => {
  it('keeps passwords and keys secret, and only these may be encrypted in the file', async () => {
    const shop = {
      service: 'shop_web:8080',
      users: { ann: 'her password' },
      certificateFile: own.certificateFile,
      privateKey: own.privateKey,
    };
    const sites = { 'shop.example.org': shop, 'blog.lan': { service: 'blog_web:80', issuer: 'internal' } };
    const recording = await run('test', valueWith({ sites }), { outputs: deployed });
    const secrets = ['password-1', 'root.crt', 'root.key', 'site-shop.example.org.key'];
    expect(Object.keys((recording.get('Stack https').inputs.secrets as { value: object }).value).sort()).toEqual(
      secrets,
    );
    expect(shown(recording.registrations)).not.toMatch(/her password|PRIVATE KEY/);
    const places = [['users', 'ann'], ['privateKey'], ['service'], ['paths', 'password']];
    expect(places.map((place) => canBeSecret(['https', 'sites', 'a.org', ...place]))).toEqual([
      true,
      true,
      false,
      false,
    ]);
  });

  it('opens the ports in the firewall of the proxies’ hosts only', async () => {
    const value = valueWith({ nodes: ['node2'] }, { hosts: { firewall: { policy: 'drop' } } });
    const { registrations } = await run('test', value, { outputs: deployed });
    const opened = registrations.filter(({ inputs }) =>
      JSON.stringify(inputs).includes('"allow":[{"port":80},{"port":443}]'),
    );
    expect(opened.map(({ id }) => id)).toEqual([expect.stringMatching(/^Host node2/)]);
  });

  it('opens the ports on AWS, as far as publish allows, and lets the balancer use only the proxies', async () => {
    const { machines, nodes } = environmentFile('aws');
    const publish = [{ port: 443, from: ['11.0.0.0/24'] }];
    const value = valueWith(
      { nodes: ['manager2'] },
      { machines: { ...(machines as object), publish, loadBalancer: true }, nodes },
    );
    const { ids, result } = await run('test', value, {
      outputs: (one) => ({ ...deployed(one), dnsName: 'lb.example.org' }),
    });
    const names = (type: string): string[] => ids.filter((id) => id.includes(type)).map((id) => id.split(' ')[1] ?? '');
    expect(names('IngressRule').filter((name) => /publish|balancer/.test(name))).toEqual([
      'aws-load-balancer-443-tcp',
      'aws-load-balancer-80-tcp',
      'aws-publish-443-tcp-11.0.0.0/24',
      'aws-publish-80-tcp-0.0.0.0/0',
    ]);
    expect(names('TargetGroupAttachment')).toEqual(['manager2-443', 'manager2-80']);
    expect(await valueOf((result.access as { https: unknown }).https)).toMatchObject({ addresses: ['lb.example.org'] });
  });
});
