/**
 * Skips a node whose machine answers over SSH but is broken, as unreachable.ts skips a machine that is off. While the
 * resources Engine and Node try to bring a Down node back, this file examines the machine. A "final" fault is one with
 * which the node won't become Ready however long the run waits.
 */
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

/** Pause before each examination. Most nodes are back before the first one. */
const EXAMINE_EVERY_SECONDS = 4;

/**
 * Runs `work`, which tries to bring back a node that was Down before the run. Aborts it as soon as the machine shows a
 * final fault.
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
    // The 0 asks for a new node list instead of a cached one, as the node may have come back meanwhile.
    const node = await run.downNodes.nodeOf(name, context, 0);
    if (node?.Status.State !== 'down') throw failure;
    warnOfUnreachable(run, name, failure.message, consequence, context);
    return undefined;
  }
}

/**
 * Returns why Docker can't work on a machine: its first fault that is final, or that has a step of `repair`. Undefined
 * if it has no such fault.
 */
export async function brokenEngine(
  run: RunParts<'access' | 'downNodes'>,
  machine: MachineEndpoint,
  context: OperationContext,
): Promise<string | undefined> {
  const fault = (await faultsOf(run, machine, context)).find(({ isFinal, step }) => isFinal ?? step);
  return fault && reportText({ subject: machine.name, cause: fault.cause, fix: fault.fix });
}

/**
 * Examines the machine again and again, until two examinations in a row find a final fault. One isn't enough, as the
 * work may just be fixing the fault. The exception is a hang, whose repair is `restart`: it has lasted long enough when
 * it is first found.
 */
async function lastingFault(
  run: RunParts<'access' | 'downNodes'>,
  machine: Machine,
  context: OperationContext,
): Promise<Fault> {
  let earlier: Fault | undefined;
  for (;;) {
    await pause(EXAMINE_EVERY_SECONDS, context.signal);
    const fault = await finalFault(run, machine, context);
    if (fault && (earlier !== undefined || fault.step === 'restart')) return fault;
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

/** Returns the faults of a machine. Examines the managers too, to find out whether the machine reaches them. */
async function faultsOf(
  { access, downNodes }: RunParts<'access' | 'downNodes'>,
  { name, connection, managers = [] }: Machine,
  { signal, urn }: OperationContext,
): Promise<Fault[]> {
  const entries = await downNodes.byMachine({ signal });
  const entry = entries.get(name.toLowerCase());
  // `role` only counts if the swarm lists no entry for the machine.
  const examined = { name, connection, address: entry ? addressOf(entry) : '', role: 'worker' };
  const otherManagers = managers.filter((one) => one.name !== name).map((manager) => ({ ...manager, role: 'manager' }));
  const logIn = (one: MachineEndpoint) => access.ssh(one, { signal, status: () => undefined, mayBeDown: true });
  const listed = Promise.resolve(entries.size > 0 ? [...entries.values()] : undefined);
  const examination = new Examination(
    [examined, ...otherManagers],
    listed,
    { logIn, signal, environment: environmentOf(urn) },
    PATIENT,
  );
  return (await examination.machines)[0]?.faults ?? [];
}
