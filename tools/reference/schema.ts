/** Generates the JSON schema of environment files from the zod schema that the program uses. */
import * as z from 'zod';
import { canBeSecret } from '../../config/file/encrypted';
import { CONFIG_KEY } from '../../config/file/environment-file';
import { environmentSchema } from '../../config/schema';

/** The subset of JSON Schema (draft 2020-12) that zod generates for environment files. */
export interface JsonSchema {
  type?: string;
  description?: string;
  default?: unknown;
  examples?: unknown[];
  const?: string;
  enum?: string[];
  pattern?: string;
  minimum?: number;
  maximum?: number;
  properties?: Record<string, JsonSchema>;
  additionalProperties?: JsonSchema | boolean;
  required?: string[];
  items?: JsonSchema;
  oneOf?: JsonSchema[];
  anyOf?: JsonSchema[];
  $ref?: string;
  /** Marks the choice of an output or a promise, which only programs have. */
  isDeferred?: true;
}

/** Returns the schema of the value of `swarm:environment`. */
export function environmentJsonSchema(): JsonSchema {
  return JSON.parse(JSON.stringify(argumentsJsonSchema()), (_, value: JsonSchema | null) => {
    if (!value?.anyOf?.[1]?.isDeferred) return value;
    const { anyOf, ...rest } = value;
    return { ...rest, ...anyOf[0] };
  }) as JsonSchema;
}

/** Returns the schema of the arguments of `Environment`. */
export function argumentsJsonSchema(): JsonSchema {
  return z.toJSONSchema(environmentSchema, {
    io: 'input',
    unrepresentable: 'any',
    // Zod adds JavaScript's limits for integers, which mean nothing to users.
    override: ({ jsonSchema }) => {
      if (jsonSchema.maximum === Number.MAX_SAFE_INTEGER) delete jsonSchema.maximum;
      if (jsonSchema.minimum === Number.MIN_SAFE_INTEGER) delete jsonSchema.minimum;
    },
  }) as JsonSchema;
}

/** Returns the schema of a whole file, for editors. */
export function fileJsonSchema(): object {
  const { $schema, $defs, ...environment } = environmentJsonSchema() as JsonSchema & Record<string, unknown>;
  return {
    $schema,
    title: 'An environment: Pulumi.<name>.yaml',
    type: 'object',
    properties: { config: { type: 'object', properties: { [CONFIG_KEY]: allowEncrypted(environment, []) } } },
    $defs,
  };
}

/** The object that `pulumi config set --secret --path` writes instead of a value. */
const ENCRYPTED: JsonSchema = {
  type: 'object',
  properties: { secure: { type: 'string' } },
  required: ['secure'],
  additionalProperties: false,
};

/** Allows encrypted values where the program accepts them. In paths, `*` stands for any name or index. */
function allowEncrypted(schema: JsonSchema, path: string[]): JsonSchema {
  const { properties, items, additionalProperties: others, oneOf, anyOf, ...rest } = schema;
  if (rest.type === 'string') {
    return canBeSecret(path) ? { description: rest.description, anyOf: [rest, ENCRYPTED] } : rest;
  }
  const within = (child: JsonSchema, key: string): JsonSchema => allowEncrypted(child, [...path, key]);
  return {
    ...rest,
    ...(properties && {
      properties: Object.fromEntries(Object.entries(properties).map(([key, child]) => [key, within(child, key)])),
    }),
    ...(items && { items: within(items, '*') }),
    ...(others !== undefined && { additionalProperties: typeof others === 'object' ? within(others, '*') : others }),
    ...(anyOf && { anyOf: anyOf.map((one) => (one.properties ? allowEncrypted(one, path) : one)) }),
    ...(oneOf && { oneOf: oneOf.map((one) => allowEncrypted(one, path)) }),
  };
}
