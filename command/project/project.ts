/**
 * The folder of a user's project, as all subcommands use it. It gives the environment files, and runs Pulumi with the
 * project's variables. It also keeps the run records in `.state`, which tell a command how the last run has ended.
 */
import { execFile, spawn, spawnSync, type SpawnOptions, type SpawnSyncReturns } from 'node:child_process';
import { existsSync, readdirSync, realpathSync, rmdirSync, rmSync } from 'node:fs';
import * as path from 'node:path';
import { promisify } from 'node:util';
import { environmentsAmong } from '../../config/file/environment-file';
import { PACKAGE } from '../../core/command-line';
import { usageError, withFix } from '../../core/errors';
import { ProgramFailure, runProgram, statusUnlessInterrupted, supervise } from '../terminal/process';
import { isAgentGone } from './local-ssh';
import { withoutChecksumWarnings } from './pulumi/messages';
import { relayErrors } from './pulumi/output';
import { pulumiHome, pulumiSettings } from './pulumi/settings';
import { SettingsFile } from './settings-file';
import { readUnfinishedRun, type UnfinishedRun, writeUnfinishedRun } from './state/unfinished-record';
import { INSTALL_SCRIPT, locateToolchain, requireToolchain, type Toolchain } from './toolchain';

/** The fix for Pulumi's error "incorrect passphrase". */
const WRONG_PASSPHRASE =
  'use the passphrase of the checkout that created the environment, as .state/passphrase or PULUMI_CONFIG_PASSPHRASE';

export class Project {
  private toolchain?: Toolchain;
  private hasAgent?: boolean;
  private readonly files = new Map<string, SettingsFile>();

  /** @param folder contains Pulumi.yaml */
  constructor(readonly folder: string) {}

  /** Finds the project in this folder or a parent, as Pulumi does. @throws Failure (`usage`) if there is none */
  static find(from = process.env.SWARM_PROJECT ?? process.cwd()): Project {
    for (let folder = realpathSync(from); ; folder = path.dirname(folder)) {
      if (existsSync(path.join(folder, 'Pulumi.yaml'))) return new Project(folder);
      if (folder === path.dirname(folder)) break;
    }
    throw usageError(
      `there is no Pulumi.yaml in ${from} or a parent folder`,
      `create a project here: npx ${PACKAGE} init`,
    );
  }

  /** Names of all environments, from their files. */
  get environments(): string[] {
    return environmentsAmong(readdirSync(this.folder)).sort();
  }

  /** Returns the file of an environment, which is read when it is first needed. */
  fileOf(environment: string): SettingsFile {
    const file = this.files.get(environment) ?? new SettingsFile(this.folder, environment);
    this.files.set(environment, file);
    return file;
  }

  /** Returns the path of a file or folder in `.state`. */
  statePath(...parts: string[]): string {
    return path.join(this.folder, '.state', ...parts);
  }

  /** Returns the path of the record that exists while a deployment runs, and stays if the deployment is killed. */
  pendingRunFile(environment: string): string {
    return this.statePath('open', environment);
  }

  /**
   * Installs Pulumi and its plugin `command` if necessary.
   * @param components what else setup/install should install, such as `lab`
   */
  async setUp(...components: string[]): Promise<void> {
    const env = this.scriptVariables;
    const located = locateToolchain(env);
    const wanted = located.isComplete ? components : ['toolchain', ...components];
    const status = wanted.length > 0 ? await runProgram(INSTALL_SCRIPT, wanted, { env }) : 0;
    if (status !== 0) throw new ProgramFailure(status);
    this.toolchain = located.isComplete ? located : undefined;
  }

  /** The variables that the project sets for Pulumi. Installs Pulumi if it is missing, but updates nothing. */
  get settings(): Record<string, string> {
    this.toolchain ??= requireToolchain(this.scriptVariables);
    return pulumiSettings(this.folder, this.toolchain);
  }

  private get scriptVariables(): NodeJS.ProcessEnv {
    return { ...process.env, PULUMI_HOME: pulumiHome(this.folder) };
  }

  /** All environment variables for Pulumi. SSH_AUTH_SOCK is removed if its agent is gone. */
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

  /**
   * Runs `pulumi` beside other work, without a terminal.
   * @returns its output
   * @throws Error if it fails or is aborted
   */
  async pulumiInBackground(args: readonly string[], signal: AbortSignal): Promise<string> {
    const options = { cwd: this.folder, env: this.variables, maxBuffer: 2 ** 30, signal };
    return (await promisify(execFile)('pulumi', args, options)).stdout;
  }

  /**
   * Like {@link tryPulumi}, but doesn't block this process, so that the screen is updated during a long run.
   * @throws ProgramFailure if it was interrupted
   */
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

  /**
   * Records that a run has begun, or how it has left the environment unfinished, until {@link noteFinished}.
   * A new run doesn't overwrite `unrecorded failure`, a failure that couldn't be stored in the swarm: the new run may
   * leave the failed stack out.
   */
  noteUnfinished(environment: string, kind: UnfinishedRun['kind'] = 'begun'): void {
    if (kind === 'begun' && this.unfinishedRun(environment)?.kind === 'unrecorded failure') return;
    writeUnfinishedRun(this.statePath('unfinished', environment), { kind, since: Date.now() });
  }

  /** Returns undefined if the last run of this checkout has succeeded. */
  unfinishedRun(environment: string): UnfinishedRun | undefined {
    return readUnfinishedRun(this.statePath('unfinished', environment), this.folder, environment);
  }

  /** True if the state may lack what an unfinished run has done. After a failed release alone, the state is correct. */
  needsRefresh(environment: string): boolean {
    const run = this.unfinishedRun(environment);
    return run !== undefined && run.kind !== 'failed release';
  }

  /** Records that `up` has succeeded, or the environment is gone. An interrupted restore is over as well. */
  noteFinished(environment: string): void {
    removeRecord(this.pendingRunFile(environment));
    // `restoring` has the record of an interrupted restore.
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
