import { lab, type Keys } from '../../../support/complaints';
import { makeHome, readYaml, removeHome } from '../../../support/environment-file';

let home: string;
beforeAll(() => {
  home = makeHome({
    'first.yaml': `x-first: &first { image: 'db:1', deploy: { update_config: { order: start-first } } }
services:
  db: { <<: *first, volumes: ['database:/data'] }
  folder: { <<: *first, volumes: ['/srv/db:/files'] }
  reader: { <<: *first, volumes: ['database:/data:ro', 'uploads:/uploads', /tmp, '/run/a.sock:/a.sock'] }
volumes: { database: {}, uploads: { driver_opts: { type: nfs, device: ':/srv' } } }
`,
    'replicas.yaml': `services:
  queue: { image: 'redis:7', volumes: ['queue:/data'], deploy: { replicas: 2 } }
  web: { image: 'web:1', volumes: ['uploads:/data', '/srv/cache:/cache'], deploy: { replicas: 2 } }
volumes: { queue: {}, uploads: {} }
`,
    'shop.yaml': `services:
  db: { image: 'db:1', volumes: ['database:/data'] }
  reader: { image: 'db:1', volumes: ['database:/data:ro'] }
  bound: { image: 'db:1', volumes: ['logs:/data'], deploy: { placement: { constraints: [node.role == worker] } } }
  agent: { image: 'db:1', volumes: ['logs:/data'], deploy: { mode: global } }
  web: { image: 'db:1', volumes: ['uploads:/data', /tmp] }
volumes: { database: {}, logs: {}, uploads: { driver_opts: { type: nfs, device: ':/srv' } } }
`,
  });
});
afterAll(() => {
  removeHome(home);
});

const nodes = '[{ name: a, role: manager, address: 10.77.0.11 }, { name: b, role: worker, address: 10.77.0.12 }]';
const read = (more: Keys = {}) =>
  readYaml(lab({ nodes, stacks: '{ shop: { compose: HOME/shop.yaml } }', ...more }), home);
const backup = (volume: string): string => `{ repository: /mnt/backups, password: x, volumes: { ${volume}: {} } }`;

it('warns of a service that could leave its volume, with both lines that settle it', () => {
  expect(read().warnings).toEqual([
    expect.stringMatching(
      /shop.yaml:2: services.db.volumes: shop_db fits 2 nodes.*`volumes: { shop_database: pinned }`.*`volumes: { shop_database: disposable }`$/,
    ),
  ]);
});

it.each(['{ default: pinned }', '{ shop_database: pinned }', '{ shop_database: disposable }'])(
  'does not warn with %s',
  (volumes) => {
    expect(read({ volumes }).warnings).toEqual([]);
  },
);

it('pins a volume that is backed up, unless it has a policy of its own', () => {
  const policies = (volumes: string) => read({ backup: backup('shop_database'), volumes }).volumes;
  expect(policies('{ default: disposable }')).toEqual({ default: 'disposable', shop_database: 'pinned' });
  expect(policies('{ shop_database: disposable }')).toEqual({ shop_database: 'disposable' });
});

it.each([
  ['logs', 'shop_logs'],
  ['shop-databse', 'shop_database'],
])('warns that no stack has the volume %s, and names %s', (name, nearest) => {
  expect(read({ backup: backup(name), volumes: `{ default: pinned, ${name}: disposable }` }).warnings).toEqual([
    expect.stringMatching(`environment.volumes.${name}: no stack has this volume.*${nearest}$`),
    expect.stringMatching(`backup.volumes.${name}: no stack has this volume.*${nearest}$`),
  ]);
});

it('refuses another policy', () => {
  expect(() => read({ volumes: '{ default: true }' })).toThrow(/volumes.default: .*pinned.*disposable/);
});

it('warns of start-first where two tasks would write to the same files of a node', () => {
  expect(read({ stacks: '{ shop: { compose: HOME/first.yaml } }', volumes: '{ default: pinned }' }).warnings).toEqual([
    expect.stringMatching(
      /services.db.deploy.update_config.order: .* of shop_db write to \/data at .*; set stop-first/,
    ),
    expect.stringContaining('of shop_folder write to /files at'),
  ]);
});

it('warns of replicas on the files of a database, and of no setting for a folder or an image’s VOLUME', () => {
  const stacks =
    "{ shop: { compose: HOME/replicas.yaml, mounts: { 'web:/a': data, 'web:/b': source, 'wb:/c': data } } }";
  const volumes = '{ default: pinned, /srv/cache: disposable, shop_folder-web-d: disposable }';
  expect(read({ stacks, volumes }).warnings.toSorted()).toEqual([
    expect.stringContaining('the 2 replicas of shop_queue share the database files in /data'),
    expect.stringContaining('wb:/c has no effect'),
  ]);
});
