/** A temporary Pulumi project that runs the sources of a clone on a given state, with plain `pulumi`. */
import { execFile } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { promisify } from 'node:util';
import { type EngineEvent } from '@pulumi/pulumi/automation';
import { buildSync } from 'esbuild';
import { parse, stringify } from 'yaml';
import { type ExportedState } from '../environment';
import { projectRoot } from '../plugin';
import { pulumi } from '../pulumi/pulumi';
import { keeperVariables, SECRETS_PROVIDER } from '../pulumi/secrets-keeper';

export interface ProjectOptions {
  /** Path of a TypeScript program that is built as if it were the clone's index.ts. Default: the clone's own. */
  program?: string;
  /** Runs operations without a network, and with the stand-in of stand-in.ts for these plugins. */
  isolated?: { standIns: readonly string[] };
  /** Additional environment variables. */
  variables?: Record<string, string>;
  /** The clone. Default: this one. */
  root?: string;
  /** The folder of an existing project. Default: a new project is created. */
  folder?: string;
}

export interface Result {
  /** Everything that Pulumi printed. */
  text: string;
  /** Sorted steps other than `same`, `refresh` and `read`, such as `delete swarm:index:Node n4`. */
  changes: string[];
  /** Number of resources that stay as they are. */
  unchanged: number;
}

/** Without `lab` and `components`, no command of a state can reach the scripts that create and delete machines. */
const NOT_LINKED = /^(\.|Pulumi\.|lab$|components$)/;

export class Project {
  readonly folder: string;

  /** @param stack name of the Pulumi stack */
  constructor(
    public stack: string,
    private readonly options: ProjectOptions = {},
  ) {
    this.folder = options.folder ?? fs.mkdtempSync(path.join(tmpdir(), 'released-'));
    if (options.folder === undefined) this.fillFolder();
  }

  /** Returns this project with another Pulumi stack, which is in the same backend. */
  withStack(stack: string): Project {
    return new Project(stack, { ...this.options, folder: this.folder });
  }

  /** Creates the Pulumi stack. @param state with its secrets in plain text. Default: an empty one */
  async open(state?: ExportedState): Promise<void> {
    await this.pulumi('stack', 'init', '--secrets-provider', SECRETS_PROVIDER);
    if (!state) return;
    const { secrets_providers } = (await this.state()).deployment;
    const imported = { ...state, deployment: { ...state.deployment, secrets_providers } };
    fs.writeFileSync(this.file('state.json'), JSON.stringify(imported));
    await this.pulumi('stack', 'import', '--file', 'state.json');
  }

  /**
   * Writes the environment: into args.json for programs/named.ts, otherwise into the environment file.
   * @param secrets values to encrypt, by their path
   */
  async configure(environment: object, secrets: Record<string, string> = {}): Promise<void> {
    if (this.options.program?.endsWith('/named.ts')) {
      fs.writeFileSync(this.file('args.json'), JSON.stringify(environment));
      return;
    }
    const file = this.file(`Pulumi.${this.stack}.yaml`);
    const written = parse(fs.readFileSync(file, 'utf8')) as object;
    fs.writeFileSync(file, stringify({ ...written, config: { 'swarm:environment': environment } }));
    for (const [place, value] of Object.entries(secrets)) {
      await this.pulumi('config', 'set', '--secret', '--path', `swarm:environment.${place}`, value);
    }
  }

  async unprotectAll(): Promise<void> {
    await this.pulumi('state', 'unprotect', '--all', '--yes');
  }

  async renameStack(name: string): Promise<void> {
    await this.pulumi('stack', 'rename', name);
    this.stack = name;
  }

  /** Runs an operation. @throws Error with Pulumi's output if it fails */
  async run(command: 'preview' | 'up' | 'refresh' | 'destroy' | 'import', ...more: string[]): Promise<Result> {
    const result: Result = { text: '', changes: [], unchanged: 0 };
    const onOutput = (text: string): void => {
      result.text += text;
      if (process.env.E2E_VERBOSE) process.stderr.write(text);
    };
    const onEvent = ({ resourcePreEvent }: EngineEvent): void => {
      if (!resourcePreEvent) return;
      const { op, type, urn } = resourcePreEvent.metadata;
      if (op === 'same') result.unchanged++;
      else if (op !== 'refresh' && op !== 'read')
        result.changes.push(`${op} ${type} ${urn.split('::').slice(3).join('::')}`);
    };
    const args = [command, ...(command === 'preview' ? ['--diff'] : ['--yes', '--skip-preview']), '--color=never'];
    const wrapper = this.options.isolated && ['unshare', '--net', process.execPath, '--import', 'tsx', ISOLATED];
    try {
      const environment = await this.variables();
      await pulumi([...args, ...more, ...this.place], { environment, onOutput, onEvent, wrapper });
    } catch (error) {
      throw new Error(`pulumi ${command} failed:\n${result.text}`, { cause: error });
    }
    result.changes.sort();
    return result;
  }

  /** Returns the state, with its secrets in plain text. */
  async state(): Promise<ExportedState> {
    return JSON.parse(await this.pulumi('stack', 'export', '--show-secrets')) as ExportedState;
  }

  /** Runs a command for the Pulumi stack. @returns its standard output */
  async pulumi(...args: string[]): Promise<string> {
    return pulumi([...args, ...this.place], { environment: await this.variables() });
  }

  /** Runs a subcommand of this clone in the project. @returns its standard output @throws Error if it fails */
  async command(...args: string[]): Promise<string> {
    const env = { ...process.env, ...(await this.variables()), SWARM_PROJECT: this.folder };
    return (await promisify(execFile)(path.join(projectRoot, 'setup/command'), args, { env })).stdout;
  }

  file(name: string): string {
    return path.join(this.folder, name);
  }

  remove(): void {
    fs.rmSync(this.folder, { recursive: true });
  }

  private fillFolder(): void {
    const { root = projectRoot, program, isolated } = this.options;
    for (const name of fs.readdirSync(root).filter((entry) => !NOT_LINKED.test(entry))) {
      fs.symlinkSync(path.join(root, name), this.file(name));
    }
    const settings = parse(fs.readFileSync(path.join(root, 'Pulumi.yaml'), 'utf8')) as Record<string, unknown>;
    if (program !== undefined) settings.main = this.build(program, root);
    if (isolated?.standIns.length) settings.plugins = { providers: this.installStandIns(isolated.standIns) };
    fs.writeFileSync(this.file('Pulumi.yaml'), stringify(settings));
  }

  private get place(): string[] {
    return ['--stack', this.stack, '--cwd', this.folder];
  }

  private async variables(): Promise<Record<string, string>> {
    return { ...(await keeperVariables()), PULUMI_BACKEND_URL: `file://${this.folder}`, ...this.options.variables };
  }

  /** Bundles a program with the sources of the clone, which also stand in for the npm package. @returns its file */
  private build(program: string, root: string): string {
    buildSync({
      stdin: { contents: fs.readFileSync(program, 'utf8'), loader: 'ts', resolveDir: root, sourcefile: program },
      absWorkingDir: root,
      alias: { 'pulumi-swarm': './environment/index.ts' },
      // One folder deep, like dist/, from where the bundle finds out that it is in a clone.
      outfile: this.file('built/program.js'),
      bundle: true,
      platform: 'node',
      external: ['@pulumi/pulumi', '@pulumi/aws', '*.node', 'cpu-features'],
      loader: { '.sh': 'text', '.pl': 'text', '.py': 'text' },
      logLevel: 'silent',
    });
    fs.writeFileSync(this.file('released.js'), "module.exports = require('./built/program.js');");
    return 'released.js';
  }

  /** Writes plugins that refer Pulumi to the server in isolated.ts. @returns their entries for Pulumi.yaml */
  private installStandIns(names: readonly string[]): { name: string; path: string }[] {
    fs.mkdirSync(this.file('stand-ins'));
    for (const name of names) {
      const script = '#!/bin/sh\necho "$STAND_IN_PORT"\nexec sleep 600\n';
      fs.writeFileSync(this.file(`stand-ins/pulumi-resource-${name}`), script, { mode: 0o755 });
    }
    return names.map((name) => ({ name, path: './stand-ins' }));
  }
}

const ISOLATED = path.join(__dirname, 'isolated.ts');

/** Returns the changes that concern more than Pulumi's bookkeeping: all but new components, and those of providers. */
export function realChanges({ changes }: Result): string[] {
  return changes.filter((change) => !/^(\S+ pulumi:providers:|create swarm:index:(Named)?Environment )/.test(change));
}
