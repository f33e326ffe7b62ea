import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import * as z from 'zod';
import { CONFIG_KEY } from '../../../config/file/environment-file';
import { examples } from '../../../tools/reference/examples';
import { keysOf } from '../../../tools/reference/keys';
import { environmentJsonSchema, fileJsonSchema } from '../../../tools/reference/schema';

const root = resolve(__dirname, '../../..');
const environment = environmentJsonSchema();
const keys = keysOf(environment);

it('every generated reference file is up to date', () => {
  const check = ['--import', 'tsx', 'tools/reference/main.ts', '--check'];
  const { status, stdout, stderr } = spawnSync(process.execPath, check, { cwd: root, encoding: 'utf8' });
  expect({ status, stdout, stderr }).toEqual({ status: 0, stdout: '', stderr: '' });
});

describe('the reference of environment files', () => {
  it('says what every key means', () => {
    const silent = keys.filter(({ schema }) => schema.const === undefined && !schema.description);
    expect(silent.map(({ path }) => path)).toEqual([]);
  });

  it('has an example of every key', () => {
    expect(keys.filter(({ example }) => example === undefined).map(({ path }) => path)).toEqual([]);
  });

  it('shows no example that the schema would refuse', () => {
    const encrypted = (value: unknown): boolean => JSON.stringify(value).includes('secure');
    const wrong = keys
      .filter(({ example }) => !encrypted(example))
      .filter(({ schema, example }) => {
        const own = z.fromJSONSchema({ ...schema, $defs: (environment as { $defs?: object }).$defs } as never);
        return !own.safeParse(example).success;
      });
    expect(wrong.map(({ path, example }) => ({ path, example }))).toEqual([]);
  });

  it('lets editors accept encrypted values where they are allowed', () => {
    const file = z.fromJSONSchema(fileJsonSchema() as never);
    const accepts = (more: object): boolean => {
      const nodes = [{ name: 'n1', role: 'manager', address: '10.0.0.1' }];
      const machines = { kind: 'existing' };
      return file.safeParse({ config: { [CONFIG_KEY]: { machines, nodes, stacks: {}, ...more } } }).success;
    };
    const secure = { secure: 'v1:abc' };
    expect(accepts({ ssh: { password: secure } })).toBe(true);
    expect(accepts({ stacks: { web: { compose: 'web.yaml', secrets: { key: secure } } } })).toBe(true);
    expect(accepts({ ssh: { user: secure } })).toBe(false);
  });

  it('lets editors accept fromEnvironment as one value, where it is allowed', () => {
    const file = z.fromJSONSchema(fileJsonSchema() as never);
    const accepts = (web: object): boolean => {
      const settings = { extends: 'shared.yaml', nodes: [{ name: 'n1', role: 'manager' }], stacks: { web } };
      return file.safeParse({ config: { [CONFIG_KEY]: settings } }).success;
    };
    const passed = { fromEnvironment: 'A', default: 'b' };
    expect(accepts({ variables: { A: { ...passed, secret: true } }, services: { web: { image: passed } } })).toBe(true);
    expect(accepts({ variables: { A: { default: 'b' } } })).toBe(false);
    expect(accepts({ pull: passed })).toBe(false);
  });

  it('lets editors accept missing keys only in a file with extends', () => {
    const file = z.fromJSONSchema(fileJsonSchema() as never);
    const accepts = (more: object): boolean =>
      file.safeParse({ config: { [CONFIG_KEY]: { nodes: [{ name: 'n1', role: 'manager' }], ...more } } }).success;
    const stacks = { web: { variables: { A: 'b' } } };
    expect(accepts({ extends: 'shared.yaml', stacks, machines: { region: 'eu-west-1' } })).toBe(true);
    expect(accepts({ extends: 'shared.yaml', stacks: { web: { variabels: {} } } })).toBe(false);
    // Zod doesn't apply `required` in a schema without a type.
    expect(fileJsonSchema()).toHaveProperty(
      ['properties', 'config', 'properties', CONFIG_KEY, 'anyOf'],
      [
        expect.objectContaining({ required: ['machines', 'nodes'] }),
        { required: ['extends', 'nodes'] },
        expect.objectContaining({ required: ['target'] }),
        expect.objectContaining({ required: ['extends'] }),
      ],
    );
  });

  it('lets editors accept the file of a guest', () => {
    const stacks = { 'shop-{environment}': { compose: 'compose.yaml', secrets: { key: { secure: 'v1:abc' } } } };
    const https = { sites: { '{environment}.example.dev': 'shop-{environment}_web:8080' } };
    const backup = { volumes: { 'shop-{environment}_data': false } };
    const settings = { target: 'infra/staging', temporary: true, stacks, https, backup };
    const file = z.fromJSONSchema(fileJsonSchema() as never);
    expect(file.safeParse({ config: { [CONFIG_KEY]: settings } }).error?.issues).toBeUndefined();
  });

  it('has no example of a key that doesn’t exist', () => {
    const used = new Set(keys.map(({ example }) => example));
    expect(Object.entries(examples).filter(([, example]) => !used.has(example))).toEqual([]);
  });
});
