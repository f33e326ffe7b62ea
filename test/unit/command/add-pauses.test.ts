import * as path from 'node:path';
import { commandInFolder } from '../../support/command/command';

const { run, write, said, folder } = commandInFolder();

const WEB = { build: '.', ports: ['80:80'], volumes: ['uploads:/uploads'], depends_on: ['db'] };
const DB = { image: 'postgres', ports: ['5432:5432'], volumes: ['rows:/rows'] };

async function add(web: object, uploads: object = {}): Promise<string> {
  write('Pulumi.yaml', 'name: test\n');
  write('Pulumi.home.yaml', 'config:\n  swarm:environment:\n    machines: { kind: existing }\n');
  write(
    'shop/compose.yaml',
    JSON.stringify({ services: { web: { ...WEB, ...web }, db: DB }, volumes: { uploads, rows: {} } }),
  );
  expect(await run('add', path.join(folder(), 'shop'))).toBe(0);
  return said.join('\n');
}

it.each([
  ['a built service', {}],
  ['a built service that has no port yet', { ports: [] }],
  ['a pulled service with a port', { build: undefined, image: 'web' }],
  ['a service that writes to a folder of its node', { volumes: ['/srv/uploads:/uploads'] }],
])('add names the volume that pauses %s, and not the volume of its database', async (_, web) => {
  expect(await add(web)).toMatch(
    /each release.*\n {2}shop_web: \/uploads\n\S[^]*order: start-first.*\nNever .*database/,
  );
});

it.each([
  ['has no volume', { volumes: [] }],
  ['has the setting that add suggests', { deploy: { update_config: { order: 'start-first' } } }],
  ['has two replicas', { deploy: { replicas: 2 } }],
  ['would stop first without the volume too', { ports: [{ target: 80, published: 80, mode: 'host' }] }],
])('add blames no volume if the service %s', async (_, web) => {
  expect(await add(web)).not.toContain('pause');
});

it('add names a volume on NFS too', async () => {
  const nfs = { driver_opts: { type: 'nfs', o: 'addr=192.0.2.9', device: ':/uploads' } };
  expect(await add({}, nfs)).toMatch(/each release.*\n {2}shop_web: \/uploads\n/);
});
