import { isReferenceSchema, type JsonSchema } from './schema';

/** Describes a type briefly: `text`, `integer, 1 to 65535`, `list of text`. */
export function typeOf(schema: JsonSchema): string {
  if (schema.const !== undefined) return `\`${schema.const}\``;
  if (isReferenceSchema(schema)) return '[`fromEnvironment`](stacks.md#values-from-ci)';
  if (schema.enum) return schema.enum.map((word) => `\`${word}\``).join(', ');
  if (schema.oneOf?.some(({ properties }) => properties)) return 'keys by kind';
  const choices = schema.oneOf ?? schema.anyOf;
  if (choices) return choices.map(typeOf).join(' or ');
  switch (schema.type) {
    case 'string':
      return 'text';
    case 'integer':
      return `integer${bounds(schema)}`;
    case 'number':
      return `number${bounds(schema)}`;
    case 'boolean':
      return 'boolean';
    case 'array':
      return `list of ${plural(schema.items)}`;
    case 'object':
      return schema.properties ? 'keys' : `${plural(mapped(schema))} by name`;
    default:
      return 'any';
  }
}

function mapped({ additionalProperties }: JsonSchema): JsonSchema | undefined {
  return typeof additionalProperties === 'object' ? additionalProperties : undefined;
}

function plural(schema: JsonSchema = {}): string {
  return schema.properties ? 'entries' : typeOf(schema);
}

function bounds({ minimum, maximum }: JsonSchema): string {
  if (minimum !== undefined && maximum !== undefined) return `, ${minimum} to ${maximum}`;
  if (minimum !== undefined) return `, at least ${minimum}`;
  return maximum === undefined ? '' : `, at most ${maximum}`;
}
