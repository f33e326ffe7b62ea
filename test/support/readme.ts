import { readFileSync } from 'node:fs';
import * as path from 'node:path';

/** Returns the code block of the README that begins with a text. */
export function readmeBlock(start: string): string {
  const blocks = readFileSync(path.join(__dirname, '../../README.md'), 'utf8').split(/^```\w*\n/m);
  const block = blocks.find((text) => text.startsWith(start));
  if (block === undefined) throw new Error(`README.md has no code block that begins with ${start}`);
  return block;
}
