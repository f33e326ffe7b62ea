/** The schema that the provider serves, against what the program's own resource classes send and expect. */
import {
  CheckRequest,
  type CheckResponse,
  DeleteRequest,
  GetSchemaRequest,
  type GetSchemaResponse,
  ReadRequest,
  type ReadResponse,
} from '@pulumi/pulumi/proto/provider_pb';
import {
  Backup,
  Claim,
  Cluster,
  Engine,
  Host,
  HostKey,
  KeyPair,
  Node,
  PortFilter,
  Preflight,
  Scheduler,
  Stack,
  StaticAddress,
} from '../../../components/resources';
import { encode } from '../../../provider/protocol/encode';
import { decode } from '../../../provider/protocol/values';
import { managerAt } from '../../support/machines';
import { Plugin } from '../../support/plugin';
import { pulumi } from '../../support/pulumi/pulumi';
import { record } from '../../support/record';
import { stack } from '../../support/provider/swarm-inputs';

interface Property {
  secret?: boolean;
}
type Properties = Record<string, Property>;

interface Schema {
  name: string;
  resources: Record<string, { inputProperties: object; requiredInputs: string[]; properties: object }>;
}

describe('the schema of the provider swarm', () => {
  let plugin: Plugin;
  let schema: Schema;
  beforeAll(async () => {
    plugin = await Plugin.start('provider/pulumi-resource-swarm');
    const getSchema = plugin.client.getSchema.bind(plugin.client);
    const response = await plugin.call<GetSchemaResponse>(getSchema, new GetSchemaRequest());
    schema = JSON.parse(response.getSchema()) as Schema;
  });
  afterAll(() => plugin.stop());

  it('describes every resource', () => {
    expect(schema.name).toBe('swarm');
    const names = [
      'Backup',
      'Claim',
      'Cluster',
      'Engine',
      'Guest',
      'Host',
      'HostKey',
      'KeyPair',
      'Node',
      'NodeImage',
      'PortFilter',
      'Preflight',
      'PromotedImage',
      'Scheduler',
      'Script',
      'Stack',
      'StaticAddress',
    ];
    expect(Object.keys(schema.resources).sort()).toEqual(names.map((name) => `swarm:index:${name}`));
  });

  it('knows every input that the program’s classes send, and requires none that they don’t', async () => {
    const manager = managerAt('node1', '10.0.0.1');
    const { name, address, connection } = manager;
    const managers = [manager];
    const recording = await record(() => [
      new KeyPair('k', { comment: 'root' }),
      new HostKey('h', { name, connection: { host: '10.0.0.1' }, known: [] }),
      new StaticAddress('f', {
        ...{ name, address, connection, foundAt: '10.0.0.2', interface: 'eth0' },
        ...{ prefixLength: 24, gateway: '10.0.0.254', nameservers: [] },
      }),
      new Preflight('p', {
        machines: [{ ...manager, role: 'manager', comesTo: { prefixLength: 24, foundAt: '10.0.0.2' } }],
        ...{ dataPathPort: 4789, encryptedNetworks: false, architecture: 'arm64', setupOpensPorts: false },
        ...{ names: [], publishedPorts: [], dataRoot: '/srv/docker' },
      }),
      new Host('o', {
        ...{ name, connection, hostname: name, packages: [], kernelModules: [], sysctl: {}, registryAuthorities: {} },
        ...{ dockerDisk: { device: '/dev/sdb', filesystem: 'xfs', dataRoot: '/srv' }, entries: true, sshKeys: [] },
        ...{ nfs: { exports: [], mounts: [] }, firewall: { policy: 'none' }, members: [], limits: {} },
      }),
      new PortFilter('r', { name, connection, rules: { policy: 'closed', allow: [] }, ports: [], members: [] }),
      new Engine('e', { name, connection, managers, version: '26', packages: ['docker.io'], daemon: {}, limits: {} }),
      new Cluster('c', { name, managers }),
      new Node('n', { clusterId: 'id', name, address, role: 'manager', labels: {}, connection, managers }),
      new Stack('s', {
        ...{ clusterId: 'id', name: 'home', compose: '', file: 'compose.yaml', variables: {}, managers },
        ...{ layers: [], overrides: {}, claims: [], pull: 'now' },
      }),
      new Backup('b', {
        ...{ name, connection, environment: 'home', repository: '/mnt/backups', password: 'secret', credentials: {} },
        ...{ keep: { daily: 1 }, volumes: { data: {} }, folders: {}, schedule: 'hourly', hostKey: 'ssh-ed25519 A' },
      }),
      new Scheduler('t', { name, connection, stack: 'home', timeZones: ['Europe/Berlin'] }),
      new Claim('port 80/tcp', { name: 'port 80/tcp', stack: 'home', stacks: { home: [] } }),
    ]);
    const first = { KeyPair: 'k', HostKey: 'h', StaticAddress: 'f', Preflight: 'p', Host: 'o' };
    const last = {
      PortFilter: 'r',
      Engine: 'e',
      Cluster: 'c',
      Node: 'n',
      Stack: 's',
      Backup: 'b',
      Scheduler: 't',
      Claim: 'port 80/tcp',
    };
    for (const [type, id] of Object.entries({ ...first, ...last })) {
      const sent = Object.keys(recording.get(`${type} ${id}`).inputs);
      const described = schema.resources[`swarm:index:${type}`];
      expect({ type, unknown: sent.filter((key) => !(key in (described?.inputProperties ?? {}))) }).toEqual({
        type,
        unknown: [],
      });
      expect(sent).toEqual(expect.arrayContaining(described?.requiredInputs ?? ['no schema']));
    }
  });

  it('lets Pulumi generate SDKs for other languages', async () => {
    const printed = await pulumi(['package', 'get-schema', './provider/pulumi-resource-swarm']);
    const { types, resources } = JSON.parse(printed) as {
      types: Record<string, { enum?: { value: string }[]; properties?: Properties }>;
      resources: Record<string, { inputProperties: Properties; properties: Properties }>;
    };
    expect(types['swarm:index:NodeRole']?.enum?.map(({ value }) => value)).toEqual(['manager', 'worker']);
    const parts = Object.values(resources).flatMap(({ inputProperties, properties }) => [inputProperties, properties]);
    const all = [...Object.values(types).map(({ properties = {} }) => properties), ...parts].flatMap(
      Object.entries<Property>,
    );
    const secrets = all.filter(([name]) => /^(privateKey|unlockKey|secrets|envFiles)$|password$/i.test(name));
    expect(secrets.length).toBeGreaterThan(9);
    expect(secrets.filter(([, { secret }]) => secret !== true)).toEqual([]);
  });

  it('keeps keys secret that a program in any language gives as plain text', async () => {
    const connection = { host: 'a', hostKey: 'ssh-ed25519 AAAA', privateKey: 'the key' };
    const { inputs } = await plugin.check('swarm:index:Engine', { name: 'a', connection, managers: [] });
    expect([...inputs.secretPaths]).toEqual(['connection.privateKey']);
  });

  it('keeps values of services secret that come from such secrets', async () => {
    const compose = 'services: {web: {image: "web:1", env_file: web.env}}';
    const { inputs } = await plugin.check('swarm:index:Stack', {
      ...stack,
      compose,
      envFiles: { 'web.env': 'A=word' },
    });
    expect([...inputs.secretPaths].sort()).toEqual([
      'envFiles',
      'managers[0].connection.privateKey',
      'model.services.web.environment.A',
    ]);
  });

  it('keeps the login in the provider’s configuration secret', async () => {
    const request = new CheckRequest().setNews(encode({ login: { privateKey: 'the key' } }));
    const checked = await plugin.call<CheckResponse>(plugin.client.checkConfig.bind(plugin.client), request);
    expect([...decode(checked.getInputs()).secretPaths]).toEqual(['login.privateKey']);
  });

  it('has no types that only earlier versions had, and lets a state delete their resources', async () => {
    const urn = 'urn:pulumi:test::swarm::swarm:index:AdvertiseAddress::node1';
    const { client } = plugin;
    const found = await plugin.call<ReadResponse>(
      client.read.bind(client),
      new ReadRequest().setUrn(urn).setId('node1'),
    );
    expect(found.getId()).toBe('');
    await plugin.call(client.delete.bind(client), new DeleteRequest().setUrn(urn).setId('node1'));
  });
});
