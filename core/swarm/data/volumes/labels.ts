/**
 * Works out which nodes need the labels that say where volumes are. A pin's constraints refer to a label for each
 * service and volume, and a further label marks the live copy of each volume. marks.ts has their names.
 */
import type { ApiNode, ServiceSpec } from '../../../docker/types';
import { isFolder, localNames, volumeMounts, writesTo } from './local';
import { liveLabel, pinLabel } from './marks';
import type { Placement } from './plan';

/** For each label key, the nodes that must have the label. All other nodes lose it. */
export type LabelledNodes = ReadonlyMap<string, readonly Pick<ApiNode, 'ID'>[]>;

/** Returns the nodes as they are once they have these labels. */
export function withNodeLabels(nodes: readonly ApiNode[], wanted: LabelledNodes): ApiNode[] {
  return nodes.map((node) => {
    const unrelated = Object.entries(node.Spec.Labels ?? {}).filter(([key]) => !wanted.has(key));
    const added = keysOf(node, wanted).map((key) => [key, 'true'] as const);
    return { ...node, Spec: { ...node.Spec, Labels: Object.fromEntries([...unrelated, ...added]) } };
  });
}

/** Lists the labels that a node must have. */
export function keysOf({ ID }: ApiNode, wanted: LabelledNodes): string[] {
  return [...wanted].filter(([, nodes]) => nodes.some((node) => node.ID === ID)).map(([key]) => key);
}

/**
 * Returns the node labels for a stack's pins, and for its live copies. A volume's live copy is on the nodes of the
 * pinned services that write to it.
 * @param specs all services of the stack
 * @param placements the pinned services, each with its volumes and nodes
 */
export function labelsOfPlacements(specs: readonly ServiceSpec[], placements: readonly Placement[]): LabelledNodes {
  const labels = new Map<string, readonly ApiNode[]>();
  for (const { spec, volumes, nodes } of placements)
    for (const volume of volumes) labels.set(pinLabel(spec.Name, volume), nodes);
  const written = localNames(specs.flatMap(volumeMounts).filter(({ isWritable }) => isWritable));
  for (const volume of written.filter((name) => !isFolder(name))) {
    const writers = placements.filter(({ spec, volumes }) => volumes.includes(volume) && writesTo(spec, volume));
    labels.set(
      liveLabel(volume),
      writers.flatMap(({ nodes }) => nodes),
    );
  }
  return labels;
}
