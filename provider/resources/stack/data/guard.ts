/**
 * Connects the resource Stack to the guard for data (operations/data/guard.ts). A stack's record of data exists twice:
 * as a config in the swarm, and as a copy in Pulumi's state, which outlives the swarm.
 */
import { type Agreements } from '../../../../core/agreements';
import { reportText, type Step } from '../../../../core/errors';
import type { Inventory } from '../../../../core/swarm/data/inventory';
import type { DataRecord } from '../../../../core/swarm/data/record';
import type { AttemptedChange } from '../../../../core/swarm/data/refusals';
import { viewStack } from '../../../../operations/access/services';
import { secureForRemoval } from '../../../../operations/data/guard';
import { type DataAccess, NodeReader } from '../../../../operations/data/reader';
import { readRecords, removeRecord } from '../../../../operations/data/record';
import { dataFindings } from '../../../../operations/health/workloads/data';
import type { OperationContext } from '../../../protocol/resource';

/** Describes a change of a stack for the guard's refusals, with the command that repeats the change. */
export function attemptedChange(
  stack: string,
  { step, outcome }: Omit<Step, 'subject'>,
  agreements: Agreements,
): AttemptedChange {
  return { subject: `stack ${stack}`, step, outcome, command: agreements.upCommand };
}

/**
 * Returns the swarm's record of a stack, or else the state's, with the policies of this run.
 * @param stored the record from the state
 * @param records the records in the swarm, by stack name
 * @param predecessors services of other stacks whose volumes the stack gets; their entries are added. Default: none
 */
export function currentRecord(
  stored: DataRecord,
  records: ReadonlyMap<string, DataRecord>,
  predecessors: readonly string[] = [],
): DataRecord {
  const inSwarm = records.get(stored.stack)?.entries;
  // If the swarm has a record, it replaces the state's entries for the stack's own services. The entries that the stack
  // has inherited from deleted stacks stay, as only the state has them.
  const ofState = stored.entries.filter(({ service }) => !inSwarm || !service.startsWith(`${stored.stack}_`));
  const inherited = [...records.values()].flatMap(({ entries }) =>
    entries.filter(({ service }) => predecessors.includes(service)),
  );
  return { ...stored, entries: [...(inSwarm ?? []), ...ofState, ...inherited] };
}

/** Logs the findings that `status` would show about a stack's data. Only does so under plain Pulumi. */
export function reportData(inventory: Inventory, context: OperationContext): void {
  // Only the command's runs have `report`, and the command ends with these findings anyway.
  if (context.report) return;
  for (const finding of dataFindings(context.agreements, inventory))
    context[finding.severity === 'advice' ? 'info' : 'warn'](reportText(finding));
}

/**
 * Prepares the removal of a stack: moves the files of its unnamed volumes to named ones, which outlast the stack, and
 * removes its record of data from the swarm.
 */
export async function secureBeforeRemoval(
  stored: DataRecord,
  access: DataAccess,
  isDestroy: boolean,
  context: OperationContext,
): Promise<void> {
  const { stack } = stored;
  const { agreements, onManager } = access;
  const { signal } = context;
  const [records, snapshot] = await Promise.all([
    readRecords(onManager, signal),
    onManager(({ api }) => viewStack(api, stack, signal)),
  ]);
  const record = currentRecord(stored, records);
  const attempted = isDestroy
    ? undefined
    : attemptedChange(stack, { step: 'removing it', outcome: 'it keeps running' }, agreements);
  await secureForRemoval({ record, snapshot, attempted }, access, context);
  await removeRecord(stack, snapshot, onManager, new NodeReader(access.machineOf, signal));
}
