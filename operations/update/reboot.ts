/** Reboots a machine after an update of its operating system. */
import { firstLineOf } from '../../core/errors';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { type Access } from '../access/access';
import { waitUntil, type Observation } from '../access/wait';
import { type StepContext } from '../context';
import { powerCommand } from '../power/power-command';

/** Time for a machine to shut down and boot, in seconds. Servers may test their memory for minutes. */
const BOOT_SECONDS = 900;
/** Time for an answer, in seconds: a machine that shuts down may leave its connection open without answering. */
const ANSWER_SECONDS = 10;

/**
 * Reboots a machine and waits until it answers again.
 * @throws StepError if it doesn't come back
 */
export async function reboot(access: Access, machine: MachineEndpoint, context: StepContext): Promise<void> {
  const before = await bootId(access, machine, context);
  const ssh = await access.ssh(machine, context);
  await ssh.run('rebooting', powerCommand('reboot'), { signal: context.signal, timeoutSeconds: ANSWER_SECONDS });
  const wait = {
    machine: machine.name,
    step: 'it to boot',
    limitSeconds: BOOT_SECONDS,
    fix: 'see on its screen or console why it does not boot; when it runs, run this again',
  };
  await waitUntil({ ...wait, intervalMs: 1000 }, context, async (): Promise<Observation<true>> => {
    try {
      const now = await bootId(access, machine, context);
      return now === before ? { pending: 'it is still going down' } : { done: true };
    } catch (error) {
      context.signal.throwIfAborted();
      return { pending: firstLineOf(error) };
    }
  });
}

/** Returns the id that the kernel generates at each boot. */
async function bootId(access: Access, machine: MachineEndpoint, context: StepContext): Promise<string> {
  const ssh = await access.ssh(machine, { ...context, status: () => undefined });
  const options = { signal: context.signal, timeoutSeconds: ANSWER_SECONDS };
  return ssh.run('reading its boot id', 'cat /proc/sys/kernel/random/boot_id', options);
}
