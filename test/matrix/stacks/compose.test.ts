/**
 * Docker Compose judges how `include`, `extends`, `profiles`, `!reset`, `!override` and `.env` files are read. It needs no
 * machine. `UPDATE_GOLDEN=1` records its answers, with which `make test` compares.
 */
import * as fc from 'fast-check';
import { mapValues } from '../../../core/records';
import { APPLICATIONS, showing } from '../../support/compose/applications';
import {
  type Application,
  askDockerCompose,
  problemsIn,
  readings,
  recordedVerdicts,
  recordVerdicts,
} from '../../support/compose/judge';
import { providedBy } from '../../support/tools';

/** Values of the keys of a service, in YAML. Any two of a key can be merged to a service that swarm accepts. */
const VALUES: Readonly<Record<string, readonly string[]>> = {
  command: ['[a]', 'b c', '[]'],
  user: ['a', '"${WHO:-nobody}"'],
  environment: ['{A: a, B: 1}', '[A=b, C=c]', '{D: "${WHO:-nobody}"}'],
  env_file: ['a.env', '[b.env, a.env]', '[{path: none.env, required: false}]'],
  labels: ['{a: a}', '[a=b, b=b]'],
  ports: ['["80:80"]', '["80-81:80-81", 53/udp]', '[{target: 80, published: "80", mode: host}]'],
  volumes: ['["/a:/a"]', '["/b:/a:ro", {type: tmpfs, target: /t}]'],
  dns: ['10.0.0.1', '[10.0.0.2, 10.0.0.1]'],
  extra_hosts: ['["a=10.0.0.1"]', '{a: 10.0.0.1, b: 10.0.0.2}'],
  cap_add: ['[NET_ADMIN]', '[SYS_TIME, NET_ADMIN]'],
  ulimits: ['{nofile: 5}', '{nofile: {soft: 1, hard: 2}, nproc: 3}'],
  healthcheck: ['{test: a, retries: 1}', '{test: [CMD, b], interval: 90s}'],
  logging: ['{driver: local}', '{driver: syslog, options: {tag: a}}', '{options: {mode: blocking}}'],
  build: ['app', '{context: ., args: [A=a]}', '{context: other, target: t, args: {B: b}}'],
  deploy: ['{replicas: 2, labels: [a=a]}', '{labels: {b: b}, placement: {constraints: [node.role == worker]}}'],
};

const settings = fc
  .record(
    mapValues(VALUES, (values) =>
      fc.tuple(fc.constantFrom('', '', '', '!reset ', '!override '), fc.constantFrom(...values)),
    ),
    { requiredKeys: [] },
  )
  .map((keys) => Object.entries(keys).map(([key, value]) => `${key}: ${value?.join('')}`));

/** A service passes through `extends`, an `include` of two files, and the including file, each in its own folder. */
const application = fc.tuple(settings, settings, settings, settings).map(([base, own, over, top]): Application => {
  const web = (keys: readonly string[]): string => `services:\n  web: {${keys.join(', ')}}\n`;
  const variables = ['', 'in/', 'in/lib/'].flatMap((folder) =>
    ['a', 'b'].map((name): [string, string] => [`${folder}${name}.env`, `A=${folder}${name}\nE=${folder}${name}\n`]),
  );
  return {
    files: {
      'compose.yaml': `include: [{path: [in/compose.yaml, over.yaml]}]\n${web(top)}`,
      'over.yaml': web(over),
      'in/compose.yaml': web(['extends: {file: lib/base.yaml, service: web}', ...own]),
      'in/lib/base.yaml': web(['image: web', ...base]),
      'in/.env': 'WHO=included\n',
      ...Object.fromEntries(variables),
    },
  };
});

const piece = fc.constantFrom(
  'a',
  'é',
  ' ',
  '#',
  ' #',
  '=',
  ':',
  '$$',
  '${H}',
  '${NONE:-b}',
  '$ ',
  '\\n',
  '\\\\',
  '\\z',
);
const value = fc.tuple(
  fc.constantFrom('', '"', "'"),
  fc.array(piece, { maxLength: 6 }),
  fc.constantFrom('', ' ', ' # c'),
);
const dotenv = fc
  .array(fc.tuple(fc.constantFrom('', ' ', 'export ', '# '), fc.constantFrom('=', ' = ', ': '), value), {
    minLength: 7,
    maxLength: 7,
  })
  .map((lines) =>
    lines.map(([start, equals, [quote, pieces, end]], index) => {
      return `${start}${'ABCDEFG'[index]}${equals}${quote}${pieces.join('')}${quote}${end}\n`;
    }),
  );

describe('what docker compose reads', () => {
  let program: string;
  beforeAll(() => {
    program = providedBy('docker-compose');
  });

  const compare = (one: Application): void => {
    const verdict = askDockerCompose(program, one);
    expect(verdict).not.toBe('refused');
    const [ours, theirs] = readings(one, verdict);
    expect(ours).toEqual(theirs);
  };

  it('equals the recorded answers', () => {
    const verdicts = mapValues(APPLICATIONS, (one) => askDockerCompose(program, one));
    if (process.env.UPDATE_GOLDEN) recordVerdicts(verdicts);
    expect(verdicts).toEqual(recordedVerdicts());
  });

  it('equals what we read, for random applications', async () => {
    await fc.assert(fc.property(application, compare), { seed: 1, numRuns: 150, endOnFailure: true });
  });

  it('equals what we read for random files of env_file', async () => {
    const withFiles = fc.tuple(dotenv, dotenv).map(([one, other]): Application => {
      const files = { 'a.env': `${one.join('')}H\n`, 'b.env': `${other.slice(3).join('')}I=$A$H\n` };
      const compose = 'services: {web: {image: web, env_file: [a.env, b.env]}}';
      return { files: { 'compose.yaml': compose, ...files }, variables: { H: 'stack' } };
    });
    const isReadable = (one: Application): boolean => problemsIn(one).length === 0;
    await fc.assert(fc.property(withFiles.filter(isReadable), compare), { seed: 1, numRuns: 60, endOnFailure: true });
  });

  it('equals what we read, for random .env files', async () => {
    await fc.assert(
      fc.property(
        dotenv.map((lines) => showing(lines.join(''))),
        compare,
      ),
      { seed: 1, numRuns: 100, endOnFailure: true },
    );
  });
});
