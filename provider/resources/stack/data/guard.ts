/** Applies the guard for data (operations/data/guard.ts) to the stacks of a program. */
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

export function attemptedChange(
  stack: string,
  { step, outcome }: Omit<Step, 'subject'>,
  agreements: Agreements,
): AttemptedChange {
  return { subject: `stack ${stack}`, step, outcome, command: agreements.upCommand };
}

/**
 * Returns the swarm's record of a stack, or else the state's, with the policies of this run.
 * @param predecessors services of other stacks whose volumes the stack gets. Default: none
 */
export function currentRecord(
  stored: DataRecord,
  records: ReadonlyMap<string, DataRecord>,
  predecessors: readonly string[] = [],
): DataRecord {
  const inSwarm = records.get(stored.stack)?.entries;
  // The swarm's entries replace the stack's own. Only the state has the entries that it has got from deleted stacks.
  const ofState = stored.entries.filter(({ service }) => !inSwarm || !service.startsWith(`${stored.stack}_`));
  const inherited = [...records.values()].flatMap(({ entries }) =>
    entries.filter(({ service }) => predecessors.includes(service)),
  );
  return { ...stored, entries: [...(inSwarm ?? []), ...ofState, ...inherited] };
}

/** Says what `status` would say about the data, as plain Pulumi has no verdict. */
export function reportData(inventory: Inventory, context: OperationContext): void {
  // The command's screen ends with these findings.
  if (context.report) return;
  for (const finding of dataFindings(context.agreements, inventory))
    context[finding.severity === 'advice' ? 'info' : 'warn'](reportText(finding));
}

/** Moves the files of unnamed volumes to named ones, which outlast the stack, and removes its record. */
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
