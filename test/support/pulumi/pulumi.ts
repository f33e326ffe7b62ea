/**
 * Runs the pulumi command. The Automation API would start it three more times after each `up`, to read outputs and
 * history. Each start takes 1 s of processor time, mostly to derive the key for the state's secrets.
 */
import { spawn } from 'node:child_process';
import { tmpdir } from 'node:os';
import { type EngineEvent } from '@pulumi/pulumi/automation';
import { EventLog } from '../../../command/project/pulumi/event-log';
import { projectRoot } from '../plugin';

export interface PulumiOptions {
  /** Additional environment variables. */
  environment?: Record<string, string>;
  /** Called with Pulumi's output, including standard error. */
  onOutput?: (text: string) => void;
  /** Called with each event during an operation. */
  onEvent?: (event: EngineEvent) => void;
  /** Sends SIGINT, like Ctrl-C, when aborted. */
  interrupt?: AbortSignal;
  /** A command that starts Pulumi, with its arguments. Default: none. */
  wrapper?: readonly string[];
}

/**
 * Pulumi's process begins with 15 garbage collections for a heap of a few megabytes: 0.1 to 0.4 s of a processor. With
 * this setting there are two.
 */
const FEW_COLLECTIONS = { GOGC: '400' };

/** Runs a command in the project's folder. @returns its standard output @throws Error if it fails */
export async function pulumi(args: readonly string[], options: PulumiOptions = {}): Promise<string> {
  const { environment = {}, onOutput, onEvent, interrupt, wrapper = [] } = options;
  const events = onEvent && new EventLog(onEvent, tmpdir());
  const [program, ...before] = [...wrapper, 'pulumi'];
  const child = spawn(program, [...before, ...args, '--non-interactive', ...(events?.args ?? [])], {
    cwd: projectRoot,
    env: { ...process.env, ...FEW_COLLECTIONS, ...environment, ...EventLog.variables },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const stop = (): void => void child.kill('SIGINT');
  interrupt?.addEventListener('abort', stop, { once: true });
  const [output, errors] = [child.stdout, child.stderr].map((stream) => {
    const chunks: string[] = [];
    stream.setEncoding('utf8').on('data', (text: string) => {
      chunks.push(text);
      onOutput?.(text);
    });
    return chunks;
  });
  try {
    const code = await new Promise<number | null>((resolve, reject) => {
      child.once('error', reject).once('close', resolve);
    });
    if (code === 0) return output?.join('') ?? '';
    throw new Error(`pulumi ${args[0] ?? ''} ended with ${String(code)}\n${errors?.join('') ?? ''}`);
  } finally {
    interrupt?.removeEventListener('abort', stop);
    events?.close();
  }
}
