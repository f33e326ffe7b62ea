/** Parses the YAML of a compose file, without replacing variables. */
import type { Tags, YAMLError } from 'yaml';
import { type ParsedYaml, parseYaml, YamlError } from '../../yaml-documents';

/** Removes a value of earlier files. Source: Compose specification, 13-merge.md. */
export const RESET = '!reset';
/** Replaces a value of earlier files instead of merging with it. */
export const OVERRIDE = '!override';

const TAGS: Tags = [RESET, OVERRIDE].flatMap((tag): Tags => [
  { tag, resolve: (text: string) => text },
  { tag, collection: 'map' },
  { tag, collection: 'seq' },
]);

/** After so many errors of syntax, the text is most likely no YAML at all. */
const MAX_ERRORS = 20;

/** Parsed YAML with at most one document, or the problems that prevent the file from being read. */
export type ComposeYaml = ParsedYaml | { problems: YamlError[] };

export function parseComposeYaml(text: string): ComposeYaml {
  try {
    const yaml = parseYaml(text, { merge: false, customTags: TAGS });
    const problems = problemsOf(yaml);
    return problems.length > 0 ? { problems } : yaml;
  } catch (error) {
    if (error instanceof YamlError) return { problems: [error] };
    throw error;
  }
}

function problemsOf({ documents: [first, second], slip, lineOf }: ParsedYaml): YamlError[] {
  // `slip` names a common mistake that has caused the parser's errors, so it is reported instead of them.
  if (slip) return [slip];
  const errors = [...(first?.errors ?? []), ...(first?.warnings ?? [])].slice(0, MAX_ERRORS);
  const problems = errors.map((error) => new YamlError(describeError(error), lineOf(error.pos[0])));
  if (!second) return problems;
  const message =
    'a second YAML document starts here, but a compose file can only have one; move it to a separate file';
  return [...problems, new YamlError(message, lineOf((second.contents ?? second).range?.[0] ?? 0))];
}

function describeError({ code, message }: YAMLError): string {
  // Without the tag, which may be a password.
  if (code === 'TAG_RESOLVE_FAILED')
    return `unknown tag; use ${RESET} or ${OVERRIDE}, or put text that begins with ! in quotes`;
  // YAML reads a star alone, as in `ORIGINS: *`, as an alias with an empty name.
  const isStar = code === 'BAD_ALIAS' && message.includes('empty');
  return `not valid YAML: ${isStar ? 'put * in quotes' : message}`;
}
