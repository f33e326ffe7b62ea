/**
 * Converts a parsed YAML document to plain values. The parser's own `toJS` visits all aliases for each alias, which
 * takes minutes for thousands of nodes that share their labels.
 */
import { isAlias, isMap, isScalar, isSeq, type YAMLMap } from 'yaml';
import { isRecord, isRecordOrList } from '../../core/records';
import { type ParsedYaml, YamlError } from '../../core/yaml-documents';

/** Returns the value of a node. @throws YamlError if an alias has no anchor */
export function valueOf(node: unknown, yaml: ParsedYaml): unknown {
  if (isAlias(node)) {
    const target = yaml.targets.get(node);
    if (target) return valueOf(target, yaml);
    const message = 'an alias has no anchor before it; put text that begins with * in quotes';
    throw new YamlError(message, yaml.lineOf(node.range?.[0] ?? 0));
  }
  if (isMap(node)) return mapping(node, yaml);
  if (isSeq(node)) return node.items.map((item) => valueOf(item, yaml));
  return isScalar(node) ? node.value : node;
}

function mapping({ items }: YAMLMap, yaml: ParsedYaml): Record<string, unknown> {
  const values = new Map<string, unknown>();
  for (const { key, value } of items) {
    const name = valueOf(key, yaml);
    // The parser represents a merge key (`<<`) as a symbol.
    if (typeof name === 'symbol') {
      const merged = [valueOf(value, yaml)].flat().filter(isRecord);
      for (const [other, taken] of merged.flatMap(Object.entries)) if (!values.has(other)) values.set(other, taken);
    } else values.set(isRecordOrList(name) ? '' : String(name), valueOf(value, yaml));
  }
  return Object.fromEntries(values);
}
