/** Compose applications at and beyond the limits of core/input-limits.ts. */
import type { Application } from './judge';

export const lines = (count: number, line: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => `${line(index)}\n`).join('');

const file = (text: string, more: Application['files'] = {}): Application => ({
  files: { 'compose.yaml': text, ...more },
});
const web = (keys: string, more?: Application['files']): Application =>
  file(`services:\n  web: {image: web, ${keys}}\n`, more);
const many = (count: number, keys: (index: number) => string, head = '', more?: Application['files']): Application =>
  file(`${head}services:\n${lines(count, (index) => `  s${index}: {${keys(index)}}`)}`, more);
const numbered = (count: number, name: string, text: (index: number) => string): Application['files'] =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`${index}.${name}`, text(index)]));

const LONG = 'a'.repeat(1_000_000);
const VALUES = /more than the limit of 100000 values/;
const TOKENS = /more than the limit of 200000 YAML tokens/;
const TEXT = /more than the limit of 16 MB of text/;
const DEPTH = /nested deeper than the limit of 100 levels/;

/** Applications that are refused, with the message. */
export const BEYOND: Readonly<Record<string, readonly [make: () => Application, message: RegExp]>> = {
  'a large file': [() => file(`#${LONG.repeat(3)}`), /^compose.yaml:1: larger than the limit of 2 MB$/],
  'a large env_file': [() => web('env_file: a', { a: LONG.repeat(3) }), /env_file: larger than the limit of 2 MB$/],
  'many values': [() => web(`dns: [${'a,'.repeat(900_000)}]`), TOKENS],
  'many lines': [() => file('\n'.repeat(2_000_000)), TOKENS],
  'many documents': [() => file('---\n'.repeat(400_000)), TOKENS],
  'many errors': [() => file(`[${','.repeat(2_000_000)}`), TOKENS],
  'nested lists': [() => file('['.repeat(100_000)), DEPTH],
  'nested blocks': [() => file('- '.repeat(100_000)), DEPTH],
  'nesting by aliases': [() => file(lines(200, (n) => `x-${n}: &a${n} {${n > 0 ? `<<: *a${n - 1}` : ''}}`)), DEPTH],
  'a mapping that merges itself': [
    () => file('services:\n  web: &a\n    image: w\n    <<: *a\n'),
    /^compose.yaml:4: services.web.<<: an alias refers to a value that contains it$/,
  ],
  'aliases of a long text': [() => web(`user: &a ${LONG}, dns: [${'*a,'.repeat(1000)}]`), TEXT],
  'nested defaults': [() => web(`user: "${'${A:-'.repeat(100_000)}${'}'.repeat(100_000)}"`), DEPTH],
  'a long variable in one value': [() => ({ ...web(`user: ${'$A'.repeat(1000)}`), variables: { A: LONG } }), TEXT],
  'a long variable in many values': [() => ({ ...web(`dns: [${'$A,'.repeat(1000)}]`), variables: { A: LONG } }), TEXT],
  'a long variable by its name': [
    () => ({ ...many(1000, () => 'image: a, environment: [A]'), variables: { A: LONG } }),
    TEXT,
  ],
  'variables that double': [
    () => ({ ...web('', { a: `V0=aa\n${lines(60, (n) => `V${n + 1}=$V${n}$V${n}`)}` }), variablesFrom: ['a'] }),
    TEXT,
  ],
  'ranges of ports': [() => web(`ports: [${'1-65535,'.repeat(1000)}]`), VALUES],
  'an env_file in many services': [
    () => many(1000, () => 'image: a, env_file: a', '', { a: lines(1000, (n) => `V${n}=1`) }),
    VALUES,
  ],
  'a large service that many extend': [
    () => many(2000, (n) => (n === 0 ? `dns: [${'a,'.repeat(2000)}]` : 'extends: s0')),
    VALUES,
  ],
  'a chain of extends': [() => many(2000, (n) => (n === 0 ? 'image: a' : `extends: s${n - 1}`)), DEPTH],
  'a chain of extends in reverse': [() => many(102, (n) => (n === 101 ? 'image: a' : `extends: s${n + 1}`)), DEPTH],
  'a chain of includes': [
    () =>
      file(
        'include: [0.yaml]',
        numbered(200, 'yaml', (n) => `include: [${n + 1}.yaml]`),
      ),
    DEPTH,
  ],
  'includes that double': [
    () =>
      file(
        'include: [0.yaml]',
        numbered(60, 'yaml', (n) => (n < 59 ? `include: [${n + 1}.yaml, ${n + 1}.yaml]` : '{}')),
      ),
    /more than the limit of 1000 files/,
  ],
};

/** Applications that grow with a number, and stay within the limits up to 2,000. */
export const GROWING: Readonly<Record<string, (count: number) => Application>> = {
  'services with anchors': (count) =>
    many(
      count,
      (n) => `<<: *d, ports: ["${10_000 + n}:80"], environment: {<<: *e, N: "${n}"}, deploy: *p`,
      'x-d: &d {image: app}\nx-e: &e {A: b}\nx-p: &p {replicas: 2}\n',
    ),
  'services that depend on each other': (count) =>
    many(count, (n) => `image: a, depends_on: [${n > 0 ? `s${n - 1}` : ''}]`),
  'services with unknown values': (count) => ({
    ...many(count, () => 'image: $A, user: $A, init: $A, env_file: a', '', { a: 'A=1' }),
    unknown: ['A'],
  }),
  'services that extend, or are off': (count) =>
    many(count, (n) => `extends: {file: a, service: a}, dns: !reset [], profiles: [${n % 2 === 0 ? '' : 'x'}]`, '', {
      a: 'services: {a: {image: a, dns: [10.0.0.1], attach: false}}',
    }),
};
