/** What a user's unit test gets from `SwarmMocks`. */
import * as pulumi from '@pulumi/pulumi';
import { SwarmMocks } from '../../../environment/testing/exports';
import { ComposeStack, Environment, type EnvironmentArgs } from '../../../environment';
import { liveInHome, PRIVATE_KEY } from '../../support/environment-file';

liveInHome({ 'real-key': `${PRIVATE_KEY}mine`, 'no-key': 'some text' });

const home = (more: Partial<EnvironmentArgs> = {}): Environment =>
  new Environment('home', {
    machines: { kind: 'existing' },
    nodes: [{ name: 'n1', role: 'manager', address: '10.9.0.1' }],
    ...more,
  });

async function mocked(program: () => unknown, preview = false): Promise<SwarmMocks> {
  const mocks = new SwarmMocks();
  await mocks.run(program, { preview });
  return mocks;
}

describe('a key file', () => {
  it.each([
    {},
    { privateKeyFile: '~/missing' },
    { privateKeyFile: '~/no-key' },
    { privateKeyFile: '~/missing', client: 'openssh' as const },
  ])('is not needed with the login %j', async (ssh) => {
    const mocks = await mocked(() => home({ ssh }));
    expect(mocks.nodes()).toMatchObject([{ name: 'n1' }]);
    expect(mocks.warnings()).toEqual([]);
  });

  it('stays out of the recorded resources', async () => {
    const mocks = await mocked(() => home({ ssh: { privateKeyFile: '~/real-key' } }));
    expect(JSON.stringify(mocks.resources)).not.toContain('PRIVATE KEY');
  });

  it('is needed by a run with an engine, even if its configuration is that of the mocks', async () => {
    const getEngine = jest.spyOn(pulumi.runtime, 'getEngine').mockReturnValue({} as never);
    await expect(mocked(home)).rejects.toThrow('private key file ~/.ssh/id_ed25519: no such file');
    getEngine.mockRestore();
  });
});

describe.each([false, true])('with preview: %s, the mocks show', (preview) => {
  const compose = {
    services: {
      web: { image: 'web:1', configs: ['note'], volumes: ['cache:/cache'], ports: ['127.0.0.1:8080:80'] },
      api: { image: 'api:1', ports: ['8053:53/udp'], volumes: ['shared:/shared', 'seed:/seed:ro'] },
      db: { image: 'postgres:17', ports: ['5432:5432'], volumes: ['data:/var/lib/postgresql/data'] },
      agent: { image: 'agent:1', volumes: ['state:/state'], deploy: { mode: 'global' as const } },
    },
    configs: { note: { content: 'hello' } },
    volumes: { data: {}, cache: {}, seed: {}, state: {}, shared: { driver_opts: { type: 'nfs', device: ':/files' } } },
  };
  const notes = {
    services: { app: { image: 'notes:1', attach: false, ports: ['53:53/udp'], volumes: ['notes:/notes'] } },
    volumes: { notes: {} },
  };
  let mocks: SwarmMocks;

  beforeAll(async () => {
    jest.spyOn(pulumi.log, 'warn').mockResolvedValue();
    mocks = await mocked(() => {
      const { target } = home({
        hosts: {
          firewall: {
            allow: [
              { port: 5432, from: ['10.0.0.0/8'] },
              { port: 8053, protocol: 'udp', from: ['0.0.0.0/0'] },
            ],
          },
        },
        volumes: { shop_cache: 'disposable', shop_typo: 'disposable' },
        stacks: { shop: { compose } },
        https: {
          issuer: 'internal',
          sites: {
            'shop.test': { service: 'shop_web:80', paths: { '/api': 'shop_api:3000' }, redirects: ['www.shop.test'] },
            'admin.test': { service: 'shop_api:3001', users: { ada: 'a long password' } },
          },
        },
      });
      new ComposeStack('notes', { ...target, compose: notes });
    }, preview);
  });

  it('the sites, with their paths, logins and redirects', () => {
    const open = { issuer: 'internal', hasLogin: false };
    expect(mocks.sites()).toEqual([
      { name: 'admin.test', paths: { '/': 'shop_api:3001' }, issuer: 'internal', hasLogin: true },
      { name: 'shop.test', paths: { '/': 'shop_web:80', '/api': 'shop_api:3000' }, ...open },
      { name: 'www.shop.test', paths: { '/': 'redirects to shop.test' }, ...open },
    ]);
  });

  it('the ports that other machines reach, and none on 127.0.0.1', () => {
    expect(mocks.openPorts()).toEqual([
      { service: 'notes_app', published: 53, protocol: 'udp', from: 'anybody' },
      { service: 'https_tls-proxy', published: 80, protocol: 'tcp', from: 'anybody' },
      { service: 'https_tls-proxy', published: 443, protocol: 'tcp', from: 'anybody' },
      { service: 'shop_db', published: 5432, protocol: 'tcp', from: ['10.0.0.0/8'] },
      { service: 'shop_api', published: 8053, protocol: 'udp', from: 'anybody' },
    ]);
  });

  it('the pins, of which a disposable, shared or unwritten volume and a global service have none', () => {
    expect(mocks.pins()).toEqual([
      { service: 'notes_app', volumes: ['notes_notes'] },
      { service: 'shop_db', volumes: ['shop_data'] },
    ]);
  });

  it('the warnings about settings and compose files', () => {
    expect(mocks.warnings()).toEqual([
      expect.stringContaining('volumes.shop_typo: no stack has this volume'),
      expect.stringContaining('services.app.attach'),
    ]);
  });
});

it('a second run has none of the first one’s warnings', async () => {
  jest.spyOn(pulumi.log, 'warn').mockResolvedValue();
  const mocks = await mocked(() => home({ volumes: { shop_typo: 'disposable' } }));
  expect(mocks.warnings()).toHaveLength(1);
  await mocks.run(home);
  expect(mocks.warnings()).toEqual([]);
});

it('an invalid compose file fails a test, rather than count as one without warnings', async () => {
  const compose = { services: { web: { image: 'web:1', ports: ['http'] } } };
  const mocks = await mocked(() => new ComposeStack('notes', { ...home().target, compose }));
  expect(() => mocks.warnings()).toThrow('stack notes: services.web.ports');
});

it.each(['sites', 'openPorts', 'pins', 'warnings'] as const)('%s() fails before a run', (member) => {
  expect(() => new SwarmMocks()[member]()).toThrow('await run() first');
});
