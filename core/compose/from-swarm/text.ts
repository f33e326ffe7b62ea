/** Formats a compose file as YAML, with the quotes and escapes that make every value read back unchanged. */
import { Document, Pair, Scalar, YAMLMap, YAMLSeq } from 'yaml';
import { printable } from '../../text/printable';
import { isRecord } from '../../records';
import { Variable } from './variables';

/** A file mode, which is written in octal. */
export class FileMode {
  constructor(readonly bits: number) {}
}

/** Removes undefined values, empty lists and empty mappings from a mapping, recursively. */
export function pruned(mapping: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const entries = Object.entries(mapping).flatMap(([key, value]): [string, unknown][] => {
    const inner = isMapping(value) ? pruned(value) : value;
    const isEmpty = (isMapping(inner) || Array.isArray(inner)) && Object.keys(inner).length === 0;
    return inner === undefined || isEmpty ? [] : [[key, inner]];
  });
  return Object.fromEntries(entries);
}

export function composeText(file: Readonly<Record<string, unknown>>): string {
  // Docker reads YAML 1.1, where yes and no need quotes.
  const document = new Document(nodeOf(file), { version: '1.1' });
  const text = document.toString({
    lineWidth: 0,
    singleQuote: true,
    doubleQuotedAsJSON: true,
    nullStr: '',
    directives: false,
  });
  // JSON quoting doesn't escape all characters that YAML forbids. Those characters only occur inside double quotes.
  return text.split('\n').map(printable).join('\n');
}

function nodeOf(value: unknown): unknown {
  if (value instanceof Variable) return new Scalar(`\${${value.name}}`);
  if (value instanceof FileMode) return Object.assign(new Scalar(value.bits), { format: 'OCT' });
  // Doubles each dollar sign, so that it starts no variable. In a replacement, `$$` stands for one.
  if (typeof value === 'string') return textScalar(value.replaceAll('$', '$$$$'));
  if (Array.isArray(value)) return Object.assign(new YAMLSeq(), { items: value.map(nodeOf) });
  if (!isMapping(value)) return new Scalar(value);
  const mapping = new YAMLMap();
  mapping.items = Object.entries(value).map(([key, inner]) => new Pair(textScalar(key), nodeOf(inner)));
  return mapping;
}

/** Returns a scalar on one line, in quotes where some parser could take it for anything but this text. */
function textScalar(text: string): Scalar {
  const scalar = new Scalar(text);
  // Anything but printable ASCII, such as a line break, may need an escape, which only double quotes have.
  if (/[^ -~]/.test(text)) scalar.type = Scalar.QUOTE_DOUBLE;
  // A text that begins like a number, such as `0440` or `22:22`, could be read as one.
  else if (/^[-+]?\.?\d/.test(text)) scalar.type = Scalar.QUOTE_SINGLE;
  return scalar;
}

function isMapping(value: unknown): value is Record<string, unknown> {
  return isRecord(value) && !(value instanceof Variable) && !(value instanceof FileMode);
}
