import { readFileSync } from 'node:fs';
import * as path from 'node:path';

/** Returns the code block of the README that begins with a text. @param page another page, by its path in the clone */
export function readmeBlock(start: string, page = 'README.md'): string {
  const blocks = readFileSync(path.join(__dirname, '../..', page), 'utf8').split(/^```\w*\n/m);
  const block = blocks.find((text) => text.startsWith(start));
  if (block === undefined) throw new Error(`${page} has no code block that begins with ${start}`);
  return block;
}
