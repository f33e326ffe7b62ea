/** Writes the node labels that say where volumes are (core/swarm/data/volumes/marks.ts). */
import { keysOf, type LabelledNodes } from '../../core/swarm/data/volumes/labels';
import { type RunOnManager } from '../access/access';
import { changeNode } from '../access/nodes';
import { type StepContext } from '../context';

/** Key of the mutex for reading where volumes are and labelling the nodes accordingly. */
export const VOLUME_LABELS = 'volume labels';

/**
 * Gives each label in `wanted` to exactly the nodes that are listed for it. The nodes that lose labels are changed
 * first. After an interruption, a pinned service may then have no node and wait, but it can't alternate between two
 * copies of its volume.
 */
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
    const presentKeys = Object.keys(Spec.Labels ?? {});
    const added = keys.filter((key) => !presentKeys.includes(key));
    return { ID, added, removed: presentKeys.filter((key) => wanted.has(key) && !keys.includes(key)) };
  });
  for (const { ID, added, removed } of changes.sort((one, other) => other.removed.length - one.removed.length)) {
    if (added.length + removed.length === 0) continue;
    await changeNode(onManager, ID, context, (spec) => {
      const kept = Object.entries(spec.Labels ?? {}).filter(([key]) => !removed.includes(key));
      return { ...spec, Labels: Object.fromEntries([...kept, ...added.map((key) => [key, 'true'] as const)]) };
    });
  }
}
