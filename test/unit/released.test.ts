/** What released versions offered (test/released), which programs and environment files were written against. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { isRecord } from '../../core/records';
import { schema } from '../../provider/schema';
import { RELEASED, RELEASES } from '../support/released/fixtures';

const ROOT = path.join(__dirname, '../..');

type Schema = Record<string, unknown>;

const read = (...file: string[]): Schema => JSON.parse(readFileSync(path.join(...file), 'utf8')) as Schema;

/** Every place that a JSON Schema has a key or a fixed value for: `nodes[].role`, `nodes[].role=manager`. */
function placesIn(schema: Schema): Set<string> {
  const places = new Set<string>();
  const walk = (part: unknown, at: string, open: readonly string[]): void => {
    if (!isRecord(part)) return;
    const reference = typeof part.$ref === 'string' ? part.$ref : undefined;
    if (reference !== undefined && !open.includes(reference)) {
      const target = reference
        .split('/')
        .slice(1)
        .reduce<unknown>((inside, key) => (isRecord(inside) ? inside[key] : undefined), schema);
      walk(target, at, [...open, reference]);
    }
    for (const [key, value] of Object.entries(isRecord(part.properties) ? part.properties : {})) {
      places.add(`${at}.${key}`);
      walk(value, `${at}.${key}`, open);
    }
    for (const value of [part.enum, part.const].flat())
      if (value !== undefined) places.add(`${at}=${JSON.stringify(value)}`);
    for (const union of [part.anyOf, part.oneOf, part.allOf].flat()) walk(union, at, open);
    walk(part.items, `${at}[]`, open);
    walk(part.additionalProperties, `${at}.*`, open);
  };
  walk(schema, '', []);
  return places;
}

const missing = (before: Iterable<string>, now: ReadonlySet<string>): string[] =>
  [...before].filter((place) => !now.has(place));

describe.each(RELEASES)('what %s offered', (release) => {
  const from = path.join(RELEASED, release);

  test('in environment files still exists, every key and every fixed value', () => {
    const before = placesIn(read(from, 'environment.schema.json'));
    expect(before.size).toBeGreaterThan(100);
    expect(missing(before, placesIn(read(ROOT, 'docs/environment.schema.json')))).toEqual([]);
  });

  test('in the provider’s schema still exists, and no further argument is required', () => {
    const [before, now] = [read(from, 'provider.schema.json'), JSON.parse(schema('0')) as Schema];
    // The first release named types without their package, and referred to them with it.
    const tokenOf = (name: string): string => (name.includes(':') ? name : `swarm:index:${name}`);
    const partsOf = (schema: Schema): [string, Schema][] =>
      ['resources', 'types']
        .flatMap((kind) => Object.entries(schema[kind] as Record<string, Schema>))
        .map(([name, part]) => [tokenOf(name), part]);
    const keysOf = (parts: [string, Schema][]): string[] =>
      parts.flatMap(([name, part]) =>
        ['inputProperties', 'properties'].flatMap((side) =>
          Object.keys((part[side] as Schema | undefined) ?? {}).map((key) => `${name} ${side} ${key}`),
        ),
      );
    const requiredBy = (parts: [string, Schema][]): string[] =>
      parts.flatMap(([name, { requiredInputs = [] }]) => (requiredInputs as string[]).map((key) => `${name} ${key}`));
    expect(missing(keysOf(partsOf(before)), new Set(keysOf(partsOf(now))))).toEqual([]);
    const names = new Set(partsOf(before).map(([name]) => name));
    const kept = partsOf(now).filter(([name]) => names.has(name));
    expect(missing(requiredBy(kept), new Set(requiredBy(partsOf(before))))).toEqual([]);
  });
});

describe('the type checker', () => {
  let folder: string;
  let errors: string[];

  // One run for both tests, as it takes seconds.
  beforeAll(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'exports-'));
    for (const release of RELEASES) {
      for (const [module, names] of Object.entries(read(RELEASED, release, 'exports.json'))) {
        // With isolatedModules, exporting a class or function again fails if only its type is left.
        const text = `export { ${(names as string[]).join(', ')} } from ${JSON.stringify(path.join(ROOT, module))};`;
        writeFileSync(path.join(folder, `exported-${release}-${module.replace('/', '-')}.ts`), text);
      }
    }
    // Only provider/library.test.ts installs this package.
    const server = 'class Server { constructor(name: string, args: object); ipv4Address: Output<string> }';
    const hcloud = `declare module '@pulumi/hcloud' { import { Output } from '@pulumi/pulumi'; export ${server} }`;
    writeFileSync(path.join(folder, 'hcloud.d.ts'), hcloud);
    const settings = {
      extends: path.join(ROOT, 'tsconfig.json'),
      compilerOptions: {
        // Programs import from the clone's root, where they stood.
        rootDirs: [ROOT, ...RELEASES.map((release) => path.join(RELEASED, release, 'programs'))],
        paths: {
          'pulumi-swarm': [path.join(ROOT, 'environment/index.ts')],
          '@pulumi/pulumi': [path.join(ROOT, 'node_modules/@pulumi/pulumi')],
        },
        typeRoots: [path.join(ROOT, 'node_modules/@types')],
      },
      include: ['*.ts', path.join(RELEASED, '*/programs/*.ts'), path.join(ROOT, 'setup/bundles/*.d.ts')],
      exclude: [path.join(ROOT, 'dist')],
    };
    writeFileSync(path.join(folder, 'tsconfig.json'), JSON.stringify(settings));
    const tsc = path.join(ROOT, 'node_modules/.bin/tsc');
    const { status, stdout, stderr } = spawnSync(tsc, ['--project', folder], { cwd: ROOT, encoding: 'utf8' });
    if (status !== 0 && stdout === '') throw new Error(`tsc failed: ${stderr}`);
    errors = stdout.split(/\n(?! )/).filter((error) => error !== '');
  });
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });

  it('finds every name that a release exported from its index files', () => {
    expect(errors.filter((error) => error.includes('/exported-'))).toEqual([]);
  });

  it('accepts the index.ts and the documented programs of every release', () => {
    // Their `nodes[0].host` only fails by noUncheckedIndexedAccess, which the sources need and users don't set.
    const isExpected = (error: string): boolean =>
      /(2900862|a5065711|0f8d9b6f|eeedd1f2)\/programs\/library.ts\(19,71\): error TS2532/.test(error);
    expect(errors.filter((error) => !error.includes('/exported-') && !isExpected(error))).toEqual([]);
  });
});
