/** Walks the schema of environment files: its sections and keys. */
import { exampleAt } from './examples';
import { isReferenceSchema, type JsonSchema } from './schema';

/** A section of an environment file with keys. */
export interface Part {
  /** For example `nodes[]`, `ssh.jumpHost`, `stacks.<name>`. */
  path: string;
  schema: JsonSchema;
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
export function partsOf(part: Part): Part[] {
  const below = Object.entries(part.schema.properties ?? {}).flatMap(([key, property]) =>
    partsIn(join(part.path, key), property).flatMap(partsOf),
  );
  return [part, ...below];
}

/** Lists the sections directly inside a key: none for a simple value, and one for each kind if it has kinds. */
export function partsIn(path: string, property: JsonSchema): Part[] {
  const { suffix = '', schemas = [] } = inner(property) ?? {};
  return schemas.map((schema) => {
    const kind = schema.properties?.kind?.const;
    return kind === undefined
      ? { path: `${path}${suffix}`, schema: { description: property.description, ...schema } }
      : { path: `${path}${suffix} (kind: ${kind})`, schema };
  });
}

/** Returns the objects inside a key, if it contains any. */
function inner(schema: JsonSchema): { suffix: string; schemas: JsonSchema[] } | undefined {
  if (schema.properties) return { suffix: '', schemas: [schema] };
  if (schema.items?.properties) return { suffix: '[]', schemas: [schema.items] };
  const others = typeof schema.additionalProperties === 'object' ? schema.additionalProperties : {};
  const named = (others.anyOf ?? [others]).filter(isSection);
  if (named.length > 0) return { suffix: '.<name>', schemas: named };
  const kinds = (schema.oneOf ?? schema.anyOf ?? []).filter(isSection);
  return kinds.length > 0 ? { suffix: '', schemas: kinds } : undefined;
}

function isSection(schema: JsonSchema): boolean {
  return schema.properties !== undefined && !isReferenceSchema(schema);
}

/** Returns an example for a key: a defined one, or a value that the type allows. Undefined if there is none. */
export function exampleOf(path: string, schema: JsonSchema): unknown {
  const { examples, enum: words, const: only, type, default: value } = schema;
  return (
    examples?.[0] ??
    exampleAt(path) ??
    only ??
    words?.[words.length - 1] ??
    (type === 'boolean' ? value !== true : undefined)
  );
}

export function join(path: string, key: string): string {
  return path === '' ? key : `${path}.${key}`;
}
