import { engineVersionFindings, type NewEngine } from '../../../../../core/swarm/preflight/engine-versions';

const machine = (name: string, ServerVersion?: string, distribution = 'ubuntu 24.04'): NewEngine => ({
  name,
  distribution,
  hasDocker: ServerVersion !== undefined,
  info: ServerVersion === undefined ? undefined : { ServerVersion, OperatingSystem: 'Ubuntu 24.04.3 LTS' },
});
const source = { kind: 'docker', keepInstalled: true } as const;
const mixed = [machine('one', '28.2.2'), machine('two')];

it('refuses a server with Ubuntu’s Docker beside one that gets Docker’s own', () => {
  expect(engineVersionFindings(mixed, { source })).toMatchObject([
    { subject: 'two', cause: 'it gets the newest Docker, and one keeps Docker 28.2.2' },
  ]);
  expect(engineVersionFindings([machine('one', '28.2.2'), machine('two', '27.5.1')], {})).toHaveLength(1);
});

it.each<[string, ...Parameters<typeof engineVersionFindings>]>([
  ['a pin', mixed, { source, version: '29.9' }],
  ['a source for all', mixed, { source: { kind: 'docker' } }],
  ['the distribution’s packages', mixed, {}],
  ['a mirror', mixed, { source: { ...source, url: 'https://mirror.example' } }],
  ['a system with other packages', [machine('one', '25.0.13'), machine('two', undefined, 'amzn 2023')], { source }],
  ['versions that fit', [machine('one', '26.1.5'), machine('two')], { source }],
])('passes with %s', (_, machines, engine) => {
  expect(engineVersionFindings(machines, engine)).toEqual([]);
});
