/** The project folder of a command: its environments, its records in `.state`, and Pulumi with its settings. */
import { spawn, spawnSync, type SpawnOptions, type SpawnSyncReturns } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import * as path from 'node:path';
import { environmentsAmong } from '../../config/file/environment-file';
import { PACKAGE } from '../../core/command-line';
import { withFix } from '../../core/errors';
import { ProgramFailure, runProgram, statusUnlessInterrupted, supervise } from '../terminal/process';
import { isAgentGone } from './local-ssh';
import { withoutChecksumWarnings } from './pulumi/messages';
import { relayErrors } from './pulumi/output';
import { pulumiHome, pulumiSettings } from './pulumi/settings';
import { INSTALL_SCRIPT, locateToolchain, requireToolchain, type Toolchain } from './toolchain';

const WRONG_PASSPHRASE =
  'use the passphrase of the checkout that created the environment, as .state/passphrase or PULUMI_CONFIG_PASSPHRASE';

/** Content of the record of an unfinished run that needs no refresh. */
const FAILED_RELEASE = 'failed release\n';

/** A mistake on the command line: printed without a stack trace, with exit status 2. */
export class UsageError extends Error {}

export class Project {
  private toolchain?: Toolchain;
  private hasAgent?: boolean;

  /** @param folder contains Pulumi.yaml */
  constructor(readonly folder: string) {}

  /** Finds the project in this folder or a parent, as Pulumi does. @throws UsageError if there is none */
  static find(from = process.env.SWARM_PROJECT ?? process.cwd()): Project {
    for (let folder = realpathSync(from); ; folder = path.dirname(folder)) {
      if (existsSync(path.join(folder, 'Pulumi.yaml'))) return new Project(folder);
      if (folder === path.dirname(folder)) break;
    }
    throw new UsageError(
      withFix(`there is no Pulumi.yaml in ${from} or a parent folder`, `create a project here: npx ${PACKAGE} init`),
    );
  }

  /** Names of all environments, from their files. */
  get environments(): string[] {
    return environmentsAmong(readdirSync(this.folder)).sort();
  }

  /** Returns the path of a file or folder in `.state`. */
  statePath(...parts: string[]): string {
    return path.join(this.folder, '.state', ...parts);
  }

  /** Installs Pulumi and its plugin if necessary, and these further parts of setup/install. */
  async setUp(...parts: string[]): Promise<void> {
    const env = this.scriptVariables;
    const found = locateToolchain(env);
    const wanted = found.isComplete ? parts : ['toolchain', ...parts];
    const status = wanted.length > 0 ? await runProgram(INSTALL_SCRIPT, wanted, { env }) : 0;
    if (status !== 0) throw new ProgramFailure(status);
    this.toolchain = found.isComplete ? found : undefined;
  }

  /** The variables that the project sets for Pulumi. Installs Pulumi if it is missing, but updates nothing. */
  get settings(): Record<string, string> {
    this.toolchain ??= requireToolchain(this.scriptVariables);
    return pulumiSettings(this.folder, this.toolchain);
  }

  private get scriptVariables(): NodeJS.ProcessEnv {
    return { ...process.env, PULUMI_HOME: pulumiHome(this.folder) };
  }

  /** All variables for Pulumi. */
  get variables(): NodeJS.ProcessEnv {
    this.hasAgent ??= !isAgentGone();
    return { ...process.env, ...this.settings, ...(!this.hasAgent && { SSH_AUTH_SOCK: undefined }) };
  }

  /**
   * Runs `pulumi` and returns its standard output.
   * @throws Error with Pulumi's error message
   */
  pulumi(args: readonly string[], input?: string): string {
    const { status, stdout, stderr } = this.tryPulumi(args, input);
    if (status === 0) return stdout;
    const message = stderr.trim().replace(/^error: /, '');
    throw new Error(stderr.includes('incorrect passphrase') ? withFix(message, WRONG_PASSPHRASE) : message);
  }

  /** Runs `pulumi`, and returns its output even if it fails. */
  tryPulumi(args: readonly string[], input?: string): SpawnSyncReturns<string> {
    const options = { cwd: this.folder, env: this.variables, input, maxBuffer: 2 ** 30 };
    const result = spawnSync('pulumi', args, { ...options, encoding: 'utf8' });
    if (result.error) throw result.error;
    return { ...result, stderr: withoutChecksumWarnings(result.stderr) };
  }

  /** Like {@link tryPulumi}, for a long run: the screen goes on meanwhile. @throws ProgramFailure if it was interrupted */
  async awaitPulumi(args: readonly string[]): Promise<{ status: number; stdout: string; stderr: string }> {
    let [stdout, stderr] = ['', ''];
    const exit = await supervise(() => {
      const child = spawn('pulumi', args, { cwd: this.folder, env: this.variables, stdio: ['ignore', 'pipe', 'pipe'] });
      child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
      child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
      return child;
    });
    return { status: statusUnlessInterrupted(exit), stdout, stderr: withoutChecksumWarnings(stderr) };
  }

  /** Runs `pulumi` in this terminal. @param stdout file descriptor for its standard output @returns its exit status */
  async showPulumi(args: readonly string[], stdout: 1 | 2 = 1): Promise<number> {
    const options: SpawnOptions = { cwd: this.folder, env: this.variables, stdio: ['inherit', stdout, 'pipe'] };
    return statusUnlessInterrupted(await supervise(() => relayErrors(spawn('pulumi', args, options))));
  }

  /** Makes the next `up` refresh the state first. */
  noteUnfinished(environment: string): void {
    mkdirSync(this.statePath('unfinished'), { recursive: true });
    writeFileSync(this.statePath('unfinished', environment), '');
  }

  /** Records that `up` has only failed in a release, which leaves a true state. Follows {@link noteUnfinished}. */
  noteFailedRelease(environment: string): void {
    writeFileSync(this.statePath('unfinished', environment), FAILED_RELEASE);
  }

  /** Returns true if the state may lack what an unfinished run has done. */
  needsRefresh(environment: string): boolean {
    const record = this.statePath('unfinished', environment);
    return existsSync(record) && readFileSync(record, 'utf8') !== FAILED_RELEASE;
  }

  /** Records that `up` has succeeded, or the environment is gone. An interrupted restore is over as well. */
  noteFinished(environment: string): void {
    removeRecord(this.statePath('open', environment));
    for (const folder of ['unfinished', 'restoring']) removeRecord(this.statePath(folder, environment));
  }

  /** Returns true if no `up` has succeeded since {@link noteUnfinished}. */
  isUnfinished(environment: string): boolean {
    return existsSync(this.statePath('unfinished', environment));
  }
}

/** Removes a file, and its folder if that is empty then. */
export function removeRecord(file: string): void {
  rmSync(file, { force: true });
  try {
    rmdirSync(path.dirname(file));
  } catch {
    // It has other records, or doesn't exist.
  }
}
