/** Fails if an import of the product goes against the order of the folders (folder-order.ts). */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import * as path from 'node:path';
import { importProblem } from './folder-order';

const PRODUCT = ['command', 'environment', 'config', 'components', 'provider', 'operations', 'core'];

function importsOf(file: string): string[] {
  const found = readFileSync(file, 'utf8').matchAll(/(?:from |import\(|require\()'(\.[^']*)'/g);
  return [...found].map(([, relative = '']) => {
    const target = path.join(path.dirname(file), relative);
    return existsSync(path.join(target, 'index.ts')) ? path.join(target, 'index') : target;
  });
}

for (const folder of PRODUCT) {
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    if (!name.endsWith('.ts')) continue;
    const file = path.join(folder, name);
    for (const target of importsOf(file)) {
      const problem = importProblem(file, target);
      if (problem === undefined) continue;
      console.error(`${file} imports ${target}: ${problem}`);
      process.exitCode = 1;
    }
  }
}
