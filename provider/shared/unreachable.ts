/** Skips machines that can't be reached if nothing has to change on them, so that they do not block the others. */
import { StepError, type FailureKind } from '../../core/errors';
import { type OperationContext } from '../protocol/resource';
import { type Access } from './access';
import { type MachineEndpoint } from './endpoints';

/** Not among them: a different host key or a refused login, which are errors. */
export const UNREACHABLE_KINDS: readonly FailureKind[] = ['unreachable', 'dropped', 'time-limit'];

/**
 * Returns true if a machine can't be reached, and logs a warning. Each machine is tried once in a run.
 * @param consequence what this means for the resource, for the warning
 */
export async function isUnreachable(
  access: Access,
  machine: MachineEndpoint,
  consequence: string,
  context: OperationContext,
): Promise<boolean> {
  const { run } = access;
  const failure = run.failures.ofMachine(machine.name) ?? (await connectionFailure(access, machine, context));
  if (failure === undefined) return false;
  run.failures.record('machine', machine.name, failure);
  context.warn(run.isFirstTime(failure) ? `${failure}\n  ${consequence}` : consequence);
  return true;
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
