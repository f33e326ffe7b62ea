/** Constraints and networks of stacks that the nodes of an environment can't meet. */
import { complaints, lab, stack, TWO_NODES, type Keys } from '../../../support/complaints';
import { makeHome, readYaml, removeHome } from '../../../support/environment-file';
import { record } from '../../../support/record';

const service = (name: string, deploy: string, more = ''): string =>
  `services:\n  ${name}:\n    image: web:1\n    deploy:\n      ${deploy}\n${more}`;
const subnet = (network: string, range: string, more = ''): string =>
  `services: { web: { image: 'web:1', networks: [${network}] } }\nnetworks:\n  ${network}:${more}\n    ipam:\n      config:\n` +
  `        - subnet: ${range}\n`;

let home: string;
beforeAll(async () => {
  home = makeHome({
    'label.yaml': service('web', 'placement: { constraints: [node.labels.disk == ssd] }'),
    'role.yaml': service('web', 'placement: { constraints: [node.role == worker] }'),
    'manager.yaml': service('web', 'placement: { constraints: [node.role == manager] }'),
    'host.yaml': service('web', 'placement: { constraints: [node.hostname == node7] }'),
    'both.yaml': service('web', 'placement: { constraints: [node.role == manager, node.hostname == node2] }'),
    'unknown.yaml': service('web', 'placement: { constraints: [node.platform.arch == arm64, node.labels.a != b] }'),
    'off.yaml': service('web', 'replicas: 0\n      placement: { constraints: [node.labels.disk == ssd] }'),
    'global.yaml': service('web', 'mode: global\n      placement: { constraints: [node.labels.disk == ssd] }'),
    'global-job.yaml': service('web', 'mode: global-job\n      placement: { constraints: [node.labels.disk == ssd] }'),
    'one.yaml': subnet('back', '10.9.0.0/24'),
    'two.yaml': subnet('front', '10.9.0.128/25'),
    'machines.yaml': subnet('front', '10.77.0.0/24'),
    'shared.yaml': subnet('front', '10.9.0.0/24', '\n    name: shared'),
    'macvlan.yaml': subnet('front', '10.77.0.0/24', '\n    driver: macvlan'),
    'unused.yaml': subnet('front', '10.77.0.0/24').replace('networks: [front]', ''),
  });
  await record(() => undefined);
});
afterAll(() => {
  removeHome(home);
});

const complain = (yaml: string): string[] => complaints(yaml, home);

const stacks = (...files: string[]): string =>
  lab({ stacks: `{ ${files.map((file, index) => `s${index}: { compose: HOME/${file} }`).join(', ')} }` });

describe('constraints', () => {
  const placed = (file: string, more: Keys = {}): string[] =>
    complain(stack(`compose: HOME/${file}`, { ...TWO_NODES, ...more }));

  it.each<[string, string, string]>([
    ['a label with another value', 'label.yaml', 'no node meets node.labels.disk == ssd (nodes have hdd)'],
    ['a name that no node has', 'host.yaml', 'no node meets node.hostname == node7 (nodes have node1, node2)'],
    ['several that no node meets together', 'both.yaml', 'no node meets all constraints together'],
  ])('that no node can meet are an error with its place: %s', (_, file, message) => {
    const [line, ...more] = placed(file);
    expect(line).toContain(`HOME/${file}:5: services.web.deploy.placement.constraints`);
    expect(line).toContain(`: ${message}`);
    expect(more).toEqual([]);
  });

  it('are checked for a role, too', () => {
    const alone = { nodes: '[{ name: node1, role: manager, address: 10.77.0.11 }]' };
    expect(placed('role.yaml')).toEqual([]);
    expect(placed('role.yaml', alone)).toEqual([
      'HOME/role.yaml:5: services.web.deploy.placement.constraints[0]: no node meets node.role == worker (nodes have manager); change the constraint, or a node',
    ]);
  });

  it('need a node that takes tasks', () => {
    expect(placed('manager.yaml')).toEqual([]);
    expect(placed('manager.yaml', { membership: '{ drainManagers: true }' })).toEqual([
      'HOME/manager.yaml:5: services.web.deploy.placement.constraints: only nodes that accept no tasks match ' +
        'node.role == manager: node1 (drain); give one `availability: active`',
    ]);
  });

  it('that only a drained node meets are a warning', () => {
    const nodes = TWO_NODES.nodes?.replace('role: worker,', 'role: worker, availability: drain,') ?? '';
    const warningsWith = (fields: string): string[] =>
      readYaml(stack(fields, { nodes }), home).warnings.map((line) => line.replace(home, 'HOME'));
    expect(warningsWith('compose: HOME/role.yaml')).toEqual([
      'HOME/role.yaml:5: services.web.deploy.placement.constraints: only nodes that accept no tasks match ' +
        'node.role == worker: node2 (drain); the service will not run until one of them is active again',
    ]);
    expect(warningsWith('compose: HOME/role.yaml, services: { web: { replicas: 0 } }')).toEqual([]);
  });

  it.each(['global.yaml', 'global-job.yaml'])('of a global service may match no node: %s', (file) => {
    expect(placed(file)).toEqual([]);
  });

  it.each<[string, string, Keys]>([
    ['labels that others may set by hand', 'label.yaml', { membership: '{ otherLabels: keep }' }],
    ['what is not known before a machine is there', 'unknown.yaml', {}],
    ['a service without replicas', 'off.yaml', {}],
  ])('are not checked where the nodes’ properties are unknown: %s', (_, file, more) => {
    expect(placed(file, more)).toEqual([]);
  });
});

describe('networks with a fixed subnet', () => {
  it.each<[string, string[], string]>([
    [
      'one that overlaps that of another stack',
      ['one.yaml', 'two.yaml'],
      'HOME/two.yaml:6: networks.front.ipam.config[0].subnet: 10.9.0.128/25 overlaps 10.9.0.0/24 of s0_back in stack s0; choose another subnet',
    ],
    [
      'one that holds a machine',
      ['machines.yaml'],
      'HOME/machines.yaml:6: networks.front.ipam.config[0].subnet: 10.77.0.0/24 contains 10.77.0.11, the address of node1; choose another subnet',
    ],
    [
      'one that two stacks make',
      ['shared.yaml', 'shared.yaml'],
      'HOME/shared.yaml:3: networks.front: stack s0 also creates the network shared; declare it `external: true` in one of them',
    ],
  ])('are refused: %s', (_, files, line) => {
    expect(complain(stacks(...files))).toEqual([line]);
  });

  it.each<[string, string[]]>([
    ['one that is of its machine alone', ['macvlan.yaml']],
    ['one that no service is on', ['unused.yaml']],
    ['one', ['one.yaml']],
  ])('are accepted: %s', (_, files) => {
    expect(complain(stacks(...files))).toEqual([]);
  });
});
