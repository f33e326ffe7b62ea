/** An environment that a program describes itself, in place of a file. */
import * as pulumi from '@pulumi/pulumi';
import { ComposeStack, Environment, type EnvironmentArgs } from '../../../environment';
import { liveInHome, PRIVATE_KEY } from '../../support/environment-file';
import { deployed, run } from '../../support/pulumi/program';
import { record, secret, UNKNOWN } from '../../support/record';

liveInHome({ '.ssh/id_ed25519': PRIVATE_KEY });

const args: EnvironmentArgs = {
  machines: { kind: 'existing' },
  ssh: { privateKeyFile: '~/.ssh/id_ed25519' },
  nodes: [
    { name: 'n1', role: 'manager', address: '192.0.2.1' },
    { name: 'n2', role: 'worker', address: '192.0.2.2' },
  ],
};

/** A resource of another provider. Its outputs are unknown in a preview. */
class Server extends pulumi.CustomResource {
  declare readonly value: pulumi.Output<string>;

  constructor(name: string) {
    super('cloud:index:Server', name, { value: undefined });
  }
}

const problemsOf = (changes: object): string => {
  try {
    new Environment('home', { ...args, ...changes });
    return '';
  } catch (error) {
    return (error as Error).message;
  }
};

it('an environment without a name prefix has the resources of the same one in a file', async () => {
  const program = () => new Environment('home', args, { namePrefix: '' });
  const given = await record(program, { environment: 'home', outputs: deployed });
  const read = await run('home', args, { outputs: deployed });
  expect(given.registrations).toEqual(read.registrations);
});

it('a wrong argument is reported with the name of its environment', () => {
  expect(problemsOf({ nodes: [{ name: 'n1', role: 'boss' }] })).toMatch(
    /^environment home: nodes\[0\]\.role: must be manager or worker/,
  );
});

it('a further stack on `target` gets the swarm’s id and managers, and waits for its nodes', async () => {
  const compose = { services: { api: { image: 'api:1' } } };
  const recording = await record(
    () => {
      const home = new Environment('home', args);
      return new ComposeStack('api', { ...home.target, compose });
    },
    { outputs: deployed },
  );
  const { inputs, dependsOn } = recording.get('Stack api');
  expect(inputs).toMatchObject({ clusterId: 'the-swarm', managers: [{ name: 'n1' }] });
  expect(dependsOn).toEqual(expect.arrayContaining(['Node home-n1', 'Node home-n2']));
});

it.each<[string, object]>([
  [
    'existing',
    {
      ...args,
      hosts: { sshKeys: ['root'], firewall: { allow: [{ port: 8080 }] } },
      ssh: { ...args.ssh, jumpHost: { host: 'gate' } },
    },
  ],
  [
    'aws',
    {
      machines: {
        kind: 'aws',
        region: 'eu-west-1',
        sshFrom: ['11.0.0.7/32'],
        publish: [{ port: 80 }],
        loadBalancer: true,
        sharedFiles: true,
      },
      nodes: [{ name: 'n1', role: 'manager' }],
    },
  ],
  [
    'virtualbox',
    {
      machines: { kind: 'virtualbox', image: { file: 'debian.qcow2' } },
      nodes: [{ name: 'n1', role: 'manager', address: '192.168.56.11' }],
    },
  ],
])('two environments of %s machines with equal nodes and stacks share no resource name', async (_, settings) => {
  const stacks = { web: { compose: 'test/support/compose/web.yaml', variables: { REPLICAS: '1' } } };
  const both = ['home', 'work'];
  const program = () =>
    both.map((name) => new Environment(name, { ...settings, stacks } as unknown as EnvironmentArgs));
  const { registrations } = await record(program, { preview: true });
  expect(registrations.map(({ id }) => id).filter((id) => !/^\S+ (home|work)($|-)/.test(id))).toEqual([]);
  const named = registrations.filter(({ id }) => /^(Node|Stack) /.test(id)).map(({ inputs }) => inputs.name);
  expect(named.filter((name) => name !== 'n2').sort()).toEqual(['n1', 'n1', 'web', 'web']);
});

it('a balancer whose name AWS would refuse lets AWS choose one, and keeps the one that it has', async () => {
  const machines = {
    kind: 'aws',
    region: 'eu-west-1',
    sshFrom: ['11.0.0.7/32'],
    publish: [{ port: 80 }],
    loadBalancer: true,
  };
  const settings = { machines, nodes: [{ name: 'n1', role: 'manager' }] } as EnvironmentArgs;
  const { registrations } = await record(() => new Environment('my_shop', settings), { preview: true });
  const named = registrations.filter(({ id }) => /^lb.*:(LoadBalancer|TargetGroup) /.test(id));
  const expected = { inputs: { namePrefix: 'swarm-' }, ignoreChanges: ['namePrefix'] };
  expect(named).toMatchObject([expected, expected]);
});

describe('outputs of other resources', () => {
  const program = (): Environment => {
    const { value } = new Server('server');
    return new Environment('home', {
      machines: { kind: 'existing' },
      ssh: { user: 'admin', privateKey: value, sudoPassword: value, jumpHost: { host: value, hostKey: value } },
      nodes: [{ name: 'n1', role: 'manager', address: value, host: value }],
      registries: { 'docker.io': { username: value, password: Promise.resolve('token') } },
      backup: { repository: value, password: value, credentials: { KEY: value } },
      stacks: {
        shop: {
          compose: 'test/support/compose/inputs.yaml',
          variables: { ZONE: value, PORT: value },
          secrets: { token: value },
        },
      },
    });
  };

  it('are unknown inputs in a preview, which has every resource of the deployment', async () => {
    const preview = await record(program, { preview: true });
    const outputs: typeof deployed = (resource) => ({ ...deployed(resource), value: '8080' });
    expect(preview.ids).toEqual((await record(program, { outputs })).ids);
    expect(preview.get('Node home-n1').inputs).toMatchObject({ name: 'n1', address: UNKNOWN });
    expect(preview.get('Node home-n1').dependsOn).toContain('Server server');
  });

  it('never reach the provider’s configuration, without which Pulumi would preview nothing', async () => {
    expect((await record(program, { preview: true })).get('providers:swarm home-swarm').inputs).toEqual({});
  });

  it('are secret where they are keys, passwords or secrets', async () => {
    const recording = await record(program, { outputs: (resource) => ({ ...deployed(resource), value: '8080' }) });
    const connection = { host: '8080', privateKey: secret('8080'), sudoPassword: secret('8080') };
    expect(recording.get('Engine home-n1').inputs).toMatchObject({ connection });
    expect(recording.get('Backup home-n1').inputs).toMatchObject({ password: secret('8080') });
    expect(recording.get('Stack home-shop').inputs).toMatchObject({
      variables: { ZONE: '8080' },
      secrets: secret({ token: '8080' }),
    });
  });

  it('as the host of a machine make the first contact wait for its boot', async () => {
    const { inputs } = (await record(program, { preview: true })).get('HostKey home-n1');
    expect(inputs).toMatchObject({ connection: { dialErrorLimit: 40 } });
  });

  it.each([
    [
      { nodes: [{ name: Promise.resolve('n1'), role: 'manager' }] },
      'nodes[0].name: must be text, not an output or a promise',
    ],
    [{ nodes: [{ name: 'n1', role: 'manager', address: 5 }] }, 'nodes[0].address: must be text, not a number'],
    [{ ssh: { privateKey: 'id_ed25519' } }, 'ssh.privateKey: n1, n2: is not a private key'],
    [{ ssh: { ...args.ssh, privateKey: PRIVATE_KEY } }, 'ssh.privateKey: n1, n2: remove it, or privateKeyFile'],
    [
      { machines: { kind: 'uml' }, ssh: {}, nodes: [{ name: 'n1', role: 'manager', address: Promise.resolve('') }] },
      'nodes[0].address: must be text, as the machine is created with this address',
    ],
  ])('are refused for keys that have to be plain, as are invalid texts in their places: %#', (changes, problem) => {
    expect(problemsOf(changes)).toContain(problem);
  });
});

it('creating an environment changes nothing of the process or the SDK', async () => {
  const look = () => [
    Object.getOwnPropertyDescriptors(Error),
    pulumi.log.debug,
    process.exitCode,
    process.eventNames(),
    { ...process.env },
  ];
  await record(() => {
    const monitor = pulumi.runtime.getMonitor() as { registerResource: unknown };
    const before = [look(), monitor.registerResource];
    new Environment('home', args);
    expect([look(), monitor.registerResource]).toEqual(before);
  });
});
