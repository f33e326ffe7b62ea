/** Values that Pulumi adds to those of the file. test/provider/pulumi-esc.test.ts has the real Pulumi. */
import * as childProcess from 'node:child_process';
import * as pulumi from '@pulumi/pulumi';
import { misplacedSecrets } from '../../../config/esc';
import { changedAt, valueAt, type Keys } from '../../../config/file/edit';
import { Environment, type EnvironmentArgs } from '../../../environment';
import { liveInHome, PRIVATE_KEY } from '../../support/environment-file';
import { record, Secret } from '../../support/record';

jest.mock('node:child_process', () => ({ ...jest.requireActual<object>('node:child_process'), spawnSync: jest.fn() }));
liveInHome({ '.ssh/known_hosts': '' });

const WRITTEN = {
  machines: { kind: 'existing' },
  ssh: { user: 'ada', sudo: true, jumpHost: { host: '192.0.2.9' } },
  nodes: [
    { name: 'n1', role: 'manager', address: '192.0.2.1', jumpHost: { host: '192.0.2.8' } },
    { name: 'n2', role: 'worker', address: '192.0.2.2' },
  ],
  registries: { 'images:5000': { username: 'ada' } },
  backup: { repository: 'sftp:ada@nas:/backups', folders: { '/srv': {} } },
  images: { web: { context: 'stacks/infinite' } },
};

const keysOf = (place: string): Keys => place.split('.').map((key) => (/^\d$/.test(key) ? Number(key) : key));

/** Returns the refused places, and those that Pulumi was asked about. */
function search(given: unknown, written: unknown): Record<'found' | 'asked', string[]> {
  const asked: string[] = [];
  const found = misplacedSecrets(given, written, (keys) => {
    asked.push(keys.join('.'));
    return JSON.stringify(valueAt(given, keys)).includes('hunter2');
  });
  return { found: found.map((keys) => keys.join('.')), asked };
}

it.each([
  'engine.daemon.proxies.https-proxy',
  'engine.daemon.log-opts.password',
  'engine.source.url',
  'images.web.args.password',
  'nodes.0.labels.password',
  'backup.volumes.shop_db.before',
  'stacks.shop.compose.services.db.environment.password',
  'stacks.shop.services.web.image',
  'https.sites.shop.headers.Authorization',
  'ssh.jumpHost.user',
])('%s takes a plain value from ESC, but no secret', (place) => {
  expect(search(changedAt(WRITTEN, keysOf(place), 'plain'), WRITTEN).found).toEqual([]);
  expect(search(changedAt(WRITTEN, keysOf(place), 'hunter2'), WRITTEN).found).toEqual([place]);
});

it('passwords and keys need no question, and reach resources only as secrets', async () => {
  const logins = ['ssh', 'ssh.jumpHost', 'nodes.0', 'nodes.0.jumpHost'];
  const places = [
    ...logins.flatMap((login) => [`${login}.password`, `${login}.privateKey`, `${login}.privateKeyPassword`]),
    'ssh.sudoPassword',
    'nodes.0.sudoPassword',
    'registries.images:5000.password',
    'backup.password',
    'backup.privateKey',
    'images.web.secrets.token',
  ];
  let given: unknown = WRITTEN;
  for (const place of places) {
    given = changedAt(given, keysOf(place), `${place.endsWith('Key') ? PRIVATE_KEY : ''}hunter2 of ${place}.`);
  }
  expect(search(given, WRITTEN)).toEqual({ found: [], asked: [] });
  jest.spyOn(pulumi.log, 'warn').mockResolvedValue();
  const { registrations } = await record(() => new Environment('test', given as EnvironmentArgs));
  const inputs = registrations.map((one) => one.inputs);
  expect(places.filter((place) => !JSON.stringify(inputs).includes(`hunter2 of ${place}.`))).toEqual([]);
  expect(JSON.stringify(inputs, (_, value: unknown) => (value instanceof Secret ? '' : value))).not.toContain(
    'hunter2',
  );
});

it('a section without secrets takes one question, even if it is the whole environment', () => {
  expect(search(WRITTEN, { ...WRITTEN, nodes: undefined }).asked).toEqual(['nodes']);
  expect(search(WRITTEN, undefined).asked).toEqual(['']);
});

it('a question that Pulumi can’t answer results in a warning', () => {
  const warn = jest.spyOn(pulumi.log, 'warn').mockResolvedValue();
  jest.mocked(childProcess.spawnSync).mockReturnValue({ status: 1, stderr: 'passphrase must be set\n' } as never);
  pulumi.runtime.resetOptions('shop', 'home', 1, '', '', true, 'acme');
  expect(misplacedSecrets({ engine: { version: '28' } }, {})).toEqual([]);
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/^swarm:environment\.engine: .*passphrase must be set$/)]]);
});
