/** Parses an environment file, for information that Pulumi doesn't pass on and for scripts that run before Pulumi. */
import { type Document, isAlias, isMap, isScalar, isSeq, type YAMLMap } from 'yaml';
import { isRecord, isRecordOrList } from '../../core/records';
import { parseYaml, YamlError, type ParsedYaml } from '../../core/yaml-documents';

/** The one key of an environment file that the project reads. */
export const CONFIG_KEY = 'swarm:environment';

/** Lists the environments whose files are among these. */
export function environmentsAmong(files: readonly string[]): string[] {
  return files.flatMap((file) => /^Pulumi\.(.+)\.yaml$/.exec(file)?.[1] ?? []);
}

/** The file isn't valid YAML, has more than one document, or is beyond a limit. */
export class EnvironmentFileError extends Error {}

/**
 * Parses the text of an environment file.
 * @throws EnvironmentFileError with the line number, but no content, which may be secret
 */
export function parseEnvironmentFile(text: string): Record<string, unknown> {
  return parseEnvironmentDocument(text).value;
}

/**
 * Parses the text of an environment file, also to a document that can be changed.
 * @throws EnvironmentFileError with the line number, but no content
 */
export function parseEnvironmentDocument(text: string): { document?: Document; value: Record<string, unknown> } {
  try {
    // Merges keys as Pulumi does.
    const parsed = parseYaml(text, { merge: true });
    const { documents, slip, lineOf } = parsed;
    if (slip) throw slip;
    const [error] = documents.flatMap(({ errors }) => errors);
    if (error) throw new YamlError(`not valid YAML (${error.code})`, lineOf(error.pos[0]));
    const [first, second] = documents;
    if (second) throw new YamlError(SECOND_DOCUMENT, lineOf(second.range?.[0] ?? 0));
    const value = valueOf(first?.contents, parsed);
    return { document: first, value: isRecord(value) ? value : {} };
  } catch (error) {
    throw error instanceof YamlError ? new EnvironmentFileError(`line ${error.line}: ${error.message}`) : error;
  }
}

const SECOND_DOCUMENT = 'a second YAML document begins here; an environment file must have only one';

/** Returns the value of `swarm:environment` from a parsed file. */
export function environmentIn(file: Record<string, unknown>): unknown {
  return isRecord(file.config) ? file.config[CONFIG_KEY] : undefined;
}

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

/**
 * Returns true if commands ask before they remove or stop something. `down` and `off` don't validate the file, so a
 * mistyped value counts as true.
 * @param environment the value of `swarm:environment`
 */
export function wantsConfirmation(environment: unknown): boolean {
  return isRecord(environment) && environment.confirm !== undefined && environment.confirm !== false;
}
