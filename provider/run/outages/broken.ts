/** Skips a node whose machine answers but is broken, as unreachable.ts skips one that is off. */
import { Failure, reportText, StepError } from '../../../core/errors';
import { environmentOf } from '../../../core/state/urn';
import type { MachineEndpoint, ManagerEndpoint } from '../../../core/swarm/endpoints';
import type { Fault } from '../../../core/swarm/examination/evidence';
import { addressOf } from '../../../core/swarm/nodes';
import { firstToEnd, pause } from '../../../core/time-limit';
import { Examination, PATIENT } from '../../../operations/examination';
import type { OperationContext } from '../../protocol/resource';
import type { RunParts } from '../run';
import { warnOfUnreachable } from './unreachable';

type Machine = MachineEndpoint & { managers?: readonly ManagerEndpoint[] };

/** Most nodes are back before they would be examined. */
const EXAMINE_EVERY_SECONDS = 4;

/**
 * Tries to bring back a node that was down before the run. Gives up as soon as the machine shows a final fault.
 * @param consequence what it means for the resource if the node stays down, for the warning
 * @returns undefined, after a warning, if the work has failed and the node is still Down
 */
export async function unlessBroken<T>(
  run: RunParts<'access' | 'downNodes' | 'failures' | 'notices'>,
  machine: Machine,
  consequence: string,
  context: OperationContext,
  work: (context: OperationContext) => Promise<T>,
): Promise<T | undefined> {
  const { name } = machine;
  let fault: Fault | undefined;
  const watch = async (signal: AbortSignal): Promise<never> => {
    fault = await lastingFault(run, machine, { ...context, signal });
    throw new Error('the machine has a final fault');
  };
  try {
    return await firstToEnd(context.signal, [(signal) => work({ ...context, signal }), watch]);
  } catch (error) {
    context.signal.throwIfAborted();
    if (!fault && !(error instanceof StepError)) throw error;
    fault ??= await finalFault(run, machine, context);
    const failure = fault ? new Failure({ subject: name, cause: fault.cause, fix: fault.fix }) : (error as StepError);
    if ((await run.downNodes.nodeOf(name, context, 0))?.Status.State !== 'down') throw failure;
    warnOfUnreachable(run, name, failure.message, consequence, context);
    return undefined;
  }
}

/** Returns the text for a machine on which Docker can't work; undefined for any other. */
export async function brokenEngine(
  run: RunParts<'access' | 'downNodes'>,
  machine: MachineEndpoint,
  context: OperationContext,
): Promise<string | undefined> {
  const fault = (await faultsOf(run, machine, context)).find(({ isFinal, step }) => isFinal ?? step);
  return fault && reportText({ subject: machine.name, cause: fault.cause, fix: fault.fix });
}

/** Waits for a final fault. It has to be seen twice, as the work may just be ending it; a hang has lasted long enough. */
async function lastingFault(
  run: RunParts<'access' | 'downNodes'>,
  machine: Machine,
  context: OperationContext,
): Promise<Fault> {
  let earlier: Fault | undefined;
  for (;;) {
    await pause(EXAMINE_EVERY_SECONDS, context.signal);
    const fault = await finalFault(run, machine, context);
    if (fault && (earlier ?? fault.step === 'restart')) return fault;
    earlier = fault;
  }
}

async function finalFault(
  run: RunParts<'access' | 'downNodes'>,
  machine: Machine,
  context: OperationContext,
): Promise<Fault | undefined> {
  return (await faultsOf(run, machine, context)).find(({ isFinal }) => isFinal);
}

/** Examines the managers too, to find out whether the machine reaches them. */
async function faultsOf(
  { access, downNodes }: RunParts<'access' | 'downNodes'>,
  { name, connection, managers = [] }: Machine,
  { signal, urn }: OperationContext,
): Promise<Fault[]> {
  const entries = await downNodes.byMachine({ signal });
  const entry = entries.get(name.toLowerCase());
  const own = { name, connection, address: entry ? addressOf(entry) : '', role: 'worker' };
  const others = managers.filter((one) => one.name !== name).map((manager) => ({ ...manager, role: 'manager' }));
  const logIn = (one: MachineEndpoint) => access.ssh(one, { signal, status: () => undefined, mayBeDown: true });
  const listed = Promise.resolve(entries.size > 0 ? [...entries.values()] : undefined);
  const examination = new Examination(
    [own, ...others],
    listed,
    { logIn, signal, environment: environmentOf(urn) },
    PATIENT,
  );
  return (await examination.machines)[0]?.faults ?? [];
}
