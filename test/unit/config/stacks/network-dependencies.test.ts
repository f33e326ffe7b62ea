/** Stacks on a network that another stack makes. */
import { complaints, lab } from '../../../support/complaints';
import { makeHome, readYaml, removeHome } from '../../../support/environment-file';

const using = (service: string, ...networks: string[]): string =>
  `services: { ${service}: { image: 'nginx:1', networks: [${networks.join(', ')}] } }\nnetworks:\n`;

let home: string;
beforeAll(() => {
  home = makeHome({
    'proxy.yaml': `${using('traefik', 'traefik-public')}  traefik-public: { name: traefik-public, attachable: true }\n`,
    'app.yaml': `${using('web', 'traefik-public')}  traefik-public: { external: true }\n`,
    'by-key.yaml': `${using('web', 'front')}  front: { external: true, name: back_data }\n`,
    'back.yaml': `${using('db', 'data')}  data:\n`,
    'idle.yaml': `services: { db: { image: db } }\nnetworks:\n  data: { name: traefik-public }\n`,
    'one.yaml': `${using('a', 'ones', 'twos')}  ones: { name: ones }\n  twos: { external: true }\n`,
    'two.yaml': `${using('b', 'ones', 'twos')}  twos: { name: twos }\n  ones: { external: true }\n`,
  });
});
afterAll(() => {
  removeHome(home);
});

const stacks = (entries: Record<string, string>): string =>
  lab({
    stacks: `{ ${Object.entries(entries)
      .map(([name, file]) => `${name}: { compose: HOME/${file} }`)
      .join(', ')} }`,
  });

const dependencies = (entries: Record<string, string>): Record<string, readonly string[]> =>
  Object.fromEntries(readYaml(stacks(entries), home).stacks.map(({ name, dependsOn }) => [name, dependsOn]));

it.each<[string, Record<string, string>, Record<string, string[]>]>([
  ['by its own name', { app: 'app.yaml', proxy: 'proxy.yaml' }, { app: ['proxy'], proxy: [] }],
  ['by the name that swarm gives it', { app: 'by-key.yaml', back: 'back.yaml' }, { app: ['back'], back: [] }],
])('stacks on another stack’s network wait for that stack: %s', (_, entries, expected) => {
  expect(dependencies(entries)).toEqual(expected);
});

it('stacks don’t wait for one that declares their network without a service on it, as swarm doesn’t create it then', () => {
  expect(dependencies({ app: 'app.yaml', idle: 'idle.yaml' })).toEqual({ app: [], idle: [] });
});

it('stacks that wait for each other’s networks only get a warning, as they run if the networks exist', () => {
  const yaml = stacks({ one: 'one.yaml', two: 'two.yaml' });
  expect(complaints(yaml, home)).toEqual([]);
  const { warnings, stacks: read } = readYaml(yaml, home);
  expect(read.map(({ dependsOn }) => dependsOn)).toEqual([['two'], []]);
  expect(warnings).toEqual([
    `${home}/two.yaml:4: networks.ones: stack one creates this network, but the stacks would wait for ` +
      'each other: stack one → stack two → stack one; on a new swarm, create it first with docker network ' +
      'create --driver overlay ones, and declare it external in both',
  ]);
});
