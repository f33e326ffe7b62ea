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
    // If a port or volume moves to another stack, Pulumi has to check whether this stack is replaced.
    ...(news.claims === UNKNOWN && valueDiff('claims', old.inputs.claims, UNKNOWN, { replace: true })),
    ...withReplicaDrift(stackChanges(old, news, secretPaths), old.inputs.replicas, getResolved(news.replicas)),
    ...rebalanceChanges(old, news),
    ...pullChanges(old, news),
    ...volumeChanges(old, news),
    ...hostnameChanges(old, news),
    ...uncheckedDiff(old.outputs),
    ...valueDiff('rolledBackTo', old.outputs.rolledBackTo, undefined, { input: false }),
    // A failed deployment is repeated even without any change.
    ...(hasFailedDeployment(old.outputs) && { deployed: { kind: 'update', input: false } as const }),
  };
}
