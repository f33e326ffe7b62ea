/** Skips machines that can't be reached if nothing has to change on them, so that they do not block the others. */
import { StepError, type FailureKind } from '../../core/errors';
import { type SshConnection } from '../../core/ssh/session';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { type Access } from '../../operations/access/access';
import { SHORT_TIMEOUTS } from '../../operations/access/limits';
import { type OperationContext } from '../protocol/resource';
import { type Run } from './run';

/** Not among them: a different host key or a refused login, which are errors. */
export const UNREACHABLE_KINDS: readonly FailureKind[] = ['unreachable', 'dropped', 'time-limit'];

/**
 * Returns true if a machine can't be reached, and logs a warning. Each machine is tried once in a run.
 * @param consequence what this means for the resource, for the warning
 */
export async function isUnreachable(
  run: Run,
  machine: MachineEndpoint,
  consequence: string,
  context: OperationContext,
): Promise<boolean> {
  const failure = run.failures.ofMachine(machine.name) ?? (await connectionFailure(run.access, machine, context));
  if (failure === undefined) return false;
  run.failures.record('machine', machine.name, failure);
  context.warn(run.isFirstTime(failure) ? `${failure}\n  ${consequence}` : consequence);
  return true;
}

/** Connects to a machine that may be gone; logs a warning and returns undefined if it can't be reached. */
export async function connectIfReachable(
  run: Run,
  { name, connection }: MachineEndpoint,
  consequence: string,
  context: OperationContext,
): Promise<SshConnection | undefined> {
  const machine = { name, connection: { ...connection, ...SHORT_TIMEOUTS } };
  return (await isUnreachable(run, machine, consequence, context)) ? undefined : run.access.ssh(machine, context);
}

async function connectionFailure(
  access: Access,
  machine: MachineEndpoint,
  context: OperationContext,
): Promise<string | undefined> {
  try {
    await access.ssh(machine, context);
    return undefined;
  } catch (error) {
    if (context.signal.aborted || !(error instanceof StepError) || !UNREACHABLE_KINDS.includes(error.kind)) throw error;
    return error.message;
  }
}
