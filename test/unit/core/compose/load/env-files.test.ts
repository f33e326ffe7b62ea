/** The variables that services take from files, as docker reads such files. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { parseWithFiles } from '../../../../../core/compose/files';
import type { Referenced } from '../../../../../core/compose/load/reading';
import { asRead, type ParsedCompose, parseCompose } from '../../../../../core/compose/parse';
import { formatProblem } from '../../../../../core/compose/yaml/source';
import { readSource } from '../../../../../core/read-text';
import { serviceWith } from '../fixtures/read';

type Environment = Record<string, string> | undefined;

const parsed = (text: string, files: Record<string, string>, variables: Record<string, string> = {}): ParsedCompose =>
  parseCompose({ text, file: 'compose.yaml', variables, envFiles: asRead(files), envFileFormat: 'raw' });
const environmentOf = (...given: Parameters<typeof parsed>): Environment =>
  parsed(...given).model?.services.web?.environment;
const problemsOf = (...given: Parameters<typeof parsed>): string[] => parsed(...given).problems.map(formatProblem);
const warningsOf = (...given: Parameters<typeof parsed>): string[] => parsed(...given).warnings.map(formatProblem);

describe('a service with env_file and envFileFormat: raw', () => {
  const files = { 'a.env': 'A=1\nB=2', './b.env': 'B=3\nC=4' };

  it.each([
    ['one path', 'env_file: a.env', { A: '1', B: '2' }],
    ['a list, the last on top', 'env_file: [a.env, ./b.env]', { A: '1', B: '3', C: '4' }],
    ['the long form', 'env_file: [{ path: a.env }, { path: ./b.env, format: raw }]', { A: '1', B: '3', C: '4' }],
    ['a path with a variable', 'env_file: ${X:-a}.env', { A: '1', B: '2' }],
    ['nothing', 'env_file: []', {}],
  ])('has the variables of %s', (_, line, expected) => {
    expect(environmentOf(serviceWith(line), files)).toEqual(expected);
  });

  it.each([
    ['a mapping', 'environment: { B: own, D: 5 }'],
    ['a list', 'environment: [B=own, D=5]'],
  ])('lets its own environment override the files: %s', (_, line) => {
    const text = serviceWith('env_file: a.env', line);
    expect(environmentOf(text, files)).toEqual({ A: '1', B: 'own', D: '5' });
  });

  it.each([
    ['KEY="one\nc2Vjb25k\nlast"\nB=2', 'a.env:1: the value continues until line 3, but must be on one line'],
    ["KEY='one\nc2Vjb25k='\nB=2", 'a.env:1: the value continues until line 2, but must be on one line'],
    ['KEY=one\nc2Vjb25k\nB=2', 'a.env:2: no value; add one after =, or set a variable of that name'],
  ])('reports only the first line of a multi-line secret, without its text', (text, problem) => {
    expect(problemsOf(serviceWith('env_file: a.env'), { 'a.env': text })).toEqual([
      `compose.yaml:4: services.web.env_file: ${problem}`,
    ]);
  });

  it('may have values that begin with a quote', () => {
    const text = 'A="\nB=it"\nC=3';
    expect(environmentOf(serviceWith('env_file: a.env'), { 'a.env': text })).toEqual({ A: '"', B: 'it"', C: '3' });
  });

  it('takes a variable without a value, or with an empty one, from the variables of the stack', () => {
    const file = { 'a.env': 'A\nB=\nC=' };
    expect(environmentOf(serviceWith('env_file: a.env'), file, { A: 'a', B: 'b' })).toEqual({ A: 'a', B: 'b', C: '' });
    expect(problemsOf(serviceWith('env_file: a.env'), file)).toEqual([
      'compose.yaml:4: services.web.env_file: a.env:1: no value; add one after =, or set a variable of that name',
    ]);
  });

  it('accepts a missing file that is not required', () => {
    const text = serviceWith('env_file: [a.env, { path: none.env, required: false }]');
    const envFiles: Referenced['envFiles'] = {
      ...asRead(files),
      'none.env': { failure: 'no such file', kind: 'missing' },
    };
    expect(parseCompose({ text, file: 'c', envFiles }).model?.services.web?.environment).toEqual({ A: '1', B: '2' });
    const denied: Referenced['envFiles'] = { ...asRead(files), 'none.env': { failure: 'not readable by this user' } };
    expect(parseCompose({ text, file: 'c', envFiles: denied }).problems.map(formatProblem)).toEqual([
      'c:4: services.web.env_file[1]: none.env: not readable by this user',
    ]);
  });

  it.each<[string, string, Record<string, string>, string]>([
    ['a file without its text', 'none.env', {}, 'none.env: no such file, or not readable'],
    ['an export', 'a.env', { 'a.env': '# x\nexport A=hunter2' }, 'a.env:2: a name must not contain spaces'],
    ['a line without a name', 'a.env', { 'a.env': '=hunter2' }, 'a.env:1: the name before = is missing'],
    ['another format', '[{ path: a.env, format: dotenv }]', files, '"dotenv" is not one of raw'],
    ['no path', '[{ required: true }]', files, 'path is missing'],
    ['another form', '{ path: a.env }', files, 'must be a path, or a list'],
  ])('reports an invalid file without showing a value: %s', (_, line, given, message) => {
    const problems = problemsOf(serviceWith(`env_file: ${line}`), given).join('\n');
    expect(problems).toContain(message);
    expect(problems).toMatch(/^compose\.yaml:4: services\.web\.env_file/);
    expect(problems).not.toContain('hunter2');
  });

  it('has all after = as the value, without a warning', () => {
    const given = [serviceWith('env_file: a.env'), { 'a.env': 'A="quoted"\nB=b # comment\nC=${X}' }] as const;
    expect(environmentOf(...given)).toEqual({ A: '"quoted"', B: 'b # comment', C: '${X}' });
    expect(warningsOf(...given)).toEqual([]);
  });

  it('needs a variable for a name without a value', () => {
    expect(problemsOf(serviceWith('environment: [TOKEN]'), {})).toEqual([
      'compose.yaml:4: services.web.environment[0]: TOKEN has no value; add one, or set a variable of that name',
    ]);
  });
});

describe('env files', () => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'env-files-'));
    writeFileSync(path.join(folder, 'web.env'), 'A=1');
    writeFileSync(path.join(folder, 'latin.env'), Buffer.from([0x41, 0x3d, 0xff]));
  });
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });

  it('are found beside the first compose file, and a missing one is reported with name and place', () => {
    const text = serviceWith('env_file: [web.env, none.env, latin.env]');
    const compose = { text, file: path.join(folder, 'compose.yaml') };
    const layers = [{ text: serviceWith('env_file: ./web.env'), file: '/elsewhere/more.yaml' }];
    const { referenced, problems } = parseWithFiles({ ...compose, layers }, readSource);
    expect(Object.keys(referenced.envFiles)).toEqual(['web.env', 'none.env', 'latin.env', './web.env']);
    expect(problems.map(formatProblem)).toEqual([
      `${compose.file}:4: services.web.env_file[1]: none.env: no such file`,
      `${compose.file}:4: services.web.env_file[2]: latin.env: not UTF-8 text; save it with that encoding`,
    ]);
  });
});

describe('without envFileFormat', () => {
  const parse = (envFiles: Record<string, string>, list = '[a.env]', more = {}) =>
    parseCompose({
      text: `services:\n  web: {image: a, env_file: ${list}}`,
      file: 'compose.yaml',
      envFiles: asRead(envFiles),
      ...more,
    });

  it('quotes, comments and export are no part of a value', () => {
    const { model, warnings } = parse({ 'a.env': 'A="Hello there" # note\nexport B = \'$x\'\nC="1\n2"\n' });
    expect([model?.services.web?.environment, warnings]).toEqual([{ A: 'Hello there', B: '$x', C: '1\n2' }, []]);
  });

  it('a value uses variables of the stack, earlier lines and earlier files, and depends on them', () => {
    const files = { 'a.env': 'A=a\nB=$A$KEY\nKEY\nUNSET\n', 'b.env': 'C=${B}c\n' };
    const { model, dependents } = parse(files, '[a.env, b.env]', { variables: { KEY: 'k' } });
    expect(model?.services.web?.environment).toEqual({ A: 'a', B: 'ak', C: 'akc', KEY: 'k' });
    expect(dependents(['KEY']).map((place) => place.at(-1))).toEqual(['B', 'KEY', 'C']);
  });

  it('an empty value stays empty, although a variable has its name', () => {
    const { model } = parse({ 'a.env': 'A=' }, '[a.env], environment: {B: ""}', { variables: { A: 'a', B: 'b' } });
    expect(model?.services.web?.environment).toEqual({ A: '', B: '' });
  });

  it('a file with format: raw stays literal', () => {
    const { model } = parse({ 'a.env': 'A="a"' }, '[{path: a.env, format: raw}]');
    expect(model?.services.web?.environment).toEqual({ A: '"a"' });
  });

  it('a problem quotes nothing of the file, and is reported once for all its lines', () => {
    expect(parse({ 'a.env': 'A=pa$sword\nB=pa$sword\n' }).problems.map(({ message }) => message)).toEqual([
      'a.env:1: a variable in the value is not set, or not valid; put the value in single quotes if its $ is text; or, to take all after = as it is, list the file with format: raw (also a.env:2)',
    ]);
  });
});
