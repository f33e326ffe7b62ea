/** The labels of nodes that say where volumes are (marks.ts). */
import type { ApiNode, ServiceSpec } from '../../../docker/types';
import { isFolder, localNames, volumeMounts, writesTo } from './local';
import { liveLabel, pinLabel } from './marks';
import type { Placement } from './plan';

/** For each label key, the nodes that must have the label. All other nodes lose it. */
export type LabelledNodes = ReadonlyMap<string, readonly Pick<ApiNode, 'ID'>[]>;

/** Returns the nodes as they are once they have these labels. */
export function withNodeLabels(nodes: readonly ApiNode[], wanted: LabelledNodes): ApiNode[] {
  return nodes.map((node) => {
    const kept = Object.entries(node.Spec.Labels ?? {}).filter(([key]) => !wanted.has(key));
    const added = keysOf(node, wanted).map((key) => [key, 'true'] as const);
    return { ...node, Spec: { ...node.Spec, Labels: Object.fromEntries([...kept, ...added]) } };
  });
}

/** Lists the labels that a node must have. */
export function keysOf({ ID }: ApiNode, wanted: LabelledNodes): string[] {
  return [...wanted].filter(([, nodes]) => nodes.some((node) => node.ID === ID)).map(([key]) => key);
}

/** Returns the labels for the pins of a stack, and for the live copies of its volumes. */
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
