/** Renders the reference of environment files: every key with type, default, description and example. */
import { stringify } from 'yaml';
import { exampleAt } from './examples';
import type { JsonSchema } from './schema';
import { typeOf } from './types';

/** A section of an environment file with keys. */
interface Part {
  /** For example `nodes[]`, `ssh.jumpHost`, `stacks.<name>`. */
  path: string;
  schema: JsonSchema;
}

/** Returns the reference as Markdown, with one heading for each section of the file. */
export function renderReference(environment: JsonSchema): string {
  const parts = partsOf({ path: '', schema: environment });
  return parts.map(renderPart).join('\n\n');
}

/** A key of an environment file with a simple value. */
export interface Key {
  path: string;
  schema: JsonSchema;
  /** Undefined if the type only allows obvious values. */
  example: unknown;
}

/** Lists all keys with a simple value. */
export function keysOf(environment: JsonSchema): Key[] {
  return partsOf({ path: '', schema: environment }).flatMap(({ path, schema }) =>
    Object.entries(schema.properties ?? {})
      .filter(([, property]) => !inner(property))
      .map(([key, property]) => ({
        path: join(path, key),
        schema: property,
        example: exampleOf(join(path, key), property),
      })),
  );
}

/** Lists a section, followed by the sections inside it. */
function partsOf({ path, schema }: Part): Part[] {
  const below = Object.entries(schema.properties ?? {}).flatMap(([key, property]) => {
    const within = inner(property);
    if (!within) return [];
    return within.schemas.flatMap((one) => {
      const kind = one.properties?.kind?.const;
      const place = `${join(path, key)}${within.suffix}${kind === undefined ? '' : ` (kind: ${kind})`}`;
      return partsOf({ path: place, schema: { description: property.description, ...one } });
    });
  });
  return [{ path, schema }, ...below];
}

/** Returns the objects inside a key, if it contains any. */
function inner(schema: JsonSchema): { suffix: string; schemas: JsonSchema[] } | undefined {
  if (schema.properties) return { suffix: '', schemas: [schema] };
  if (schema.items?.properties) return { suffix: '[]', schemas: [schema.items] };
  const others = typeof schema.additionalProperties === 'object' ? schema.additionalProperties : {};
  const named = (others.anyOf ?? [others]).filter(({ properties }) => properties);
  if (named.length > 0) return { suffix: '.<name>', schemas: named };
  const kinds = (schema.oneOf ?? []).filter(({ properties }) => properties);
  return kinds.length > 0 ? { suffix: '', schemas: kinds } : undefined;
}

function renderPart({ path, schema }: Part): string {
  const title = path === '' ? '## Top level' : `## \`${path}\``;
  const { meaning } = explain(schema);
  const rows = Object.entries(schema.properties ?? {}).map(([key, property]) => [
    `\`${key}\``,
    typeOf(property),
    schema.required?.includes(key) ? '**required**' : defaultOf(property),
    explain(property).meaning,
    inner(property) ? 'below' : `\`${inline(exampleOf(join(path, key), property))}\``,
  ]);
  return [title, meaning, table(['key', 'type', 'default', 'meaning', 'example'], rows)].filter(Boolean).join('\n\n');
}

/** Splits a description into its text and the sentence at the end that states the default. */
function explain({ description = '' }: JsonSchema): { meaning: string; fallback?: string } {
  const at = description.indexOf('Default: ');
  if (at < 0) return { meaning: description };
  return { meaning: description.slice(0, at).trim(), fallback: description.slice(at + 9).replace(/\.$/, '') };
}

function defaultOf(schema: JsonSchema): string {
  const { fallback } = explain(schema);
  if (fallback !== undefined) return fallback;
  const value = schema.default;
  if (value === undefined || (typeof value === 'object' && Object.keys(value ?? {}).length === 0)) return 'none';
  return `\`${inline(value)}\``;
}

/** Returns an example for a key: a defined one, or a value that the type allows. Undefined if there is none. */
function exampleOf(path: string, schema: JsonSchema): unknown {
  const { examples, enum: words, const: only, type, default: value } = schema;
  return (
    examples?.[0] ??
    exampleAt(path) ??
    only ??
    words?.[words.length - 1] ??
    (type === 'boolean' ? value !== true : undefined)
  );
}

function inline(value: unknown): string {
  return stringify(value, { collectionStyle: 'flow', lineWidth: 0, blockQuote: false }).trim();
}

function join(path: string, key: string): string {
  return path === '' ? key : `${path}.${key}`;
}

/** Renders a Markdown table; empty if there are no rows. */
export function table(head: string[], rows: string[][]): string {
  const line = (cells: string[]): string => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return rows.length === 0 ? '' : [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}
