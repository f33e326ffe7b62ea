import * as os from 'node:os';
import * as path from 'node:path';

/** Expands `~` to the home folder. Relative paths stay relative to the project's folder. */
export function expandHome(file: string): string {
  return file === '~' || file.startsWith('~/') ? path.join(homeFolder(), file.slice(1)) : file;
}

export function homeFolder(): string {
  return process.env.HOME ?? os.homedir();
}
