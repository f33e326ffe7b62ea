/** Where what is put into a compose file comes out. */
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { envFileName } from '../../../../core/compose/load/reading';
import { overrideName } from '../../../../core/compose/merge/overrides';
import { type ComposeFile, parseCompose, type ParsedCompose } from '../../../../core/compose/parse';
import { formatProblem } from '../../../../core/compose/yaml/source';
import { BESIDE, fileWith, LINES } from './fixtures/lines';
import { serviceWith } from './fixtures/read';

const envFiles = {
  'a.env': { text: 'A=1\nB=2' },
  'b.env': { text: 'A=2\nC=3' },
  'x.env': { text: 'A=1\nX' },
};

const parse = (compose: Partial<ComposeFile>): ParsedCompose =>
  parseCompose({ text: '', file: 'f', envFiles, ...compose });

/** What is left of a model when places in it are taken out. */
function without(model: unknown, places: readonly string[][]): unknown {
  const isOut = (path: readonly string[]): boolean => places.some((place) => isDeepStrictEqual(place, path));
  const rest = (value: unknown, path: readonly string[]): unknown => {
    if (isOut(path)) return undefined;
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, rest(inner, [...path, key])]));
  };
  return rest(model, []);
}

const places = (compose: Partial<ComposeFile>, ...names: string[]): string[] =>
  parse(compose)
    .dependents(names)
    .map((place) => place.join('.'))
    .sort();

describe('the places that depend on a variable', () => {
  const all: [string, string, readonly string[]][] = [
    ...LINES.map(([line, values]): [string, string, readonly string[]] => [line, fileWith([line], []), values]),
    ...BESIDE.map(([line, values]): [string, string, readonly string[]] => [line, fileWith([], [line]), values]),
  ];

  it.each(all)('include everything that changes with it: %s', (_line, text, values) => {
    const read = values.map((value) => parse({ text, variables: { X: value }, envFileFormat: 'raw' }));
    const [first] = read;
    for (const { model, problems, dependents } of read) {
      expect(problems.map(formatProblem)).toEqual([]);
      const found = dependents(['X']);
      expect(found).toEqual(first?.dependents(['X']));
      expect(found.length).toBeGreaterThan(0);
      expect(without(model, found)).toEqual(without(first?.model, found));
    }
    expect(read.some(({ model }) => !isDeepStrictEqual(model, first?.model))).toBe(true);
  });

  it('include everything that changes with it, also in layered files', async () => {
    const layer = fc.array(fc.nat(LINES.length - 1), { minLength: 1, maxLength: 3 });
    await fc.assert(
      fc.property(layer, layer, fc.nat(9), fc.nat(9), (lower, upper, one, other) => {
        const linesOf = (indices: number[], variable: string): string[] => {
          const byKey = new Map(indices.map((index) => [LINES[index]?.[0].split(':')[0], LINES[index]?.[0] ?? '']));
          return [...byKey.values()].map((line) => line.replaceAll('X', variable));
        };
        const values = LINES[lower[0] ?? 0]?.[1] ?? [];
        const modelWith = (index: number): ParsedCompose => {
          const variables = { X: values[index % values.length] ?? '', Z: LINES[upper[0] ?? 0]?.[1][0] ?? '' };
          const layers = [{ text: serviceWith(...linesOf(upper, 'Z')), file: 'g' }];
          return parse({ text: fileWith(linesOf(lower, 'X'), []), layers, variables });
        };
        const [before, after] = [modelWith(one), modelWith(other)];
        fc.pre(before.model !== undefined && after.model !== undefined);
        const found = before.dependents(['X']);
        expect(without(before.model, found)).toEqual(without(after.model, found));
      }),
      { numRuns: 100 },
    );
  });

  it('are single keys of a mapping, but whole lists', () => {
    const text = fileWith(['environment: {A: "${X}", B: "${Y}"}', 'command: "run ${Y}"', 'ports: ["${X}:80"]'], []);
    const compose = { text, variables: { X: '1', Y: '2' } };
    expect(places(compose, 'X')).toEqual(['services.web.environment.A', 'services.web.ports']);
    expect(places(compose, 'Y')).toEqual(['services.web.command', 'services.web.environment.B']);
    expect(places(compose, 'Z')).toEqual([]);
  });

  it('exclude values that another file or an override replaces', () => {
    const text = 'services: {web: {image: "${X}", user: "${X}"}}';
    const layers = [{ text: 'services: {web: {user: root}}', file: 'g' }];
    const overrides = { web: { image: 'web:2', replicas: 2 } };
    expect(places({ text, layers, variables: { X: 'x' } }, 'X')).toEqual(['services.web.image']);
    expect(places({ text, overrides, variables: { X: 'x' } }, 'X')).toEqual(['services.web.user']);
    expect(places({ text, overrides, variables: { X: 'x' } }, overrideName('web', 'replicas'))).toEqual([
      'services.web.deploy.replicas',
    ]);
  });

  it('are, for an env file, the variables that a service takes from it', () => {
    const text = fileWith(['env_file: [x.env, a.env]', 'environment: {B: own}'], []);
    const compose = { text, variables: { X: 'x' } };
    expect(places(compose, envFileName('a.env'))).toEqual(['services.web.environment.A']);
    expect(places(compose, 'X')).toEqual(['services.web.environment.X']);
    const layers = [{ text: 'services: {web: {environment: {A: "1"}}}', file: 'g' }];
    expect(places({ ...compose, layers }, envFileName('a.env'))).toEqual([]);
  });

  it('exclude the settings of build', () => {
    const text = fileWith(['build: {context: "${X}", args: [X]}'], []);
    const overrides = { web: { image: 'web:2' } };
    expect(places({ text, overrides, variables: { X: 'x' } }, 'X')).toEqual([]);
  });

  it('can also be traced for a value that is given by its path', () => {
    const text = JSON.stringify({ services: { web: { image: 'w', environment: { A: 'a' }, ports: ['80:80'] } } });
    const given = [
      { name: 'a', path: ['services', 'web', 'environment', 'A'] },
      { name: 'port', path: ['services', 'web', 'ports', 0] },
      { name: 'all', path: ['services', 'web'] },
    ];
    expect(places({ text, given }, 'a')).toEqual(['services.web.environment.A']);
    expect(places({ text, given }, 'port')).toEqual(['services.web.ports']);
    expect(places({ text, given }, 'a', 'all')).toEqual(['networks', 'services.web']);
  });
});

describe('a value that is unknown in a preview', () => {
  const all = [
    ...LINES.map(([line]): [string, string] => [line, fileWith([line], [])]),
    ...BESIDE.map(([line]): [string, string] => [line, fileWith([], [line])]),
  ];

  it.each(all)('causes no problem, and leaves the other values known: %s', (line, text) => {
    const { model, problems, dependents } = parse({ text, unknown: ['X'] });
    expect(problems.map(formatProblem)).toEqual([]);
    const rest = without(model, dependents(['X']));
    expect(JSON.stringify(rest)).not.toMatch(/[?$]/);
    const known = (LINES.find(([other]) => other === line) ?? BESIDE.find(([other]) => other === line))?.[1][0] ?? '';
    expect(rest).toEqual(without(parse({ text, variables: { X: known } }).model, dependents(['X'])));
  });

  it('hides no problem of the known values', () => {
    const text = fileWith(['environment: {A: "${X}"}', 'ports: ["${X}:80"]', 'user: "${NONE}"', 'init: perhaps'], []);
    expect(parse({ text, unknown: ['X'] }).problems.map(({ path }) => path)).toEqual([
      'services.web.user',
      'services.web.init',
    ]);
  });

  it('hides no key that swarm refuses, whatever it would be', () => {
    const text = fileWith(['privileged: "${X}"', 'no_key: "${X}"'], []);
    expect(parse({ text, unknown: ['X'] }).problems.map(({ path }) => path)).toEqual([
      'services.web.privileged',
      'services.web.no_key',
    ]);
  });

  it('can be an env file, which makes the service’s whole environment unknown and nothing else', () => {
    const unknown = [envFileName('a.env')];
    const text = fileWith(['env_file: a.env', 'environment: {B: own}'], []);
    const { model, problems, dependents } = parse({ text, unknown, envFiles: {} });
    expect(problems).toEqual([]);
    expect(dependents(unknown)).toEqual([['services', 'web', 'environment']]);
    expect(model?.services.web?.image).toBe('web:1');
  });

  it('can be an override, such as an image that is still to be built', () => {
    const compose = {
      text: 'services: {web: {image: "${IMAGE}", ports: ["80:80"]}}',
      overrides: { web: { image: '?' } },
      unknown: [overrideName('web', 'image')],
    };
    const { model, problems, dependents } = parse(compose);
    expect(problems).toEqual([]);
    expect(dependents(compose.unknown)).toEqual([['services', 'web', 'image']]);
    expect(model?.services.web?.ports).toHaveLength(1);
  });
});
