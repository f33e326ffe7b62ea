/** test-files.ts <part>: prints the files that Jest runs for a part of tools/test. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(__dirname, '..');

/** The one test of `make test` on lab machines. It runs alone, as it asserts how long requests wait. */
const SWARM = 'test/e2e/swarm.test.ts';

/** Returns the files of a part, as paths from the root of the clone. Any other name is a folder in test/. */
export function filesOf(part: string): string[] {
  switch (part) {
    case 'swarm':
      return [SWARM];
    case 'guarantees': {
      const first = new Set(testsOfGuarantees().map(([file]) => file));
      return ['system', 'provider'].flatMap(filesOf).filter((file) => first.has(file));
    }
    case 'rest': {
      const quick = filesOf('guarantees');
      return ['system', 'provider', 'browser', 'e2e'].flatMap(filesOf).filter((file) => !quick.includes(file));
    }
    default:
      return readdirSync(join(ROOT, 'test', part), { recursive: true, encoding: 'utf8' })
        .map((file) => `test/${part}/${file}`)
        .filter((file) => file.endsWith('.test.ts') && file !== SWARM);
  }
}

/** Returns the test files that docs/guarantees.md names for each guarantee. `make test` runs the first of each. */
export function testsOfGuarantees(): string[][] {
  const page = readFileSync(join(ROOT, 'docs/guarantees.md'), 'utf8');
  const tables = [...page.matchAll(/^\| guarantee .*\n.*\n((?:\|.*\n)+)/gm)];
  const rows = tables.flatMap(([, table = '']) => table.trimEnd().split('\n'));
  return rows.map((row) => (row.match(/[\w./-]+\.test\.ts/g) ?? []).map((file) => `test/${file}`));
}

if (require.main === module) console.log(filesOf(process.argv[2] ?? '').join('\n'));
