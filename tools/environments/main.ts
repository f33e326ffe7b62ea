/**
 * Reads environment files for scripts, and changes the encryption salt in them.
 * `list <folder>`: prints one line for each environment, with tabs between name, kind of machines, lab, autolock, the
 * reason if the file is invalid, checkpoints and confirm. `parts <file>`: prints its nodes and stacks.
 * `add-salt <file> <other>`: copies the salt from the other file. `remove-salt <file>`.
 */
import { readdirSync, readFileSync, realpathSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readText } from '../../core/read-text';
import { decodeText } from '../../core/text-encoding';
import { saltIn, withoutSalt, withSalt } from './salt';
import { removablePartsIn, settingsIn } from './settings';

const NAME = /^Pulumi\.(.+)\.yaml$/;

function list(folder: string): void {
  for (const file of readdirSync(folder).sort()) {
    const name = NAME.exec(file)?.[1];
    if (name !== undefined) console.log([name, ...describe(join(folder, file))].join('\t'));
  }
}

function describe(file: string): string[] {
  const read = readText(file);
  if ('failure' in read) return ['-', '-', 'no', read.failure];
  try {
    const { kind, lab, autolock, checkpoints, confirm } = settingsIn(read.text);
    return [kind || '-', lab || '-', autolock ? 'yes' : 'no', '', checkpoints ? 'yes' : 'no', confirm ? 'yes' : 'no'];
  } catch (error) {
    return ['-', '-', 'no', error instanceof Error ? error.message : String(error)];
  }
}

function printParts(file: string): void {
  const read = readText(file);
  if ('failure' in read) throw new Error(`${file}: ${read.failure}`);
  console.log(removablePartsIn(read.text).join('\n'));
}

/** Edits a file atomically, and only if its text changes. */
function change(file: string, edit: (text: string) => string): void {
  const decoded = decodeText(readFileSync(file));
  if (!decoded) throw new Error(`${file}: not text in UTF-8; save it in that encoding`);
  const text = edit(decoded.text);
  if (text === decoded.text) return;
  const place = realpathSync(file);
  const partial = `${place}.${process.pid}`;
  writeFileSync(partial, decoded.encode(text), { mode: statSync(place).mode });
  renameSync(partial, place);
}

function main([command, file = '', other = '']: string[]): void {
  if (command === 'list') list(file);
  if (command === 'parts') printParts(file);
  if (command === 'remove-salt') change(file, withoutSalt);
  if (command !== 'add-salt') return;
  const salt = saltIn(readFileSync(other, 'utf8'));
  change(file, (text) => (salt === undefined || saltIn(text) !== undefined ? text : withSalt(text, salt)));
}

try {
  main(process.argv.slice(2));
} catch (error) {
  console.error(`error: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}
