/** Skips machines that can't be reached if nothing has to change on them, so that they do not block the others. */
import { StepError, type FailureCode } from '../../../core/errors';
import { type SshConnection } from '../../../core/ssh/session';
import { type MachineEndpoint } from '../../../core/swarm/endpoints';
import { SHORT_TIMEOUTS } from '../../../operations/access/limits';
import { type OperationContext } from '../../protocol/resource';
import { type RunParts } from '../run';

/**
 * Time for the login to a Down node that a change needs. A machine that has just booted is still Down, and busy: with a
 * load of 24 on one processor, a login took 10 s.
 */
const REQUIRED_LOGIN_SECONDS = 15;

/** The failures for which a machine is skipped. A different host key or a refused login is always an error. */
export const UNREACHABLE_CODES: readonly FailureCode[] = ['unreachable', 'dropped', 'time-limit'];

/**
 * Returns true if a machine can't be reached, and logs a warning. Each machine is tried once in a run.
 * @param consequence what this means for the resource, for the warning
 */
export async function isUnreachable(
  run: RunParts<'downNodes' | 'failures' | 'notices'>,
  machine: MachineEndpoint,
  consequence: string,
  context: OperationContext,
): Promise<boolean> {
  const failure = run.failures.ofMachine(machine.name) ?? (await connectionFailure(run, machine, context));
  if (failure === undefined) return false;
  warnOfUnreachable(run, machine.name, failure, consequence, context);
  return true;
}

/** Warns that a machine is skipped, with its failure the first time. Later resources don't try the machine again. */
export function warnOfUnreachable(
  run: RunParts<'failures' | 'notices'>,
  machine: string,
  failure: string,
  consequence: string,
  context: OperationContext,
): void {
  run.failures.record('machine', machine, failure);
  run.notices.markBusy(machine);
  context.warn(run.notices.isFirstTime(failure) ? `${failure}\n  ${consequence}` : consequence);
}

/** True for the failure of a machine that doesn't answer. */
function isUnreachableError(error: unknown): error is StepError {
  return error instanceof StepError && UNREACHABLE_CODES.includes(error.code);
}

/**
 * Logs in to a machine for a change that can't wait for it.
 * @param step the change, such as `changing its engine`
 * @throws StepError with the ways out if the machine's node is Down
 */
export async function requireMachine(
  run: RunParts<'downNodes'>,
  machine: MachineEndpoint,
  step: string,
  context: OperationContext,
): Promise<SshConnection> {
  try {
    return await run.downNodes.logIn(machine, context, REQUIRED_LOGIN_SECONDS);
  } catch (error) {
    const { name } = machine;
    if (!isUnreachableError(error) || !(await run.downNodes.isDown(name, context))) throw error;
    throw new StepError({
      subject: name,
      step,
      code: error.code,
      cause: `the node is Down, and this change can’t wait for it (${error.parts.cause}); nothing was released`,
      fix: `bring ${name} back, or take it out of the environment file; to release a stack meanwhile, use --only`,
    });
  }
}

/** Connects to a machine that may be gone; logs a warning and returns undefined if it can't be reached. */
export async function connectIfReachable(
  run: RunParts<'access' | 'downNodes' | 'failures' | 'notices'>,
  { name, connection }: MachineEndpoint,
  consequence: string,
  context: OperationContext,
): Promise<SshConnection | undefined> {
  const machine = { name, connection: { ...connection, ...SHORT_TIMEOUTS } };
  return (await isUnreachable(run, machine, consequence, context)) ? undefined : run.access.ssh(machine, context);
}

/**
 * Like {@link connectIfReachable}, for a removal. Another host key then means that the machine is gone, with everything
 * on it: it was reinstalled, or a hoster has given its address to somebody else.
 */
export async function connectForRemoval(
  run: RunParts<'access' | 'downNodes' | 'failures' | 'notices'>,
  machine: MachineEndpoint,
  consequence: string,
  context: OperationContext,
): Promise<SshConnection | undefined> {
  try {
    return await connectIfReachable(run, machine, consequence, context);
  } catch (error) {
    if (!(error instanceof StepError) || error.code !== 'host-key') throw error;
    context.warn(`${machine.name} has another host key now, so ${consequence}`);
    return undefined;
  }
}

/** Returns why a machine can't be reached; undefined if it can. */
export async function connectionFailure(
  run: RunParts<'downNodes'>,
  machine: MachineEndpoint,
  context: OperationContext,
): Promise<string | undefined> {
  try {
    await run.downNodes.logIn(machine, context);
    return undefined;
  } catch (error) {
    if (context.signal.aborted || !isUnreachableError(error)) throw error;
    return error.message;
  }
}
