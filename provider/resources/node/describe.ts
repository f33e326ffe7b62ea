/** Describes the changes of a node for the preview. */
import { UNKNOWN, type Unknown } from '../../../core/state/values';
import { type Existing, type PreviewInputs } from '../../protocol/resource';
import { changeLine } from '../../run/drift';
import { describeIdentity, isResolved } from '../../run/inputs';
import { isLost, withDefaults } from './decide';
import { type NodeInputs, type NodeOutputs } from './properties';

/** Returns the lines for an update of a node, such as `role: worker => manager`. */
export function describeNode(
  news: PreviewInputs<NodeInputs>,
  { inputs, outputs }: Existing<NodeInputs, NodeOutputs>,
): string[] {
  const [wanted, before] = [withDefaults(news), withDefaults(inputs)];
  // Compares the value in the swarm with the next one. If the last run declared the same value, the change is drift.
  const line = (path: string, found?: string, next?: string | Unknown, declaredBefore?: string): string[] => {
    if (next === UNKNOWN) return [`${path}: [unknown]`];
    return found === next ? [] : [changeLine(path, found, next, declaredBefore === next)];
  };
  const labelLines = (): string[] => {
    if (!isResolved(wanted.labels)) return ['labels: [unknown]'];
    const next = wanted.labels as Record<string, string | Unknown>;
    const keys = [...new Set([...Object.keys(outputs.labels), ...Object.keys(next)])].sort();
    return keys.flatMap((key) => line(`labels.${key}`, outputs.labels[key], next[key], before.labels[key]));
  };
  return [
    ...line('name', outputs.name, news.name),
    ...line('role', outputs.role, wanted.role, before.role),
    ...labelLines(),
    ...line('availability', outputs.availability, wanted.availability, before.availability),
    ...describeIdentity(inputs.connection, news.connection, 'it joins again'),
    ...(isLost(outputs) ? [`it was ${outputs.state} in the last run: checking whether it is back`] : []),
  ];
}
