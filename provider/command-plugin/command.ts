/**
 * The resources local.Command and remote.Command in this project's replacement of Pulumi's plugin `command`
 * (provider.ts). Decides which command runs when, and handles its output. A {@link Shell} runs the command.
 */
import { randomBytes } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { version } from '@pulumi/command/package.json';
import { nameOf } from '../../core/state/urn';
import { containsUnknown, UNKNOWN } from '../../core/state/values';
import {
  type CheckFailure,
  type CheckResult,
  type Diff,
  type Existing,
  type OperationContext,
  type PreviewInputs,
  type PropertyChange,
  type Resource,
  type WithUnknowns,
} from '../protocol/resource';

/** Output that is shown while the command runs. */
type Logging = 'stdout' | 'stderr' | 'stdoutAndStderr' | 'none';

/** Inputs of both kinds of commands. */
export interface CommandInputs {
  create?: string;
  update?: string;
  delete?: string;
  triggers?: unknown[];
  stdin?: string;
  environment?: Record<string, string>;
  /** Default: stdoutAndStderr. */
  logging?: Logging;
  /** Default: true. */
  addPreviousOutputInEnv?: boolean;
}

/** Names of these inputs. */
export const COMMON_INPUTS: readonly (keyof CommandInputs)[] = [
  'create',
  'update',
  'delete',
  'triggers',
  'stdin',
  'environment',
  'logging',
  'addPreviousOutputInEnv',
];

export interface CommandOutput {
  stdout: string;
  stderr: string;
}

/** Everything needed to run a command. */
export interface CommandRun<Inputs> {
  command: string;
  inputs: Inputs;
  /** Additional environment variables for the command. */
  environment: Record<string, string>;
  /** Called for each line to show. */
  onStdout?: (line: string) => void;
  onStderr?: (line: string) => void;
  context: OperationContext;
}

export interface RunResult extends CommandOutput {
  /** How the command ended if it failed, such as `exit status 3`. */
  failure?: string;
}

/** Runs commands on this computer or on another machine. */
export interface Shell<Inputs extends CommandInputs> {
  readonly token: string;
  /** Names of the supported inputs. */
  readonly inputs: readonly string[];
  check(inputs: PreviewInputs<Inputs>): CheckFailure[];
  /**
   * Returns the inputs that the state stores in another form, such as a connection with its defaults. Default: none.
   */
  storedInputs?(inputs: PreviewInputs<Inputs>): Pick<CheckResult, 'derived' | 'derivedSecretPaths'>;
  /** Says where the command runs, for messages: `on this computer`. */
  describeLocation(inputs: Inputs): string;
  run(run: CommandRun<Inputs>): Promise<RunResult>;
}

type Outputs<Inputs> = Inputs & CommandOutput;

/** Maximum length of a failed command's output in an error. */
const SHOWN_LINES = 20;

const LOGGING: readonly unknown[] = ['stdout', 'stderr', 'stdoutAndStderr', 'none', undefined, UNKNOWN];

/** Message for features that only the official plugin has. */
export const NOT_OFFERED =
  `not supported by this project's replacement of the plugin "command"; install the official one: ` +
  `pulumi plugin install resource command ${version}`;

export class CommandResource<Inputs extends CommandInputs> implements Resource<Inputs, Outputs<Inputs>> {
  readonly token: string;

  constructor(private readonly shell: Shell<Inputs>) {
    this.token = shell.token;
  }

  check(inputs: PreviewInputs<Inputs>): CheckResult {
    const unsupported = Object.keys(inputs).filter((name) => !this.shell.inputs.includes(name));
    const failures = unsupported.map((property) => ({ property, reason: NOT_OFFERED }));
    if (!LOGGING.includes(inputs.logging)) {
      failures.push({ property: 'logging', reason: `must be one of ${LOGGING.slice(0, 4).join(', ')}` });
    }
    return { failures: [...failures, ...this.shell.check(inputs)], ...this.shell.storedInputs?.(inputs) };
  }

  diff(old: Existing<Inputs, Outputs<Inputs>>, news: PreviewInputs<Inputs>): Diff {
    const changed = changedInputs(old.inputs, news);
    return { changes: Object.fromEntries(changed.map((name) => [name, changeOf(name, old.inputs, news)])) };
  }

  preview(news: PreviewInputs<Inputs>, old?: Existing<Inputs, Outputs<Inputs>>): WithUnknowns<Outputs<Inputs>> {
    const isUnchanged = old && changedInputs(old.inputs, news).length === 0;
    const output = isUnchanged
      ? { stdout: old.outputs.stdout, stderr: old.outputs.stderr }
      : { stdout: UNKNOWN, stderr: UNKNOWN };
    return { ...news, ...output } as WithUnknowns<Outputs<Inputs>>;
  }

  async create(inputs: Inputs, context: OperationContext): Promise<{ id: string; outputs: Outputs<Inputs> }> {
    const id = `${nameOf(context.urn)}${randomBytes(8).toString('hex')}`;
    return { id, outputs: { ...inputs, ...(await this.run('create', inputs.create, inputs, context)) } };
  }

  /** Returns the stored state, as a command leaves nothing that could be read. */
  read(old: {
    id: string;
    inputs: Partial<Inputs>;
    outputs: Partial<Outputs<Inputs>>;
  }): Promise<{ id: string; inputs: Partial<Inputs>; outputs: Outputs<Inputs> }> {
    return Promise.resolve({ ...old, outputs: old.outputs as Outputs<Inputs> });
  }

  async update(
    old: Existing<Inputs, Outputs<Inputs>>,
    inputs: Inputs,
    context: OperationContext,
  ): Promise<Outputs<Inputs>> {
    const step = inputs.update === undefined ? 'create' : 'update';
    return { ...inputs, ...(await this.run(step, inputs[step], inputs, context, old.outputs)) };
  }

  async delete(old: Existing<Inputs, Outputs<Inputs>>, context: OperationContext): Promise<void> {
    await this.run('delete', old.inputs.delete, old.inputs, context, old.outputs);
  }

  /** Marks the whole connection as secret, whatever the program does. */
  secretOutputs(secretInputs: ReadonlySet<string>): ReadonlySet<string> {
    return this.shell.inputs.includes('connection') ? new Set([...secretInputs, 'connection']) : secretInputs;
  }

  /** Runs a command if there is one; otherwise the output stays as it was. */
  private async run(
    step: string,
    command: string | undefined,
    inputs: Inputs,
    context: OperationContext,
    previous: CommandOutput = { stdout: '', stderr: '' },
  ): Promise<CommandOutput> {
    if (command === undefined) return { stdout: previous.stdout, stderr: previous.stderr };
    const { logging = 'stdoutAndStderr' } = inputs;
    const lastLines: string[] = [];
    const show = (streams: Logging[]) => (line: string) => {
      lastLines.push(line);
      if (lastLines.length > SHOWN_LINES) lastLines.shift();
      if (streams.includes(logging)) context.status(line);
    };
    const result = await this.shell.run({
      command,
      inputs,
      environment: environmentOf(inputs, previous),
      onStdout: show(['stdout', 'stdoutAndStderr']),
      onStderr: show(['stderr', 'stdoutAndStderr']),
      context,
    });
    if (result.failure === undefined)
      return { stdout: withoutLineEnd(result.stdout), stderr: withoutLineEnd(result.stderr) };
    // Unlike the official plugin, this doesn't print the command, as scripts are long and may contain secrets.
    throw new Error(
      [`${result.failure}: running the command "${step}" ${this.shell.describeLocation(inputs)}:`, ...lastLines].join(
        '\n',
      ),
    );
  }
}

function environmentOf(inputs: CommandInputs, previous: CommandOutput): Record<string, string> {
  const environment = { ...inputs.environment };
  if (inputs.addPreviousOutputInEnv === false) return environment;
  if (previous.stdout) environment.PULUMI_COMMAND_STDOUT = previous.stdout;
  if (previous.stderr) environment.PULUMI_COMMAND_STDERR = previous.stderr;
  return environment;
}

function changedInputs(old: object, news: object): string[] {
  const [before, after] = [
    new Map<string, unknown>(Object.entries(old)),
    new Map<string, unknown>(Object.entries(news)),
  ];
  const names = [...new Set([...before.keys(), ...after.keys()])];
  return names.filter(
    (name) => containsUnknown(after.get(name)) || !isDeepStrictEqual(before.get(name), after.get(name)),
  );
}

function changeOf(name: string, old: object, news: object): PropertyChange {
  const replace = name === 'triggers';
  if (!(name in old)) return { kind: 'add', replace };
  return { kind: name in news ? 'update' : 'delete', replace };
}

function withoutLineEnd(text: string): string {
  return text.replace(/\n$/, '');
}
