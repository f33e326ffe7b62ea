/** Renders the reference of environment files: every key with type, description, default and example. */
import { stringify } from 'yaml';
import { exampleOf, join, partsIn, partsOf, type Part } from './keys';
import type { JsonSchema } from './schema';
import { typeOf } from './types';

const LEGEND =
  'Unless it says otherwise, a key is optional, takes text, and has no default. A linked key has its own section.';

/** The example of a key whose value should be encrypted. */
const ENCRYPTED = '{ secure: … }';

const GUESTS = `## Guests and applications

A file with \`target\` has no machines: it deploys to the swarm of another environment. In its keys and texts, \`{environment}\`
stands for the name of its own environment. An \`Application\` takes the same keys, except \`extends\`, \`without\` and \`confirm\`.`;

/** How the default of a node or a jump host begins if it is the value under `ssh`. */
const INHERITED = 'as under `ssh`, otherwise ';

/** Returns the reference as Markdown, with one heading for each section of the file. */
export function renderReference(environment: JsonSchema): string {
  const parts = partsOf({ path: '', schema: environment });
  return parts.map((part, index) => renderPart(part, parts.slice(0, index))).join('\n\n');
}

/** Returns the section about guests. It describes their own keys, and only names those that environments have too. */
export function renderGuestReference(guest: JsonSchema, environment: JsonSchema): string {
  const part = { path: '', schema: guest };
  const own: string[] = [];
  const same: string[] = [];
  const limited: string[] = [];
  for (const [key, { properties = {} }] of Object.entries(guest.properties ?? {})) {
    const theirs = environment.properties?.[key];
    const inner = Object.keys(properties);
    if (!theirs) own.push(key);
    else if (inner.length === Object.keys(theirs.properties ?? {}).length) same.push(key);
    else limited.push(`- \`${key}\`: as above, but only ${codeList(inner)}.\n`);
  }
  return `${GUESTS}\n\n${renderItems(part, own)}- ${codeList(same)}: as above.\n${limited.join('')}`;
}

function codeList(keys: readonly string[]): string {
  return keys.map((key) => `\`${key}\``).join(', ');
}

function renderPart(part: Part, earlier: readonly Part[]): string {
  const { path, schema } = part;
  const level = path.replace('.<name>', '').includes('.') ? '###' : '##';
  const head = path === '' ? ['## Top level', LEGEND] : [`${level} \`${path}\``, explain(schema).meaning];
  return [...head, renderKeys(part, earlier)].filter(Boolean).join('\n\n');
}

/** Lists the keys of a section. A key that an earlier section has too refers to that section. */
function renderKeys(part: Part, earlier: readonly Part[]): string {
  const keys = namesIn(part);
  if (keys.length === 0) return 'This kind has no further keys.';
  const twin = earlier.find((other) => renderItems(other, namesIn(other)) === renderItems(part, keys));
  if (twin) return `The same keys as ${link(twin)}.`;
  for (const other of earlier) {
    const same = keys.filter((key) => renderItem(part, key) === renderItem(other, key));
    const inherited = other.path === 'ssh' ? keys.filter((key) => inherits(part, other, key)) : [];
    // A single key is easier to read in place.
    const shared = inherited.length > 1 ? inherited : same;
    if (shared.length < 2) continue;
    const note = shared === inherited ? ', which also gives their defaults' : '';
    const own = renderItems(
      part,
      keys.filter((key) => !shared.includes(key)),
    );
    return `${own}- ${codeList(shared)}: as under ${link(other)}${note}.`;
  }
  return renderItems(part, keys);
}

/** Lists the names of a section's keys, without `kind`, which is in its heading. */
function namesIn({ schema }: Part): string[] {
  return Object.entries(schema.properties ?? {}).flatMap(([key, property]) =>
    property.const === undefined ? key : [],
  );
}

/** True if a key means the same as under `ssh`, and has the value there as its default. */
function inherits(part: Part, ssh: Part, key: string): boolean {
  const [own, theirs] = [part.schema.properties?.[key], ssh.schema.properties?.[key]];
  if (!own || !theirs) return false;
  const { meaning, fallback } = explain(own);
  return meaning === explain(theirs).meaning && fallback === INHERITED + defaultOf(theirs);
}

function renderItems(part: Part, keys: readonly string[]): string {
  return keys.map((key) => `${renderItem(part, key)}\n`).join('');
}

/** Returns the list item of a key; empty if the section has no such key. */
function renderItem({ path, schema }: Part, key: string): string {
  const property = schema.properties?.[key];
  if (!property) return '';
  const inside = partsIn(join(path, key), property);
  const only = inside.length === 1 ? inside[0] : undefined;
  const { meaning } = explain(property);
  const fallback = defaultOf(property);
  const example = inside.length > 0 ? undefined : usefulExample(join(path, key), property);
  const isSecret = example === ENCRYPTED;
  const kinds = only ? [] : inside.map((kind) => link(kind, kind.schema.properties?.kind?.const));
  const sentences = [
    only && explain(only.schema).meaning === meaning ? '' : meaning,
    kinds.length > 0 && `\`kind\` is one of ${kinds.join(', ')}.`,
    fallback !== 'none' && `Default: ${fallback}.`,
    example !== undefined && !isSecret && `Example: \`${example}\`.`,
  ].filter(Boolean);
  const type = isSecret ? 'secret' : typeOf(property);
  const traits = [!['text', 'keys'].includes(type) && type, schema.required?.includes(key) && '**required**'].filter(
    Boolean,
  );
  const head = `- ${only ? link(only, key) : `\`${key}\``}${traits.length > 0 ? ` (${traits.join('; ')})` : ''}`;
  return sentences.length > 0 ? `${head}: ${sentences.join(' ')}` : head;
}

function link({ path }: Part, text = path): string {
  const anchor = path
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');
  return `[\`${text}\`](#${anchor})`;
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

/** Returns the example of a key, unless its type, description or default shows as much. */
function usefulExample(path: string, schema: JsonSchema): string | undefined {
  if (schema.enum || ['boolean', 'integer', 'number'].includes(schema.type ?? '')) return undefined;
  const example = inline(exampleOf(path, schema));
  const isShown =
    defaultOf(schema).replaceAll('`', '') === example || schema.description?.includes(`such as ${example}`);
  return isShown ? undefined : example;
}

/** Returns a value as one line of YAML, spaced as in the guides: `[a, b]` and `{ a: b }`. */
function inline(value: unknown): string {
  const style = { collectionStyle: 'flow', flowCollectionPadding: !Array.isArray(value) } as const;
  return stringify(value, { ...style, lineWidth: 0, blockQuote: false }).trim();
}
