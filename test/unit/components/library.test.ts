/** What only programs can do: compose objects, outputs as arguments, separate stacks, and tests with the shipped mocks. */
import * as pulumi from '@pulumi/pulumi';
import { SwarmMocks } from '../../../environment/testing/exports';
import { readEnvironment } from '../../../config/read';
import { DECLARE_INTENT } from '../../../core/swarm/takeover/intent';
import { type ComposeSpecificationArgs, ComposeStack, Environment, type EnvironmentArgs } from '../../../environment';
import { PRIVATE_KEY } from '../../support/environment-file';
import { record, secret, UNKNOWN, valueOf } from '../../support/record';

const args: EnvironmentArgs = {
  machines: { kind: 'existing' },
  ssh: { privateKey: PRIVATE_KEY },
  nodes: [{ name: 'n1', role: 'manager', address: '10.9.0.1' }],
};
const https = { issuer: 'internal', sites: { 'shop.test': 'shop_web:80' } } as const;
const compose = { services: { web: { image: 'web:1', ports: ['8080:80'] } } };
const APP = 'examples/aws-typescript/app';
const later = Promise.resolve('later');

class Thing extends pulumi.CustomResource {}

/** Returns an output that a preview doesn't know, and that is `<name>-id` otherwise. */
const idOf = (name: string): pulumi.Output<string> => new Thing('cloud:index:Thing', name).id;
const home = (more: Partial<EnvironmentArgs> = {}): Environment => new Environment('home', { ...args, ...more });
const read = (more: object, isArguments = true) =>
  readEnvironment({ name: 'home', file: 'home', value: { ...args, ...more }, isArguments });

describe('a compose object under `stacks`', () => {
  const program = (): Environment => {
    const id = idOf('db');
    const object: ComposeSpecificationArgs = {
      services: {
        web: { build: APP, ports: ['8080:80'], environment: { DB: id, KEY: pulumi.secret('a$b'), MODE: '${MODE}' } },
        report: { image: id, configs: ['note'], deploy: { mode: 'replicated-job' } },
        db: { image: 'db:1', volumes: ['data:/data'], deploy: { replicas: id.apply(() => 1) } },
      },
      configs: { note: { content: id } },
      volumes: { data: {} },
    };
    const services = { report: { schedule: '@daily' }, db: { image: id } };
    return home({
      stacks: { shop: { compose: object, services, variables: { MODE: 'calm', WORD: pulumi.secret('word') } } },
      https,
      backup: { repository: 'rest:https://backups.test/', password: 'password', volumes: { shop_data: {} } },
    });
  };

  it('has its build, site, schedule and backup in a preview, and only hides what is marked', async () => {
    const preview = await record(program, { preview: true });
    expect(preview.ids).toEqual((await record(program)).ids);
    expect(preview.ids).toEqual(
      expect.arrayContaining([
        'NodeImage home-n1/shop.web',
        'Stack home-https',
        'Scheduler home-n1/shop',
        'Backup home-n1',
      ]),
    );
    expect(preview.get('Stack home-shop').inputs).toMatchObject({
      compose: { services: { web: { environment: { DB: UNKNOWN, KEY: secret('a$$b') } } } },
      overrides: { db: { image: UNKNOWN } },
      variables: { MODE: 'calm', WORD: secret('word') },
    });
  });

  it('is parsed by the mocks, with its outputs, variables and overrides', async () => {
    const mocks = new SwarmMocks();
    await mocks.run(program);
    expect(mocks.services('shop')).toMatchObject({
      web: { environment: { DB: 'db-id', KEY: 'a$b', MODE: 'calm' }, ports: [{ published: 8080 }] },
      report: { schedule: '@daily' },
      db: { image: 'db-id', ports: [] },
    });
    expect(() => mocks.services('shp')).toThrow('no stack named shp; name one of home-https, home-shop');
  });

  it.each([
    [
      { services: { web: { image: 'web', port: [] } } },
      /^stacks.shop.compose: services.web.port: unknown key; did you mean ports/,
    ],
    [{ services: { web: { build: { context: APP, args: { A: later } } } } }, /web.build: contains .* an output/],
    [{ services: { web: { build: later } } }, /web.build: contains .* an output/],
    [{ services: { web: { image: 'web', networks: [later] } } }, /or their networks depend on outputs/],
    [{ services: later }, /or their networks depend on outputs/],
    [Promise.resolve(compose), /stacks.shop.compose: can’t be an output as a whole/],
  ])('is refused with its place: %#', (wrong, problem) => {
    expect(() => read({ stacks: { shop: { compose: wrong } }, https })).toThrow(problem);
  });

  it.each([
    'image',
    'ports',
    'volumes',
    'environment',
    'env_file',
    'deploy',
    'command',
    'secrets',
    'depends_on',
    'healthcheck',
  ])('gets no warning for an output as %s', (key) => {
    const services = { web: { image: 'registry.test/web', [key]: later } };
    const registries = { 'registry.test': { username: 'me', password: 'mine' } };
    expect(read({ stacks: { shop: { compose: { services } } }, registries, https }).warnings).toEqual([]);
  });

  it('is refused in an environment file', () => {
    expect(() => read({ stacks: { shop: { compose } } }, false)).toThrow('stacks.shop.compose: must be the path');
  });
});

it('an environment has its outputs as properties, with the addresses of sites, and registers them', async () => {
  const prototype = pulumi.ComponentResource.prototype as unknown as { registerOutputs(outputs: object): void };
  const register = jest.spyOn(prototype, 'registerOutputs');
  const { result } = await record(() => home({ stacks: { shop: { compose } }, https }));
  const { nodes, managers, endpoints, dockerHost, dockerHosts, access } = result;
  const values = await valueOf({ nodes, managers, endpoints, dockerHost, dockerHosts, access });
  expect(values).toMatchObject({
    endpoints: { shop: { web: ['http://10.9.0.1:8080/', 'https://shop.test/'] } },
    access: { https: { addresses: ['10.9.0.1'] } },
  });
  expect(await valueOf(register.mock.calls[register.mock.contexts.indexOf(result)]?.[0])).toEqual(values);
});

describe('a label of a node that is an output', () => {
  const nodesWith = (labels: EnvironmentArgs['nodes'][number]['labels']): EnvironmentArgs['nodes'] => [
    { name: 'n1', role: 'manager', address: '10.9.0.1', labels },
  ];
  const placedBy = (...constraints: string[]): EnvironmentArgs['stacks'] => ({
    shop: { compose: { services: { web: { image: 'web:1', deploy: { placement: { constraints } } } } } },
  });
  const program = (): Environment =>
    home({ nodes: nodesWith({ zone: idOf('zone'), disk: 'ssd' }), stacks: placedBy('node.labels.zone == a') });

  it('reaches the node, and may meet any constraint in a preview', async () => {
    const [preview, made] = [await record(program, { preview: true }), await record(program)];
    expect(preview.get('Node home-n1').inputs.labels).toEqual({ zone: UNKNOWN, disk: 'ssd' });
    expect(made.get('Node home-n1').inputs.labels).toEqual({ zone: 'zone-id', disk: 'ssd' });
  });

  it('leaves the comparison with an existing node to the Node resource', async () => {
    const intents: unknown[] = [];
    await record(program, {
      lookups: (token, { intent }) => {
        if (token === DECLARE_INTENT) intents.push(JSON.parse(pulumi.runtime.unwrapRpcSecret(intent) as string));
        return {};
      },
    });
    expect(intents).toEqual([expect.objectContaining({ nodes: [{ name: 'n1', role: 'manager' }] })]);
  });

  it.each([
    [{ 'a b': later }, 'node.role == manager', '"a b" is not a valid label key'],
    [{ zone: later, disk: 'ssd' }, 'node.labels.disk == hdd', 'no node meets node.labels.disk == hdd'],
    [{ zone: later }, 'node.labels.zoen == a', 'no node has this label'],
  ])('still has its key and the other labels checked: %#', (labels, constraint, problem) => {
    expect(() => read({ nodes: nodesWith(labels), stacks: placedBy(constraint) })).toThrow(problem);
  });
});

describe('machines on AWS', () => {
  const machines = { kind: 'aws' as const, region: 'eu-west-1', sshFrom: ['11.0.0.7/32'] };
  const onAws = (more: object) => ({
    machines: { ...machines, ...more },
    ssh: {},
    nodes: [1, 2, 3].map((number) => ({ name: `n${number}`, role: 'manager' as const })),
  });

  it('preview completely while their ids are unknown', async () => {
    const program = (): Environment =>
      home(
        onAws({
          vpc: { id: idOf('vpc'), subnets: { a: idOf('subnet') } },
          securityGroups: { database: idOf('group') },
          imageId: idOf('image'),
          instanceTypes: { manager: idOf('type') },
          publish: [{ port: 80 }],
          loadBalancer: true,
          sharedFiles: true,
        }),
      );
    const made = await record(program);
    expect((await record(program, { preview: true })).ids).toEqual(made.ids);
    expect(made.get('ec2/instance:Instance home-n1').inputs).toMatchObject({
      ami: 'image-id',
      subnetId: 'subnet-id',
      instanceType: 'type-id',
    });
    expect(made.registrations.find(({ id }) => id.endsWith(' home-n1/database'))?.inputs).toEqual({
      securityGroupId: 'group-id',
      networkInterfaceId: 'home-n1-interface',
    });
  });

  it('have their zones under the mocks', async () => {
    const mocks = new SwarmMocks();
    await mocks.run(() => home(onAws({})));
    expect(mocks.nodes().map(({ zone }) => zone)).toEqual(['eu-west-1a', 'eu-west-1b', 'eu-west-1c']);
  });

  it.each([
    [{ securityGroups: { database: 'sg-1' } }, 'machines.securityGroups: only works with an existing VPC'],
    [{ imageId: 'ami-1', imageParameter: '/image' }, 'machines.imageId: remove it, or imageParameter'],
    [{ imageId: 'debian' }, 'machines.imageId: must be the id of an image'],
  ])('refuse %j', (more, problem) => {
    expect(() => read(onAws(more))).toThrow(problem);
  });
});

describe('a separate stack', () => {
  it('knows the stacks of its swarm up to its own round, as do those of the environment', async () => {
    const sent: { id: string; outlines: object }[] = [];
    const mocks = new SwarmMocks({
      call: ({ token, inputs }) => {
        if (token === 'swarm:index:listStacks') sent.push(inputs as (typeof sent)[number]);
        return undefined;
      },
    });
    const stacksIn = (ids: unknown): string[] => {
      const lists = sent.filter(({ id }) => (ids as string[]).includes(id));
      return [...new Set(lists.flatMap(({ outlines }) => Object.keys(outlines)))].sort();
    };
    await mocks.run(async () => {
      const { clusterId, managers, endpoints } = home({ stacks: { shop: { compose } } }).target;
      new ComposeStack('memo', { clusterId, managers, endpoints, compose, name: 'notes' });
      await later;
      new ComposeStack('late', { clusterId, managers, endpoints, compose });
    });
    const known = mocks.resources
      .filter(({ type }) => type === 'swarm:index:Stack')
      .map(({ name, inputs }) => [name, inputs.round, stacksIn(inputs.lists)]);
    // The environment's provider gets its own list and round 0, and the default provider both rounds.
    expect(sent).toHaveLength(4);
    expect(known.sort()).toEqual([
      ['home-shop', undefined, ['notes', 'shop']],
      ['late', 1, ['late', 'notes', 'shop']],
      ['memo', 0, ['notes', 'shop']],
    ]);
  });

  it('can’t have the name of another stack', async () => {
    await record(() => {
      const { target } = home({ stacks: { shop: { compose } } });
      expect(() => new ComposeStack('shop', { ...target, compose })).toThrow(
        'the swarm has another stack of this name',
      );
    });
  });

  it('is told where to go for a site', () => {
    expect(() => read({ https })).toThrow('a site and its stack have to be in the same environment or Application');
  });
});
