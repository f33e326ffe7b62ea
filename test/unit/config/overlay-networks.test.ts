/** What a preview says of names and addresses on overlay networks. */
import { writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { stringify } from 'yaml';
import { readEnvironment } from '../../../config/read';
import { mapValues } from '../../../core/records';
import { makeHome, removeHome } from '../../support/environment-file';

const home = makeHome();
afterAll(() => {
  removeHome(home);
});

interface Compose {
  services: Record<string, object>;
  networks?: object;
}

function warningsOf(files: Record<string, Compose>, more: object = {}): string[] {
  const stacks = mapValues(files, ({ services, networks }, name) => {
    const compose = path.join(home, `${name}.yaml`);
    writeFileSync(compose, stringify({ services: mapValues(services, (one) => ({ image: 'a:1', ...one })), networks }));
    return { compose };
  });
  const nodes = [1, 2, 3].map((n) => ({ name: `n${n}`, role: n > 1 ? 'worker' : 'manager', address: `10.77.0.1${n}` }));
  const value = { machines: { kind: 'uml' }, nodes, stacks, ...more };
  return readEnvironment({ name: 'test', file: 'test', value }).warnings;
}

describe('a name that two stacks have', () => {
  const [shared, both] = [{ networks: ['public'] }, { networks: ['default', 'public'] }];
  const networks = { public: { external: true } };
  const edge = { services: { edge: shared }, networks: { public: { name: 'public' } } };
  const withShop = (services: Compose['services'], blog: Compose['services'] = { db: shared }): string[] =>
    warningsOf({ edge, shop: { services, networks }, blog: { services: blog, networks } });

  it('is a warning at the service that sees both, with the name to use', () => {
    expect(withShop({ web: both, db: {} })).toEqual([
      expect.stringMatching(
        /shop.yaml:\d+: services.web.networks: for shop_web, the name db can lead to blog_db or shop_db; connect to shop_db instead/,
      ),
    ]);
  });

  it('is also found as an alias, and as a host in the variables of a third stack', () => {
    expect(withShop({ web: both, db: {} }, { sql: { networks: { public: { aliases: ['db'] } } } })).toEqual([
      expect.stringContaining('blog_sql or shop_db'),
    ]);
    const client = { services: { api: { ...shared, environment: { URL: 'postgres://a:b@db:5432/a' } } }, networks };
    const server = { services: { db: shared }, networks };
    expect(warningsOf({ edge, client, one: server, two: server })).toEqual([
      expect.stringContaining('one_db or two_db'),
    ]);
  });

  it.each<[string, Compose['services'], Compose['services']]>([
    [
      'the service connects to the full name',
      { web: { ...both, environment: { H: 'shop_db:1' } }, db: {} },
      { db: shared },
    ],
    ['each stack keeps it on its own network', { web: both, db: {} }, { web: both, db: {} }],
    ['only a proxy and the services themselves see both', { web: shared }, { web: shared }],
    ['the service sees only the other one', { web: shared, db: {} }, { db: shared }],
  ])('is no warning if %s', (_, shop, blog) => {
    expect(withShop(shop, blog)).toEqual([]);
  });
});

describe('the addresses of a network', () => {
  const small = (deploy: object, more?: object, web?: object): string[] => {
    const networks = { default: { ipam: { config: [{ subnet: '10.99.0.0/29' }] } } };
    return warningsOf({ full: { services: { web: { deploy, ...web } }, networks } }, more);
  };
  const large = (replicas: number, more?: object): string[] =>
    warningsOf({ full: { services: { web: { deploy: { replicas } } } } }, more);

  it('are an error if they are too few wherever the tasks run', () => {
    expect(() => small({ replicas: 6 })).toThrow(
      'networks.default: the network default of stack full has 5 addresses, but needs up to 10: 6 for tasks, 1 for services, 3 for nodes; give it a larger subnet',
    );
  });

  it('are a warning if they suffice only while the tasks share nodes', () => {
    expect(small({ replicas: 2 })).toEqual([]);
    expect(small({ replicas: 3 })).toEqual([expect.stringContaining('needs up to 7')]);
    expect(small({ replicas: 3, placement: { constraints: ['node.role == manager'] } })).toEqual([]);
    expect(small({ mode: 'global', endpoint_mode: 'dnsrr' })).toEqual([
      expect.stringContaining('needs up to 6: 3 for tasks, 3 for nodes;'),
    ]);
  });

  it('have to suffice for the new task of an update that starts first', () => {
    const warning = [expect.stringContaining('1 for updates that start first')];
    expect(small({ replicas: 2, update_config: { order: 'start-first' } })).toEqual(warning);
    expect(small({ replicas: 2 }, { startFirst: true }, { ports: ['80:80'] })).toEqual(warning);
  });

  it('are those of cluster.subnetSize without a subnet, which is only a warning', () => {
    expect(large(249)).toEqual([]);
    expect(large(300)).toEqual([expect.stringMatching(/full.yaml:2: .* has 253 addresses, but needs up to 304/)]);
    expect(large(300, { cluster: { subnetSize: 22 } })).toEqual([]);
  });

  it('are shared by all stacks on it, and by all services of the routing mesh', () => {
    const half = (web: object, networks?: object): Compose => ({
      services: { web: { deploy: { replicas: 130 }, ...web } },
      networks,
    });
    const [maker, user] = [{ name: 'public' }, { external: true }].map((one) =>
      half({ networks: ['public'] }, { public: one }),
    );
    expect(warningsOf({ maker, user } as Record<string, Compose>)).toEqual([
      expect.stringContaining('the network public of stack maker has 253 addresses, but needs up to 265'),
    ]);
    expect(warningsOf({ one: half({ ports: ['81:80'] }), two: half({ ports: ['82:80'] }) })).toEqual([
      expect.stringContaining('the network of the routing mesh has 253 addresses, but needs up to 265'),
    ]);
  });
});
