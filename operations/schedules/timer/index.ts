/** Removes the timers that start scheduled jobs. The resource Scheduler sets them up. */
import { hostCall, type HostScript } from '../../../core/hosts/script';
import { type SshConnection } from '../../../core/ssh/session';
import paths from './paths.sh';
import removeScript from './remove.sh';

const REMOVE_SECONDS = 120;

/** Returns the script that removes a stack's timer from a manager. */
export function noTimer(stack: string): HostScript {
  return { script: paths + removeScript, variables: { STACK: stack } };
}

export async function removeTimers(ssh: SshConnection, stacks: readonly string[], signal: AbortSignal): Promise<void> {
  const { command, stdin } = hostCall(ssh.machine, stacks.map(noTimer), REMOVE_SECONDS);
  await ssh.run('removing the timers of schedules', command, { stdin, signal, timeoutSeconds: REMOVE_SECONDS });
}
