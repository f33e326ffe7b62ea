/** What docker compose can't judge of `include`, `extends`, `profiles` and `.env`: messages, secrets and unknown values. */
import * as fc from 'fast-check';
import { parseDotenv } from '../../../../../core/compose/load/dotenv';
import { envFileName } from '../../../../../core/compose/load/reading';
import { parseCompose } from '../../../../../core/compose/parse';
import { formatProblem } from '../../../../../core/compose/yaml/source';
import type { Read } from '../../../../../core/read-text';
import { APPLICATIONS, showing } from '../../../../support/compose/applications';
import { type Application, parseApplication, problemsIn } from '../../../../support/compose/judge';

const of = (compose: string, files = {}, more: Partial<Application> = {}): Application => ({
  files: { 'compose.yaml': compose, ...files },
  ...more,
});
const WEB = 'services:\n  web: {image: web, depends_on: [db]}\n';
const extending = (what: string): string => `services:\n  web:\n    extends: ${what}\n`;
const BASE = '{file: lib/base.yaml, service: base}';

describe('a stack gets exactly one problem, with file and line, for', () => {
  it.each<[string, Application, string]>([
    ['a missing include', of(`include: [db.yaml]\n${WEB}`), 'compose.yaml:1: include[0]: db.yaml: no such file'],
    ['an include that is no list', of(`include: db.yaml\n${WEB}`), 'compose.yaml:1: include: must be a list'],
    [
      'an include without a path',
      of(`include: [{}]\n${WEB}`),
      'compose.yaml:1: include[0].path: must be the path of a compose file',
    ],
    [
      'an include from elsewhere',
      of(`include: ["oci://example.org/db"]\n${WEB}`),
      'compose.yaml:1: include[0]: only files on this computer are read; save a copy, and use its path',
    ],
    [
      'includes in a cycle',
      of(`include: [a/a.yaml]\n${WEB}`, { 'a/a.yaml': 'include: [../compose.yaml]' }),
      'a/a.yaml:1: include[0]: the files include each other in a cycle: compose.yaml → a/a.yaml → compose.yaml; remove one of these entries',
    ],
    [
      'a fault in a file that is included twice',
      of(`include: [db.yaml, db.yaml]\n${WEB}`, { 'db.yaml': 'services:\n  db: {image: db, init: maybe}' }),
      'db.yaml:2: services.db.init: must be true or false',
    ],
    [
      'a mistyped section in an included file',
      of('include: [db.yaml]', { 'db.yaml': 'services: {db: {image: db}}\nvolume: {}' }),
      'db.yaml:2: volume: unknown key; did you mean volumes?',
    ],
    [
      'a missing variable in the path of an include',
      of(`include: ["\${DB}.yaml"]\n${WEB}`),
      'compose.yaml:1: include[0]: variable DB has no value; set it, or write ${DB:-default}',
    ],
    [
      'a missing base file',
      of(extending(BASE)),
      'compose.yaml:3: services.web.extends.file: lib/base.yaml: no such file',
    ],
    [
      'a mistyped base',
      of(extending(BASE), { 'lib/base.yaml': 'services: {bsae: {image: a}}' }),
      'compose.yaml:3: services.web.extends.service: there is no service base in lib/base.yaml (did you mean "bsae"?)',
    ],
    [
      'a base file that is no YAML',
      of(extending(BASE), { 'lib/base.yaml': 'services:\n\tbase: {}' }),
      'lib/base.yaml:2: not valid YAML: indent with spaces instead of tabs',
    ],
    [
      'a fault in a base, beside others in services that nothing extends',
      of(extending(BASE), {
        'lib/base.yaml': 'services:\n  other: {image: $A, pid: host}\n  base: {image: $B}\nvolumes: {a: {name: $C}}',
      }),
      'lib/base.yaml:3: services.base.image: variable B has no value; set it, or write ${B:-default}',
    ],
    [
      'a service that extends itself',
      of(extending('web')),
      'compose.yaml:3: services.web.extends: the services extend each other in a cycle: web → web; remove one of these extends',
    ],
    [
      'extends without a service',
      of(extending('{file: a.yaml}')),
      'compose.yaml:3: services.web.extends: must be the name of a service, or a mapping with service and file',
    ],
    [
      'a dependency that is off',
      of(`${WEB}  db: {image: $A, env_file: none, pid: host, profiles: [data]}`),
      'compose.yaml:2: services.web.depends_on: db is off; add data to profiles of the stack, or set required: false',
    ],
    [
      'all services off',
      of('services: {db: {image: db, profiles: [data]}}'),
      'compose.yaml:1: services: no service is in an active profile; set profiles of the stack to one of data',
    ],
    [
      'profiles that are no list',
      of('services: {db: {image: db, profiles: a}}'),
      'compose.yaml:1: services.db.profiles: must be a list',
    ],
    [
      'another tag',
      of('services: {db: {image: db, user: !hunter2 }}'),
      'compose.yaml:1: unknown tag; use !reset or !override, or put text that begins with ! in quotes',
    ],
    [
      'a dollar sign in a password of a .env file',
      showing('A=a\nB=hun$ter2\n'),
      '0.env:2: a variable in the value is not set, or not valid; put the value in single quotes if its $ is text',
    ],
  ])('%s', (_, application, problem) => {
    expect(problemsIn(application)).toEqual([problem]);
  });
});

describe('loading a stack warns of', () => {
  const warningsIn = (application: Application): string[] => parseApplication(application).warnings.map(formatProblem);

  it('a service that two included files declare differently, but not of one that is included twice', () => {
    const files = { 'a.yaml': 'services: {db: {image: a}}', 'b.yaml': 'services: {db: {image: b}}' };
    expect(warningsIn(of('include: [a.yaml, a.yaml, b.yaml]', files))).toEqual([
      'compose.yaml:1: include[2]: a.yaml has a service db too, which is merged over this one',
    ]);
  });

  it.each(['TITLE=Shop\rPORT=8080\r', '# why\rPORT=8080'])('a carriage return alone in a raw env_file: %j', (text) => {
    expect(
      warningsIn(of('services: {web: {image: web, env_file: [{path: a.env, format: raw}]}}', { 'a.env': text })),
    ).toEqual([
      expect.stringMatching(
        /^compose.yaml:1: services.web.env_file\[0]: a.env:1: a carriage return alone doesn’t end a line/,
      ),
    ]);
  });
});

it.each([
  ['folder', []],
  ['too large', ['compose.yaml:1: include[0]: db/.env: is unreadable']],
] as const)('the .env of an included application is skipped only if it is no file: %s', (kind, problems) => {
  const read = (file: string): Read =>
    file.endsWith('.env') ? { failure: 'is unreadable', kind } : { text: 'services: {db: {image: db}}' };
  const compose = { file: 'compose.yaml', text: 'include: [db/compose.yaml]' };
  const parsed = parseCompose(compose, { read, list: () => ({ failure: 'no such file', kind: 'missing' }) });
  expect(parsed.problems.map(formatProblem)).toEqual(problems);
});

it('a service turns off the healthcheck that it inherits', () => {
  const text = 'services:\n  a: {image: a, healthcheck: {test: a}}\n  b: {extends: a, healthcheck: {disable: true}}';
  expect(parseApplication(of(text)).model?.services.b?.healthcheck).toEqual({ disable: true });
});

it('!reset removes an entry of a list of pairs by its key', () => {
  const files = { 'over.yaml': 'services: {a: {environment: {A: !reset null}}}' };
  const application = of('services: {a: {image: a, environment: [A=a, AB=b]}}', files, { layers: ['over.yaml'] });
  expect(parseApplication(application).model?.services.a?.environment).toEqual({ AB: 'b' });
});

describe('a variable is traced', () => {
  const placesOf = (application: Application, name: string): string[] =>
    parseApplication(application)
      .dependents([name])
      .map((place) => place.join('.'))
      .sort();
  const variables = { WORD: 'hunter2' };

  it('to each service that inherits it, and not to one that replaces or removes it or is off', () => {
    const own = ['', 'user: me', 'user: !reset null, environment: {B: b}', 'profiles: [off]'];
    const text = `services:\n${own.map((keys, index) => `  s${index}: {extends: ${BASE}, ${keys}}\n`).join('')}`;
    const files = { 'lib/base.yaml': 'services: {base: {image: a, user: $WORD, environment: [A=$WORD]}}' };
    expect(placesOf(of(text, files, { variables }), 'WORD')).toEqual([
      'services.s0.environment.A',
      'services.s0.user',
      'services.s1.environment.A',
      'services.s2.environment.A',
    ]);
  });

  it('through the .env file of an included application, which is traced too', () => {
    const application = of(
      'include: [db/db.yaml]',
      {
        'db/db.yaml': 'services: {db: {image: a, user: $URL, environment: [OWN], env_file: a.env}}',
        'db/.env': 'URL=db://$WORD\nOWN=own\nBARE=$URL\n',
        'db/a.env': 'BARE\n',
      },
      { variables },
    );
    const places = ['services.db.environment.BARE', 'services.db.environment.OWN', 'services.db.user'];
    expect(placesOf(application, 'WORD')).toEqual([places[0], places[2]]);
    expect(placesOf(application, envFileName('db/.env'))).toEqual(places);
  });
});

describe('a stack is unknown as a whole, and has no problems, while an unknown value decides', () => {
  it.each<[string, Application]>([
    ['what it includes', of(`include: [$LATER]\n${WEB}`)],
    ['what a service extends', of(extending('$LATER'))],
    ['whether a service is on', of(`${WEB}  db: {image: db, profiles: [$LATER]}`)],
    ['its variables', of(WEB, {}, { variablesFrom: ['later'] })],
  ])('%s', (_, application) => {
    const unknown = ['LATER', envFileName('later')];
    const { problems, isUnknown, dependents } = parseApplication({ ...application, unknown });
    expect([problems, isUnknown, dependents(unknown)]).toEqual([[], true, [[]]]);
  });
});

describe('damaged files result in a model or in problems, never in an exception:', () => {
  const slips = fc.constantFrom(
    '',
    '!reset ',
    '!override ',
    '[',
    '{',
    ': ',
    '*a',
    '&a ',
    '$',
    '"',
    '\r',
    'null',
    '[[]]',
    '1',
  );

  it('compose applications', async () => {
    const damage = fc.tuple(fc.constantFrom(...Object.values(APPLICATIONS)), fc.nat(), fc.nat(), slips);
    await fc.assert(
      fc.property(damage, ([application, which, where, slip]) => {
        const files = Object.entries(application.files);
        const [file = '', text = ''] = files[which % files.length] ?? [];
        const words = text.split(/(?<=[ [,])|(?=[\],}\n])/);
        const damaged = words.with(where % words.length, slip).join('');
        const { model, problems } = parseApplication({
          ...application,
          files: { ...application.files, [file]: damaged },
        });
        expect(problems.length > 0).toBe(model === undefined);
      }),
      { seed: 1, numRuns: 400 },
    );
  });

  it('.env files', async () => {
    const text = fc.string({ unit: fc.constantFrom('A', '=', '"', "'", '\\', '$', '#', ' ', '\n', '\r', '😀') });
    await fc.assert(
      fc.property(text, (written) => {
        const lines = parseDotenv(written).map(({ line }) => line);
        expect(lines.filter((line) => line > written.split(/\r\n?|\n/).length)).toEqual([]);
      }),
      { seed: 1, numRuns: 500 },
    );
  });
});
