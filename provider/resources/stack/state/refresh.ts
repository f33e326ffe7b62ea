/** Compares a stack's state with the swarm, in a refresh or an import. */
import { isDeepStrictEqual } from 'node:util';
import { commandLine } from '../../../../core/command-line';
import { withFix } from '../../../../core/errors';
import { environmentOf } from '../../../../core/state/urn';
import { crashingServices } from '../../../../core/swarm/services/rollout/crash-loops';
import type { ConnectedMachine } from '../../../../operations/access/access';
import { viewStack } from '../../../../operations/access/services';
import { readRecords } from '../../../../operations/data/record';
import { readHistory } from '../../../../operations/release/history';
import type { Found, OperationContext } from '../../../protocol/resource';
import { storedEntries } from '../data/stored-record';
import { newNameKey } from '../objects';
import { findUnapplied, type RefreshingRun } from '../unapplied';
import { asFound } from './import';
import { observeStack, withoutNewPins } from './observe';
import type { StackInputs, StackOutputs } from './properties';
import { observedReplicas } from './replicas';

/**
 * Returns a stack as it runs; undefined if it has neither services nor recorded data, so that Pulumi forgets it.
 * @param found the inputs of the state, or of an import
 * @param outputs empty in an import
 */
export async function refreshStack(
  id: string,
  found: { inputs: StackInputs } & Pick<Found<StackInputs, StackOutputs>, 'secretPaths'>,
  outputs: Partial<StackOutputs>,
  run: RefreshingRun,
  context: OperationContext,
): Promise<Found<StackInputs, StackOutputs> | undefined> {
  const { access } = run;
  const stored = { id, inputs: found.inputs, outputs: outputs as StackOutputs };
  // The result for a stack that has no services. It stays in the state if it has recorded data, as nothing else would
  // remember that data. Otherwise it is undefined.
  const keptForItsData = (isLost?: true): typeof stored | undefined =>
    outputs.deployed && storedEntries(stored).length > 0
      ? { ...stored, outputs: { ...stored.outputs, observed: {}, isLost } }
      : undefined;
  // The stack's swarm is gone, as an earlier refresh has found, or the managers say now.
  if (outputs.isLost ?? (await access.hasEnded(found.inputs, context))) return keptForItsData(true);
  const manager = await access.liveManager(found.inputs, context);
  const [running, { rolledBackTo }, records, unapplied] = await Promise.all([
    observeStack(manager.api, { name: id, model: found.inputs.model }, context.signal),
    readHistory(manager, id, context),
    readRecords((work) => work(manager), context.signal),
    findUnapplied(id, found.inputs, manager, run, context),
    warnOfCrashLoops(manager, id, context),
  ]);
  if (Object.keys(running).length === 0) return keptForItsData();
  const isImported = outputs.nameKey === undefined && outputs.deployed === undefined;
  const before = isImported
    ? { ...asFound(found.inputs, running), nameKey: newNameKey(), data: '[]' }
    : (outputs as StackOutputs);
  const observed = withoutNewPins(running, before.deployed);
  const isAsDeployed = isDeepStrictEqual(observed, before.deployed);
  const isRecordMissing = !records.has(id) && storedEntries({ ...stored, outputs: before }).length > 0;
  const { replicas } = found.inputs;
  return {
    id,
    ...found,
    inputs: { ...found.inputs, ...(replicas && { replicas: observedReplicas(replicas, observed) }) },
    outputs: {
      ...before,
      observed: isAsDeployed ? undefined : observed,
      unapplied: unapplied.length > 0 ? unapplied : undefined,
      rolledBackTo,
      isRecordMissing: isRecordMissing || undefined,
      isUnchecked: undefined,
    },
  };
}

/** Warns of services that keep crashing. A refresh wouldn't show them otherwise, as their specs are as declared. */
async function warnOfCrashLoops({ api }: ConnectedMachine, stack: string, context: OperationContext): Promise<void> {
  // Only the command's runs have `report`, and the command ends with a health check that shows the crashes.
  if (context.report) return;
  for (const { name, errors } of crashingServices(await viewStack(api, stack, context.signal), Date.now())) {
    const logs = commandLine('logs', environmentOf(context.urn), name);
    context.warn(
      withFix(`${name} keeps crashing: ${errors.join('; ')}`, `look for the cause in the log; see: ${logs}`),
    );
  }
}
