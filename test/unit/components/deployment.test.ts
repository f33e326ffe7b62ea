/** Stacks and images of an environment, each made after what it depends on; and the example of docs/images.md. */
import * as fs from 'node:fs';
import * as path from 'node:path';
import * as pulumi from '@pulumi/pulumi';
import { parse } from 'yaml';
import { type DeploymentArgs, StackDeployer } from '../../../components/stacks';
import { Host } from '../../../components/hosts';
import { Stack } from '../../../components/resources';
import { readEnvironment } from '../../../config/read';
import { makeHome, PRIVATE_KEY, removeHome } from '../../support/environment-file';
import { existingMachine, managerAt, preflightOf } from '../../support/machines';
import { record, secret, UNKNOWN, type Recording, type RecordOptions } from '../../support/record';

const root = path.join(__dirname, '../../..');
const BOARD = 'c2-swarm-00';
const managers = [managerAt(BOARD, '192.168.1.100')];

let home: string;
beforeAll(() => {
  const boards = [0, 1, 2, 3, 4].map((board) => `192.168.1.10${board} ssh-ed25519 AAAA${board}\n`);
  home = makeHome({ key: `${PRIVATE_KEY}key`, known_hosts: boards.join('') });
});
afterAll(() => {
  removeHome(home);
});

type Declared = Pick<DeploymentArgs, 'stacks' | 'images' | 'registries'>;

/** The environment odroid, with what the guide puts in place of its stacks. */
function declaredByGuide(): Declared {
  const file = parse(fs.readFileSync(path.join(root, 'Pulumi.odroid.yaml'), 'utf8')) as {
    config: Record<'swarm:environment', object>;
  };
  const guide = fs.readFileSync(path.join(root, 'docs/images.md'), 'utf8');
  const example = parse(/## With a registry[^]*?```yaml\n([^]*?)```/.exec(guide)?.[1] ?? '') as object;
  const ssh = { privateKeyFile: path.join(home, 'key'), knownHostsFile: path.join(home, 'known_hosts') };
  const value = { ...file.config['swarm:environment'], ssh, ...example };
  return readEnvironment({ name: 'odroid', file: 'Pulumi.odroid.yaml', fileText: '', value });
}

const deployed: RecordOptions['outputs'] = ({ type, name }) => {
  if (type === 'swarm:index:Stack') return { services: {} };
  if (type !== 'docker:index/image:Image') return {};
  return { repoDigest: `any@sha256:${(name === 'httpd' ? 'a' : 'b').padEnd(64, '0')}` };
};

function run(
  options: RecordOptions,
  change: (declared: Declared) => Declared = (same) => same,
): Promise<Recording<StackDeployer>> {
  const make = (): StackDeployer => {
    const machine = existingMachine(BOARD, '192.168.1.100');
    const host = new Host(BOARD, { machine, preflight: preflightOf(machine), managers });
    const declared = change(declaredByGuide());
    const swarm = new Stack('swarm', { clusterId: 'c', name: 'swarm', compose: '', file: '', managers });
    return new StackDeployer(
      {
        ...declared,
        ...{
          managers,
          hosts: [host],
          nodes: { [BOARD]: 'its-id', other: 'id-2' },
          clusterId: 'the-swarm',
          endpoints: [{ address: '192.168.1.100' }],
        },
        buildersFolder: path.join(home, 'ssh'),
      },
      { dependsOn: [swarm] },
    );
  };
  return record(make, { outputs: deployed, ...options });
}

describe('a registry, images that are pushed to it, and a stack that runs them', () => {
  it('are created in this order', async () => {
    const recording = await run({});
    expect(recording.get('Stack registry').dependsOn).toEqual(['Claim port 5000/tcp', 'Stack swarm']);
    for (const image of ['httpd', 'visualizer']) {
      expect(recording.get(`index/image:Image ${image}`).dependsOn).toEqual(
        expect.arrayContaining([`Engine ${BOARD}`, 'Stack registry']),
      );
    }
    const { valuesFrom, inputs } = recording.get('Stack home');
    expect(valuesFrom.variables).toEqual(['index/image:Image httpd', 'index/image:Image visualizer']);
    expect(inputs.variables).toEqual({
      HTTPD_IMAGE: expect.stringMatching(/^127\.0\.0\.1:5000\/swarm\/httpd:[0-9a-f]{16}@sha256:a0{63}$/) as string,
      VISUALIZER_IMAGE: expect.stringMatching(/^127\.0\.0\.1:5000\/swarm\/visualizer:.{16}@sha256:b0{63}$/) as string,
    });
  });

  it('claim a stack’s ports only after everything else that the stack waits for', async () => {
    const lookups = jest.fn((_token: string, _list: Record<string, unknown>) => ({}));
    const recording = await run({ lookups });
    const { inputs, dependsOn } = recording.get('Claim port 8080/tcp');
    const lists = lookups.mock.calls.map(([, list]) => list);
    expect(lists).toMatchObject([{ dependencies: { home: ['registry'], registry: [] } }]);
    expect(lists[0]).toHaveProperty('outlines.registry.registry.mounts.0.volume', 'registry_data');
    expect(inputs).toEqual({ name: 'port 8080/tcp', stack: 'home', lists: [lists[0]?.id] });
    expect(dependsOn).toEqual([
      ...['Claim port 5000/tcp', 'Stack registry', 'Stack swarm'],
      ...['index/image:Image httpd', 'index/image:Image visualizer'],
    ]);
    expect(recording.get('Stack home').valuesFrom.claims).toContain('Claim port 8080/tcp');
  });

  it('have one builder for each machine', async () => {
    const { ids } = await run({});
    expect(ids.filter((id) => id.startsWith('providers:docker'))).toEqual([`providers:docker ${BOARD}`]);
  });

  it('are pushed with the login of their registry, and with no other', async () => {
    const loginOf = (name: string) => ({ username: name, password: pulumi.secret(`password of ${name}`) });
    const registries = { '127.0.0.1:5000': loginOf('me'), 'docker.io': loginOf('somebody') };
    const recording = await run({}, (declared) => ({ ...declared, registries }));
    expect(recording.get('index/image:Image httpd').inputs.registry).toEqual({
      server: '127.0.0.1:5000',
      username: 'me',
      password: secret('password of me'),
    });
  });

  it('are all shown in a preview, though the pushed images are not known yet', async () => {
    const preview = await run({ preview: true });
    expect(preview.ids).toEqual((await run({})).ids);
    expect(preview.get('Stack home').inputs.variables).toEqual({ HTTPD_IMAGE: UNKNOWN, VISUALIZER_IMAGE: UNKNOWN });
  });
});

describe('a service that runs an image by its name', () => {
  const byService = ({ stacks, ...rest }: Declared): Declared => ({
    ...rest,
    stacks: stacks.map((stack) =>
      stack.name === 'home'
        ? { ...stack, images: {}, serviceImages: { httpd: 'httpd' }, overrides: { httpd: { replicas: 5 }, other: {} } }
        : stack,
    ),
  });

  it('runs the pushed image, and keeps its other overrides', async () => {
    const { inputs, valuesFrom } = (await run({}, byService)).get('Stack home');
    expect(valuesFrom.overrides).toEqual(['index/image:Image httpd']);
    expect(inputs.overrides).toEqual({
      httpd: {
        replicas: 5,
        image: expect.stringMatching(/^127\.0\.0\.1:5000\/swarm\/httpd:[0-9a-f]{16}@sha256:a0{63}$/) as string,
      },
      other: {},
    });
  });

  it('has no image in a preview before it is pushed', async () => {
    const { inputs } = (await run({ preview: true }, byService)).get('Stack home');
    expect(inputs.overrides).toEqual({ httpd: { replicas: 5, image: UNKNOWN }, other: {} });
  });
});

describe('the rebalance triggers of a stack', () => {
  const reasonsWhere = async (rebalance: string | undefined, options: RecordOptions = {}): Promise<unknown> => {
    const change = ({ stacks, ...rest }: Declared): Declared => ({
      ...rest,
      stacks: stacks.map((stack) => ({ ...stack, rebalance })),
    });
    return (await run(options, change)).get('Stack home').inputs.rebalance;
  };

  it('are the given text, or the active nodes for whenNodesJoin, and otherwise absent', async () => {
    expect(await reasonsWhere(undefined)).toBeUndefined();
    expect(await reasonsWhere('2026-11-21')).toEqual({ asked: '2026-11-21' });
    expect(await reasonsWhere('whenNodesJoin')).toEqual({ [BOARD]: 'its-id', other: 'id-2' });
  });
});

describe('a stack that depends on others', () => {
  it('waits for them, whatever the order they are declared in', async () => {
    const change = ({ stacks, images }: Declared): Declared => ({
      images,
      stacks: stacks
        .map((stack) => (stack.name === 'home' ? { ...stack, images: {}, dependsOn: ['registry'] } : stack))
        .reverse(),
    });
    for (const order of [
      (one: Declared) => one,
      ({ stacks, images }: Declared) => ({ images, stacks: [...stacks].reverse() }),
    ]) {
      const recording = await run({}, (declared) => order(change(declared)));
      expect(recording.get('Stack home').dependsOn).toEqual(expect.arrayContaining(['Stack registry', 'Stack swarm']));
    }
  });
});
