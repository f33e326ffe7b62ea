/** What the services of a compose file have in place of what the file says. */
import type { Overrides } from '../../../../../core/compose/merge/overrides';
import type { ServiceModel } from '../../../../../core/compose/model';
import { type ComposeText, type ParsedCompose, parseCompose } from '../../../../../core/compose/parse';
import { formatProblem } from '../../../../../core/compose/yaml/source';

const text = `
services:
  web:
    image: \${IMAGE}
    command: run
    deploy:
      replicas: 2
      labels: { a: b }
      placement:
        constraints: [node.role == worker]
        max_replicas_per_node: 1
  agent:
    image: agent:1
    deploy: { mode: global }
`;

const parse = (overrides: Overrides, layers: ComposeText[] = []): ParsedCompose =>
  parseCompose({ text, file: 'compose.yaml', layers, overrides, variables: { IMAGE: 'web:1' } });
const problemsOf = (overrides: Overrides): string[] => parse(overrides).problems.map(formatProblem);
const overridden = (overrides: Overrides, layers?: ComposeText[]): ServiceModel | undefined =>
  parse(overrides, layers).model?.services.web;

it('the image, the replicas and the constraints of a service are overridden, and nothing else of it', () => {
  const before = overridden({});
  expect(overridden({ web: { image: 'web:2', replicas: 0, constraints: ['node.labels.disk==ssd'] } })).toEqual({
    ...before,
    image: 'web:2',
    deploy: {
      ...before?.deploy,
      replicas: 0,
      placement: { constraints: ['node.labels.disk == ssd'], preferences: [], max_replicas_per_node: 1 },
    },
  });
});

it('an override with an empty list of constraints removes all constraints', () => {
  expect(overridden({ web: { constraints: [] } })?.deploy.placement.constraints).toEqual([]);
});

it('no overrides, or empty ones, change nothing', () => {
  expect(parse({ web: {}, agent: {} }).model).toEqual(parse({}).model);
});

it('overrides win over every file', () => {
  const layers = [{ text: 'services: { web: { image: "web:3", scale: 5 } }', file: 'more.yaml' }];
  expect(overridden({ web: { replicas: 7 } }, layers)).toMatchObject({ image: 'web:3', deploy: { replicas: 7 } });
});

it('an overriding image is taken literally, dollar signs included', () => {
  expect(problemsOf({ web: { image: '$IMAGE' } })).toEqual(['overrides.web.image: "$IMAGE" is not an image reference']);
});

it('the compose file needs no image for a service whose image is overridden', () => {
  const { model } = parseCompose({ text: 'services: { web: }', file: 'c', overrides: { web: { image: 'web:1' } } });
  expect(model?.services.web?.image).toBe('web:1');
});

it.each<[string, Overrides, string]>([
  ['a mistyped service', { wbe: {} }, 'overrides.wbe: there is no service wbe (did you mean "web"?)'],
  ['an unknown service', { database: {} }, 'overrides.database: there is no service database (there are: web, agent)'],
  [
    'replicas of a global service',
    { agent: { replicas: 2 } },
    'overrides.agent.replicas: a service of mode global runs once per node; remove the key',
  ],
  [
    'a constraint that is none',
    { web: { constraints: ['node.role == worker', 'node.labels.a'] } },
    'overrides.web.constraints[1]: a constraint must contain == or !=, such as node.role == worker',
  ],
])('a problem of an override names the override’s place: %s', (_, overrides, problem) => {
  expect(problemsOf(overrides)).toEqual([problem]);
});

it('the place of an override is named as the caller names it', () => {
  const overrides = { web: { image: 'Web:' } };
  const { problems } = parseCompose({ text, file: 'c', overrides, overridesPlace: 'stacks.home.services' });
  expect(problems.map(formatProblem)).toEqual(['stacks.home.services.web.image: "Web:" is not an image reference']);
});

it('the service and the mappings around an overridden value keep their place in the compose file', () => {
  const { root } = parse({ web: { image: 'web:2', replicas: 5, constraints: [] } });
  const placesOf = (...paths: string[]) =>
    paths.map((path) =>
      formatProblem(
        path
          .split('.')
          .reduce((at, key) => at.at(key), root)
          .problem('here'),
      ),
    );
  expect(placesOf('services.web', 'services.web.deploy', 'services.web.deploy.placement')).toEqual([
    'compose.yaml:3: services.web: here',
    'compose.yaml:6: services.web.deploy: here',
    'compose.yaml:9: services.web.deploy.placement: here',
  ]);
  expect(placesOf('services.web.deploy.replicas')).toEqual(['overrides.web.replicas: here']);
});

it('a variable in an overridden value needs no value', () => {
  const override = { image: 'web:1', constraints: [] };
  const file = 'services: { web: { image: $A, user: $B, deploy: { placement: { constraints: [$C] } } } }';
  const { problems } = parseCompose({ text: file, file: 'c', overrides: { web: override } });
  expect(problems.map(formatProblem)).toEqual([expect.stringMatching(/^c:1: services\.web\.user: variable B/)]);
});

it('problems of keys that aren’t overridden keep their file and line', () => {
  const bad = text.replace('command', 'comand');
  const { problems } = parseCompose({ text: bad, file: 'c', overrides: { web: { image: 'x' } } });
  expect(problems.map(formatProblem)).toEqual(['c:5: services.web.comand: unknown key; did you mean command?']);
});

it('overrides add no problem to a file that is not YAML', () => {
  const { problems } = parseCompose({ text: 'services: [', file: 'c', overrides: { web: {} } });
  expect(problems).toHaveLength(1);
});
