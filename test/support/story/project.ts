/** A user's project with the packed package. Tests edit its files, and type the commands that users type. */
import { spawn } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { type Document, parseDocument, stringify } from 'yaml';
import { type EventListener, EventLog } from '../../../command/project/pulumi/event-log';
import { type FindingCode } from '../../../operations/health/findings';
import { type Health } from '../../../operations/health/verdict';
import { type VolumeList } from '../../../operations/volumes/list';
import { interrupt, type Interruption } from '../command/clone-command';
import { Installation } from '../installation';
import { projectRoot } from '../plugin';
import { emptyOutcome, type Outcome, record } from '../pulumi/outcome';
import { type Result, succeed } from './result';

/** The result of a command that runs Pulumi, with what Pulumi did. */
export type Run = Result & Outcome;

const SETTINGS = ['config', 'swarm:environment'];

export class Project extends Installation {
  readonly environment = 'production';
  private ownVariables: Record<string, string> = {};
  private hasStack = false;

  /**
   * Returns one of several projects in the folders of an installation, which {@link createFolder} then writes. They share
   * its packages and a backend, but no passphrase.
   * @param name of the folder, and of the Pulumi project
   * @param variables for each command
   */
  static within(installation: Installation, name: string, variables: Record<string, string> = {}): Project {
    const project = new Project(path.join(installation.folder, name));
    project.ownVariables = { PULUMI_CONFIG_PASSPHRASE: `of ${name}`, ...variables };
    return project;
  }

  get name(): string {
    return path.basename(this.folder);
  }

  override get variables(): NodeJS.ProcessEnv {
    return { ...super.variables, ...this.ownVariables };
  }

  /**
   * Installs the working tree, and runs `init`. Commands ask nothing, unless the settings have `confirm`.
   * @param settings the value of `swarm:environment`, in place of what `init` writes
   */
  async create(settings: object): Promise<void> {
    if (!existsSync(path.join(this.folder, 'node_modules'))) await this.installWorkingTree();
    succeed(await this.command(['init', '--managers', '127.0.0.1']));
    this.configure(this.environment, { confirm: false, ...settings });
  }

  /** Writes a project {@link within} an installation that has its packages: the program of `init`, and no environment. */
  createFolder(): this {
    const backend = path.join(this.folder, '../backend');
    mkdirSync(backend, { recursive: true });
    const plugins = { providers: [{ name: 'swarm', path: '.' }] };
    this.write(
      'Pulumi.yaml',
      stringify({ name: this.name, runtime: 'nodejs', plugins, backend: { url: `file://${backend}` } }),
    );
    this.write('index.js', "module.exports = require('pulumi-swarm/program.js');\n");
    this.write('package.json', '{}');
    const plugin = 'pulumi-resource-swarm';
    cpSync(path.join(projectRoot, 'examples/guests/shop', plugin), path.join(this.folder, plugin));
    symlinkSync('../node_modules', path.join(this.folder, 'node_modules'));
    return this;
  }

  /** Replaces `swarm:environment` in the file of any environment, and keeps what Pulumi has added to that file. */
  configure(environment: string, settings: object): void {
    this.edit((file) => {
      file.setIn(SETTINGS, file.createNode(settings));
    }, environment);
  }

  /** Sets a value below `swarm:environment`, as in `set('hosts.firewall.allow', [])`. `undefined` removes it. */
  set(key: string | readonly (string | number)[], value: unknown): void {
    const keys = [...SETTINGS, ...(typeof key === 'string' ? key.split('.') : key)];
    this.edit((file) => {
      if (value !== undefined) file.setIn(keys, file.createNode(value));
      else if (file.hasIn(keys)) file.deleteIn(keys);
    });
  }

  /** Writes `<name>/compose.yaml`, and declares it as a stack. @param settings its other keys in the environment file */
  setStack(name: string, compose: object | string, settings: object = {}): void {
    const file = `${name}/compose.yaml`;
    this.write(file, typeof compose === 'string' ? compose : JSON.stringify(compose));
    this.set(['stacks', name], { compose: file, ...settings });
  }

  /** Runs a line in the shell, as messages print it. It leaves out npx, which takes another second. */
  async type(line: string, variables: Record<string, string> = {}): Promise<Result> {
    const begin = Date.now();
    const result = await this.run('sh', ['-c', line.replaceAll('npx ', 'node_modules/.bin/')], variables);
    // Jest prints nothing until a file is done, which takes minutes.
    const seconds = ((Date.now() - begin) / 1000).toFixed(1);
    process.stderr.write(`  ${seconds} s, status ${result.status}: ${line.replace(/ (-- )?--event-log .*/, '')}\n`);
    return result;
  }

  /** Runs a subcommand, as in `swarm('volumes move shop_data --to node1')`. */
  swarm(words: string, variables: Record<string, string> = {}): Promise<Result> {
    return this.type(`npx pulumi-swarm ${words}`, variables);
  }

  /** Runs a subcommand, and interrupts it once its output matches. @returns the output @throws Error if it ends before */
  cutOff(words: string, at: RegExp, by: Interruption): Promise<string> {
    const options = { cwd: this.folder, env: { ...this.variables, SWARM_VERBOSE: '1' }, detached: true };
    return interrupt(spawn('node_modules/.bin/pulumi-swarm', words.split(' '), options), at, by);
  }

  /** Runs the subcommand `up`. @param options such as `--refresh` */
  up(options = '', variables: Record<string, string> = {}): Promise<Run> {
    return this.withEvents(`npx pulumi-swarm up ${this.environment} ${options} --`, variables);
  }

  /**
   * Runs plain Pulumi, as in `pulumi('up --yes --skip-preview')` or `pulumi('preview --refresh')`. Creates the
   * stack if it doesn't exist yet.
   * @param onEvent gets each event during the run, as for a fault in the middle of a step
   */
  pulumi(words: string, variables: Record<string, string> = {}, onEvent?: EventListener): Promise<Run> {
    const commands = this.hasStack ? [words] : ['stack select --create', words];
    this.hasStack = true;
    const line = [
      'eval "$(npx pulumi-swarm env)"',
      ...commands.map((command) => `pulumi ${command} --stack ${this.environment} --non-interactive`),
    ].join(' && ');
    return this.withEvents(line, { ...variables, ...EventLog.variables }, onEvent);
  }

  /** Returns what `status --json` prints, whether the environment is healthy or not. */
  async status(): Promise<Health> {
    const { stdout, text } = await this.swarm(`status ${this.environment} --json`);
    const health = JSON.parse(stdout) as Partial<Health>;
    if (!health.findings) throw new Error(`status has no verdict:\n${text}`);
    return health as Health;
  }

  /** Returns the codes of the findings that make the environment unhealthy, each once and sorted. */
  async problems(): Promise<FindingCode[]> {
    const { findings } = await this.status();
    return [...new Set(findings.filter(({ severity }) => severity === 'problem').map(({ code }) => code))].sort();
  }

  /** Returns what `volumes --json` prints. @throws Error if a node or the storage of backups doesn't answer */
  async volumes(): Promise<VolumeList> {
    return JSON.parse(succeed(await this.swarm(`volumes ${this.environment} --json`)).stdout) as VolumeList;
  }

  private async withEvents(line: string, variables: Record<string, string>, onEvent?: EventListener): Promise<Run> {
    const outcome = emptyOutcome();
    const events = new EventLog((event) => {
      record(event, outcome);
      onEvent?.(event);
    }, tmpdir());
    const result = await this.type(`${line} ${events.args.join(' ')}`, variables).finally(() => {
      events.close();
    });
    return { ...outcome, ...result, succeeded: result.status === 0 };
  }

  private edit(change: (file: Document) => void, environment: string = this.environment): void {
    const name = `Pulumi.${environment}.yaml`;
    const file = parseDocument(existsSync(path.join(this.folder, name)) ? this.read(name) : '');
    change(file);
    this.write(name, file.toString());
  }
}
