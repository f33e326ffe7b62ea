/** Writes the node labels that say where volumes are (core/swarm/data/volumes/marks.ts). */
import { keysOf, type LabelledNodes } from '../../core/swarm/data/volumes/labels';
import { type RunOnManager } from '../access/access';
import { changeNode } from '../access/nodes';
import { type StepContext } from '../context';

/** Key of the mutex for reading where volumes are and labelling the nodes accordingly. */
export const VOLUME_LABELS = 'volume labels';

/** Removes labels first: after an interruption, a service may wait, but can't alternate between two copies. */
export async function labelNodes(
  onManager: RunOnManager,
  wanted: LabelledNodes,
  context: Pick<StepContext, 'signal' | 'status'>,
): Promise<void> {
  if (wanted.size === 0) return;
  const nodes = await onManager(({ api }) => api.nodes({}, { signal: context.signal }));
  const changes = nodes.map((node) => {
    const { ID, Spec } = node;
    const keys = keysOf(node, wanted);
    const found = Object.keys(Spec.Labels ?? {});
    const added = keys.filter((key) => !found.includes(key));
    return { ID, added, removed: found.filter((key) => wanted.has(key) && !keys.includes(key)) };
  });
  for (const { ID, added, removed } of changes.sort((one, other) => other.removed.length - one.removed.length)) {
    if (added.length + removed.length === 0) continue;
    await changeNode(onManager, ID, context, (spec) => {
      const kept = Object.entries(spec.Labels ?? {}).filter(([key]) => !removed.includes(key));
      return { ...spec, Labels: Object.fromEntries([...kept, ...added.map((key) => [key, 'true'] as const)]) };
    });
  }
}
