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
  web: { image: 'web:1', volumes: ['uploads:/data', '/srv/cache:/cache'], deploy: { replicas: 2 } }
volumes: { uploads: {} }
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
const backup = (volume: string, options = '{}'): string =>
  `{ repository: /mnt/backups, password: x, volumes: { ${volume}: ${options} } }`;

it.each(['{}', '{ default: pinned }', '{ shop_database: disposable }'])(
  'has no warning with the policies %s',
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
  expect(read({ backup: backup(name), volumes: `{ ${name}: disposable }` }).warnings).toEqual([
    expect.stringMatching(`environment.volumes.${name}: no stack has this volume.*${nearest}$`),
    expect.stringMatching(`backup.volumes.${name}: no stack has this volume.*${nearest}$`),
  ]);
});

it('takes options for the backup of a volume whose stack is not in the file', () => {
  expect(read({ backup: backup('blog_database'), volumes: '{ default: pinned }' }).warnings).toEqual([]);
});

it('leaves a volume out of the backups by false, which pins nothing', () => {
  const environment = read({ backup: backup('shop_database', 'false'), volumes: '{ default: disposable }' });
  expect(environment.volumes).toEqual({ default: 'disposable' });
  expect([environment.backup?.volumes, environment.backup?.excludedVolumes]).toEqual([{}, ['shop_database']]);
});

it.each([
  ['{ pase: false }', /shop_database.*pase.*pause/],
  ['{ pause: 1 }', /shop_database.pause: /],
  ['true', /shop_database: .*false/],
])('refuses %s as the options of a backup', (options, message) => {
  expect(() => read({ backup: backup('shop_database', options) })).toThrow(message);
});

it('refuses another policy', () => {
  expect(() => read({ volumes: '{ default: true }' })).toThrow(/volumes.default: .*pinned.*disposable/);
});

it('warns of start-first where two tasks would write to the same files of a node', () => {
  expect(read({ stacks: '{ shop: { compose: HOME/first.yaml } }' }).warnings).toEqual([
    expect.stringMatching(
      /services.db.deploy.update_config.order: .* of shop_db write to \/data at .*; set stop-first/,
    ),
    expect.stringContaining('of shop_folder write to /files at'),
  ]);
});

it('warns of no setting for a folder or an image’s VOLUME', () => {
  const stacks =
    "{ shop: { compose: HOME/replicas.yaml, mounts: { 'web:/a': data, 'web:/b': source, 'wb:/c': data } } }";
  const volumes = '{ /srv/cache: disposable, shop_folder-web-d: disposable }';
  expect(read({ stacks, volumes }).warnings.toSorted()).toEqual([expect.stringContaining('wb:/c has no effect')]);
});
