/** Runs `pulumi` for the benchmark, with a separate state. */
import { EventLog } from '../../command/project/pulumi/event-log';
import { run, type RunOptions } from './process';
import { type Context } from './ways';

export interface PulumiOptions {
  /** Name of the environment. */
  environment: string;
  /** Default: the project of the npm package. */
  folder?: string;
  /** Folder of the state. */
  stateFolder: string;
  limitSeconds: number;
  onStart?: (pid: number) => void;
  /** Additional settings for Pulumi. Default: none. */
  env?: Record<string, string>;
}

const PLAIN_OUTPUT = ['--non-interactive', '--color', 'never'];

/** @returns seconds from start to exit */
export async function pulumi(context: Context, args: string[], options: PulumiOptions): Promise<number> {
  const words = [...args, '--stack', options.environment, ...PLAIN_OUTPUT];
  return run('pulumi', words, runOptions(context, `pulumi ${args[0] ?? ''}`, options));
}

/** Runs `pulumi-swarm up`. @returns seconds from start to exit */
export async function commandUp(context: Context, args: string[], options: PulumiOptions): Promise<number> {
  return command(context, ['up', options.environment, '--', ...args, ...PLAIN_OUTPUT], options);
}

/** Runs `pulumi-swarm`. @returns seconds from start to exit */
export async function command(context: Context, words: string[], options: PulumiOptions): Promise<number> {
  return run('node_modules/.bin/pulumi-swarm', words, runOptions(context, `pulumi-swarm ${words[0] ?? ''}`, options));
}

function runOptions({ project, signal }: Context, title: string, options: PulumiOptions): RunOptions {
  const { folder = project, stateFolder, limitSeconds, onStart, env } = options;
  return {
    title,
    cwd: folder,
    limitSeconds,
    signal,
    onStart,
    // After the first SIGINT, Pulumi cancels the provider's operations and waits for them.
    endWith: 'SIGINT',
    graceSeconds: 20,
    env: {
      PULUMI_BACKEND_URL: `file://${stateFolder}`,
      PULUMI_CONFIG_PASSPHRASE: 'of the benchmark',
      PULUMI_CONFIG_PASSPHRASE_FILE: undefined,
      ...EventLog.variables,
      ...env,
    },
  };
}
