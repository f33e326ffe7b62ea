import { collapseBelow, diffStacks } from '../../../../core/compose/diff';
import { modelOf, serviceWith } from './fixtures/read';

const changes = (old: string, next: string) => diffStacks(modelOf(old), modelOf(next));

describe('the difference of two stacks', () => {
  it('is empty where nothing but the order changed', () => {
    expect(changes('services: {a: {image: x}, b: {image: y}}', 'services: {b: {image: y}, a: {image: x}}')).toEqual([]);
  });

  it('names the most specific place that changed, with both values', () => {
    expect(changes(serviceWith('deploy: {replicas: 3}'), serviceWith('deploy: {replicas: 5}'))).toEqual([
      { keys: ['services', 'web', 'deploy', 'replicas'], kind: 'update', effect: 'inPlace', old: 3, new: 5 },
    ]);
  });

  it('shows an added or removed service as one change', () => {
    const two = `${serviceWith()}  db: {image: db}\n`;
    const keys = ['services', 'db'];
    expect(changes(serviceWith(), two)).toMatchObject([{ keys, kind: 'add', effect: 'inPlace' }]);
    expect(changes(two, serviceWith())).toMatchObject([{ keys, kind: 'delete', effect: 'inPlace' }]);
  });

  it.each([
    ['deploy: {labels: {a: b}}', 'inPlace'],
    ['deploy: {update_config: {delay: 10s}}', 'inPlace'],
    ['deploy: {placement: {constraints: [node.role == worker]}}', 'moves'],
    ['deploy: {placement: {preferences: [{spread: node.labels.zone}]}}', 'moves'],
    ['deploy: {mode: global}', 'replacesService'],
    ['labels: {a: b}', 'restartsTasks'],
    ['command: sleep 1', 'restartsTasks'],
    ['ports: ["80:80"]', 'restartsTasks'],
    ['deploy: {resources: {limits: {memory: 50M}}}', 'restartsTasks'],
    ['deploy: {restart_policy: {condition: any}}', 'restartsTasks'],
    ['healthcheck: {test: "true"}', 'restartsTasks'],
  ])('says what %s does to a running service: %s', (line, effect) => {
    expect(changes(serviceWith(), serviceWith(line)).map((change) => change.effect)).toContain(effect);
  });

  it('says that a change of an existing network replaces it', () => {
    const networks = (settings: string) => `${serviceWith('networks: [n]')}networks: {n: ${settings}}\n`;
    expect(changes(networks('{}'), networks('{attachable: true}'))).toEqual([
      { keys: ['networks', 'n', 'attachable'], kind: 'update', effect: 'replacesNetwork', old: false, new: true },
    ]);
  });

  it('merges the changes below a hidden place into one, with their strongest effect', () => {
    const [old, next] = ['labels: {a: b}', 'labels: {c: d}'].map((line) => modelOf(serviceWith(line, 'init: true')));
    const found = old && next ? collapseBelow(diffStacks(old, next), [['services', 'web', 'labels']]) : [];
    expect(found).toEqual([{ keys: ['services', 'web', 'labels'], kind: 'update', effect: 'restartsTasks' }]);
    const scaled = changes(serviceWith('deploy: {replicas: 3}'), serviceWith('init: true'));
    expect(collapseBelow(scaled, [[]])).toEqual([{ keys: [], kind: 'update', effect: 'restartsTasks' }]);
    expect(collapseBelow(scaled, [])).toEqual(scaled);
  });
});
