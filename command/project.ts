/** The project folder of a command, and the scripts in tools/ that it runs, like the Makefile of a clone does. */
import { spawn, spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, realpathSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import * as path from 'node:path';
import { PACKAGE } from '../core/command-line';

/** Folder of the npm package, or of the clone. In a bundle, this file is in dist/. */
export const home = path.dirname(__dirname);

const SCRIPTS = path.join(home, 'tools');
const ENVIRONMENT_FILE = /^Pulumi\.(.+)\.yaml$/;

/** A mistake on the command line: printed without a stack trace, with exit status 2. */
export class UsageError extends Error {}

export class Project {
  /** @param folder contains Pulumi.yaml */
  constructor(readonly folder: string) {}

  /** Finds the project in this folder or a parent, as Pulumi does. @throws UsageError if there is none */
  static find(from = process.env.SWARM_PROJECT ?? process.cwd()): Project {
    for (let folder = realpathSync(from); ; folder = path.dirname(folder)) {
      if (existsSync(path.join(folder, 'Pulumi.yaml'))) return new Project(folder);
      if (folder === path.dirname(folder)) break;
    }
    throw new UsageError(
      `there is no Pulumi.yaml in ${from} or a parent folder\n  fix: create a project here: npx ${PACKAGE} init`,
    );
  }

  /** Names of all environments, from their files. */
  get environments(): string[] {
    return readdirSync(this.folder)
      .flatMap((file) => ENVIRONMENT_FILE.exec(file)?.[1] ?? [])
      .sort();
  }

  /** Runs a script of tools/ in this terminal. @returns its exit status */
  async run(script: string, args: readonly string[] = []): Promise<number> {
    const child = spawn(path.join(SCRIPTS, script), args, {
      cwd: this.folder,
      env: this.variables,
      stdio: 'inherit',
    });
    // The terminal sends Ctrl-C to the script as well, which ends in its own time.
    const wait = (): void => undefined;
    const stop = (): void => void child.kill('SIGTERM');
    process.on('SIGINT', wait).on('SIGTERM', stop);
    try {
      return await new Promise<number>((resolve, reject) => {
        child.once('error', reject).once('close', (status, signal) => {
          resolve(status ?? 128 + (signal ? constants.signals[signal] : 0));
        });
      });
    } finally {
      process.off('SIGINT', wait).off('SIGTERM', stop);
    }
  }

  /**
   * Runs `pulumi` with the project's settings and returns its standard output.
   * @throws Error with Pulumi's error message
   */
  pulumi(args: readonly string[]): string {
    const { status, stdout, stderr } = this.tryPulumi(args);
    if (status !== 0) throw new Error(stderr.trim().replace(/^error: /, ''));
    return stdout;
  }

  /** Runs `pulumi` with the project's settings, and returns its output even if it fails. */
  tryPulumi(args: readonly string[]): SpawnSyncReturns<string> {
    const result = spawnSync('pulumi', args, {
      cwd: this.folder,
      env: { ...this.variables, ...this.settings() },
      encoding: 'utf8',
      maxBuffer: 2 ** 30,
    });
    if (result.error) throw result.error;
    return result;
  }

  /** Makes the next `up` refresh the state first, as after an unfinished run (note_begin in tools/state.sh). */
  noteUnfinished(environment: string): void {
    mkdirSync(this.unfinishedFolder, { recursive: true });
    writeFileSync(path.join(this.unfinishedFolder, environment), '');
  }

  /** Returns true if no `up` has succeeded since {@link noteUnfinished}. */
  isUnfinished(environment: string): boolean {
    return existsSync(path.join(this.unfinishedFolder, environment));
  }

  private get unfinishedFolder(): string {
    return path.join(this.folder, '.state', 'unfinished');
  }

  private get variables(): NodeJS.ProcessEnv {
    return { ...process.env, SWARM_PROJECT: this.folder };
  }

  /** Returns the variables that tools/env prints for shells. It installs missing parts first. */
  private settings(): Record<string, string> {
    const { status, stdout } = spawnSync(path.join(SCRIPTS, 'env'), {
      env: this.variables,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    if (status !== 0) throw new Error('the set-up for Pulumi failed, see above');
    const lines = stdout.matchAll(/^export (\w+)='((?:[^']|'\\'')*)'$/gm);
    return Object.fromEntries([...lines].map(([, name = '', value = '']) => [name, value.replaceAll(`'\\''`, `'`)]));
  }
}
