/** Runs `pulumi` for the benchmark, with a separate state. */
import { run, type RunOptions } from './process';
import { type Context } from './ways';

export interface PulumiOptions {
  /** Name of the environment. */
  environment: string;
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

/** Runs `make up` or `make preview`. @returns seconds from start to exit */
export async function make(
  context: Context,
  [target = '', ...args]: string[],
  options: PulumiOptions,
): Promise<number> {
  const words = [target, `ENV=${options.environment}`, `ARGS=${[...args, ...PLAIN_OUTPUT].join(' ')}`];
  return run('make', words, runOptions(context, `make ${target}`, options));
}

function runOptions({ root, signal }: Context, title: string, options: PulumiOptions): RunOptions {
  const { stateFolder, limitSeconds, onStart, env } = options;
  return {
    title,
    cwd: root,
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
      // Required for --event-log.
      PULUMI_DEBUG_COMMANDS: 'true',
      ...env,
    },
  };
}
