/** Writes files into a user's project, and never overwrites one. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';

export interface NewFile {
  content: string | Buffer;
  mode?: number;
}

/** @param files by their path from `folder` @returns the paths that exist already */
export function writeNewFiles(folder: string, files: Readonly<Record<string, string | NewFile>>): string[] {
  const kept = Object.keys(files).filter((file) => existsSync(path.join(folder, file)));
  for (const [file, given] of Object.entries(files).filter(([name]) => !kept.includes(name))) {
    const { content, mode } = typeof given === 'string' ? { content: given, mode: undefined } : given;
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
    writeFileSync(path.join(folder, file), content, { flag: 'wx', mode });
  }
  return kept;
}

/** Writes new files, and prints a line for each. @returns the paths that exist already */
export function writeAndList(folder: string, files: Readonly<Record<string, string | NewFile>>): string[] {
  const kept = writeNewFiles(folder, files);
  for (const file of Object.keys(files))
    console.log(kept.includes(file) ? `kept  ${file} (exists already)` : `wrote ${file}`);
  return kept;
}
