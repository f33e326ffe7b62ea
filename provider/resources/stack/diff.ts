/** Collects all differences between a stack's state and its inputs that need a deployment. */
import { type PropertyPath, UNKNOWN } from '../../../core/state/values';
import type { Diff, Existing, PreviewInputs } from '../../protocol/resource';
import { getResolved, valueDiff } from '../../run/inputs';
import { uncheckedDiff } from '../../run/outages/unchecked';
import { hostnameChanges, isOnNewSwarm, stackChanges, volumeChanges } from './changes';
import { rebalanceChanges } from './rebalance';
import { hasFailedDeployment, type StackInputs, type StackOutputs } from './state/properties';
import { withReplicaDrift } from './state/replicas';
import { pullChanges } from './tags';

/**
 * Returns the changes by property path. Another name or swarm replaces the stack. The exception is a stack whose swarm
 * is gone or was restored: it is updated, so that it keeps its record of data.
 */
export function ownChanges(
  old: Existing<StackInputs, StackOutputs>,
  news: PreviewInputs<StackInputs>,
  secretPaths: ReadonlySet<PropertyPath>,
): Diff['changes'] {
  return {
    ...valueDiff('clusterId', old.outputs.clusterId, news.clusterId, {
      replace: !old.outputs.isLost && !isOnNewSwarm(old, news),
    }),
    ...valueDiff('guest', old.inputs.guest, news.guest),
    ...valueDiff('name', old.outputs.name, news.name, { replace: true }),
    // `claims` becomes unknown when Pulumi replaces one of the stack's Claim resources, as another stack takes over
    // what it stands for. Pulumi then asks whether this stack has to be deleted first, and `replace` says yes.
    ...(news.claims === UNKNOWN && valueDiff('claims', old.inputs.claims, UNKNOWN, { replace: true })),
    ...withReplicaDrift(stackChanges(old, news, secretPaths), old.inputs.replicas, getResolved(news.replicas)),
    ...rebalanceChanges(old, news),
    ...pullChanges(old, news),
    ...volumeChanges(old, news),
    ...hostnameChanges(old, news),
    ...uncheckedDiff(old.outputs),
    // A stack that was rolled back is deployed again from its files.
    ...valueDiff('rolledBackTo', old.outputs.rolledBackTo, undefined, { input: false }),
    ...valueDiff('unapplied', old.outputs.unapplied, undefined, { input: false }),
    // A failed deployment is repeated even without any change.
    ...(hasFailedDeployment(old.outputs) && { deployed: { kind: 'update', input: false } as const }),
  };
}
