/** When `up` needs no preview to know that it has nothing to ask. */
import { keepsEverything } from '../../../../command/deploy/keeps-everything';
import { PROGRAMS } from '../../../../command/project/pulumi/program';
import { type StoredResource } from '../../../../core/state/exported';
import { Clone } from '../../../support/command/clone';

function stored(parent: string, kind: string, name: string, outputs: object = {}): StoredResource {
  const type = `swarm:index:${kind}`;
  const urn = `urn:pulumi:home::swarm::swarm:index:Environment$${parent}$${type}::${name}`;
  return { urn, type, outputs: { name, clusterId: 'one', ...outputs } };
}

const node = (name: string, outputs: object) => stored('swarm:swarm:Swarm', 'Node', name, outputs);
const stack = (name: string) => stored('swarm:stacks:ComposeStack', 'Stack', name);
const cluster = (subnetSize: number) => stored('swarm:swarm:Swarm', 'Cluster', 'home', { subnetSize });

const STATE = [
  stored('', 'Preflight', 'home', { found: { n2: { address: '10.0.0.2' } } }),
  cluster(24),
  node('n1', { address: '10.0.0.1' }),
  node('n2', { address: '10.0.0.2' }),
  stack('shop'),
  stack('https'),
];

const [N1, N2] = [
  { name: 'n1', address: '10.0.0.1' },
  { name: 'n2', host: 'two' },
];
const FILE = {
  machines: { kind: 'existing' },
  nodes: [N1, N2],
  stacks: { shop: {} },
  https: { sites: { 'a.org': 'shop_web:80' } },
};

it('is sure if the file has all nodes and stacks of the state, or more', () => {
  expect(keepsEverything(FILE, STATE)).toBe(true);
  expect(keepsEverything({ ...FILE, nodes: [N2, { name: 'n3' }, N1], stacks: { shop: {}, blog: {} } }, STATE)).toBe(
    true,
  );
});

it.each<[string, object]>([
  ['a stack is renamed', { stacks: { store: {} } }],
  ['the last site goes', { https: { sites: {} } }],
  ['a node goes', { nodes: [N1] }],
  ['a node gets another address', { nodes: [N1, { ...N2, address: '10.0.0.3' }] }],
  ['an address is encrypted', { nodes: [{ ...N1, address: { secure: 'v1:x' } }, N2] }],
  ['the swarm may be replaced', { cluster: { protect: false } }],
  ['the machines are on AWS', { machines: { kind: 'aws' } }],
  ['containers take the place of the machines', { machines: { kind: 'containers' } }],
  ['the file is invalid', { nodes: 'n1' }],
])('is not sure if %s', (_, change) => {
  expect(keepsEverything({ ...FILE, ...change }, STATE)).toBe(false);
});

it.each<[string, StoredResource[]]>([
  ['nothing', []],
  ['a stack that another checkout has added', [...STATE, stack('blog')]],
  ['a stack of another program', [...STATE, stored('my:index:Shop', 'Stack', 'shop')]],
  ['a node that is still to be deleted', [...STATE, { ...node('n1', { address: '10.0.0.1' }), delete: true }]],
  ['a node of an earlier swarm', [...STATE, node('n1', { address: '10.0.0.1', clusterId: 'earlier' })]],
  ['a swarm that has to be formed again', [cluster(0), ...STATE]],
  ['a created machine', [...STATE, { urn: 'urn', type: 'aws:ec2/instance:Instance' }]],
])('is not sure if the state has %s', (_, resources) => {
  expect(keepsEverything(FILE, resources)).toBe(false);
});

describe.each([
  ['uml', 'Uml', { triggers: ['dev', '10.0.0.1'] }],
  ['containers', 'Container', {}],
])('with machines of the kind %s', (kind, component, inputs) => {
  const type = 'command:local:Command';
  const urn = `urn:pulumi:home::swarm::swarm:index:Environment$swarm:machines:${component}$${type}::n1`;
  const machine = { urn, type, inputs };
  const state = [cluster(24), { ...node('n1', { address: '10.0.0.1' }), inputs: { isMade: true } }, machine];
  const file = { machines: { kind, lab: 'dev' }, nodes: [N1] };

  it('is sure while the file has the machine', () => {
    expect(keepsEverything(file, state)).toBe(true);
  });

  it('is not sure if the machine goes, also before it has become a node', () => {
    expect(keepsEverything({ ...file, nodes: [N2] }, [cluster(24), machine])).toBe(false);
    expect(keepsEverything({ ...file, machines: { kind: 'existing' } }, state)).toBe(false);
    expect(keepsEverything({ ...file, machines: { kind: 'uml', lab: 'other' } }, state)).toBe(false);
  });
});

it('`up` saves the preview only with the program of `init`, and without options for Pulumi', () => {
  const clone = new Clone();
  const previews = (words = '', variables = {}): boolean => {
    clone.command(`up home ${words}`, variables);
    return clone.takeCalls().some((call) => call.startsWith('preview '));
  };
  try {
    clone.write('Pulumi.home.yaml', JSON.stringify({ config: { 'swarm:environment': FILE } }));
    clone.deploy('home');
    clone.write('Pulumi.yaml', 'name: swarm\nmain: index.js\n');
    clone.write('index.js', PROGRAMS.commonJs);
    clone.write('state.json', JSON.stringify({ deployment: { resources: STATE } }));
    clone.pulumi(`case "$*" in preview*) echo {}; exit ;; 'stack export --stack'*) cat state.json; exit ;; esac`);
    const found = [previews(), previews('--refresh'), previews('', { PULUMI_OPTION_REFRESH: 'true' })];
    clone.write('index.js', `${PROGRAMS.commonJs}require('./more');\n`);
    expect([...found, previews()]).toEqual([false, true, true, true]);
  } finally {
    clone.remove();
  }
});
