/** Generates the JSON schema of environment files from the zod schema that the program uses. */
import * as z from 'zod';
import { canBeSecret } from '../../config/file/encrypted';
import { CONFIG_KEY } from '../../config/file/environment-file';
import { NOT_SHARED } from '../../config/file/shared';
import { environmentSchema } from '../../config/schema';
import { guestSchema } from '../../config/schema/application';
import { mapValues } from '../../core/records';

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
  /** Marks a choice that only programs have, such as an output, with its type in TypeScript. */
  programType?: string;
}

/** True for `{ fromEnvironment: NAME }`, which is one value and no section. */
export function isReferenceSchema({ properties = {} }: JsonSchema): boolean {
  return 'fromEnvironment' in properties;
}

/** Returns the schema of the value of `swarm:environment`. */
export function environmentJsonSchema(): JsonSchema {
  return withoutProgramTypes(argumentsJsonSchema());
}

/** Returns the schema of the value of `swarm:environment` in the file of a guest. */
export function guestJsonSchema(): JsonSchema {
  return withoutProgramTypes(argumentsJsonSchema(guestSchema));
}

function withoutProgramTypes(schema: JsonSchema): JsonSchema {
  return JSON.parse(JSON.stringify(schema), (_, value: JsonSchema | null) => {
    if (!value?.anyOf?.some(({ programType }) => programType)) return value;
    const { anyOf, ...rest } = value;
    const inFiles = anyOf.filter(({ programType }) => !programType);
    return inFiles.length === 1 ? { ...rest, ...inFiles[0] } : { ...value, anyOf: inFiles };
  }) as JsonSchema;
}

/** Returns the schema of a component's arguments. @param settings default: those of `Environment` */
export function argumentsJsonSchema(settings: z.ZodType = environmentSchema): JsonSchema {
  return z.toJSONSchema(settings, {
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
  const guest = guestJsonSchema();
  const propertyNames = { enum: Object.keys(guest.properties ?? {}) };
  const settings = {
    // One list of keys serves both kinds of file, so that editors complete them before the kind is clear.
    ...allowPlaceholder(allowEncrypted(partial({ ...environment, properties: allKeys() }), [])),
    anyOf: [
      requiredKeys(environment),
      { required: ['extends', 'nodes'] },
      { ...requiredKeys(guest), propertyNames },
      { required: ['extends'], propertyNames },
    ],
  };
  return {
    $schema,
    title: 'An environment: Pulumi.<name>.yaml',
    type: 'object',
    properties: { config: { type: 'object', properties: { [CONFIG_KEY]: settings } } },
    $defs,
  };
}

/** Returns the top-level keys of environments and guests. The sections of a guest have a subset of an environment's keys. */
function allKeys(): Record<string, JsonSchema> {
  const { properties = {} } = environmentJsonSchema();
  const ofGuests = Object.entries(guestJsonSchema().properties ?? {}).filter(([key]) => !(key in properties));
  return { ...properties, ...Object.fromEntries(ofGuests) };
}

/** Returns the schema of a shared file, for editors. */
export function sharedJsonSchema(): object {
  const { $schema } = environmentJsonSchema() as JsonSchema & Record<string, unknown>;
  const keys = Object.keys(allKeys()).filter((key) => !Object.hasOwn(NOT_SHARED, key));
  const settings = `environment.schema.json#/properties/config/properties/${CONFIG_KEY}/properties`;
  return {
    $schema,
    title: 'Settings that environments share by extends',
    type: 'object',
    properties: Object.fromEntries(keys.map((key) => [key, { $ref: `${settings}/${key}` }])),
    additionalProperties: false,
  };
}

/** Lets any text with `{environment}` pass a pattern, as a guest's settings are checked after that is replaced. */
function allowPlaceholder(schema: JsonSchema): JsonSchema {
  const widen = (key: string, value: unknown): unknown =>
    key === 'pattern' && typeof value === 'string' ? `${value}|\\{environment\\}` : value;
  return JSON.parse(JSON.stringify(schema), widen) as JsonSchema;
}

/** Lets mappings lack keys, which another file may have. Lists aren't merged, so their items stay complete. */
function partial(schema: JsonSchema): JsonSchema {
  if (isReferenceSchema(schema)) return schema;
  const { properties, additionalProperties: others, oneOf, anyOf, ...rest } = schema;
  delete rest.required;
  const choices = oneOf ?? anyOf;
  return {
    ...rest,
    ...(properties && { properties: mapValues(properties, partial) }),
    ...(others !== undefined && { additionalProperties: typeof others === 'object' ? partial(others) : others }),
    // Without its kind, a mapping may match several choices.
    ...(choices && { anyOf: choices.map(partial) }),
  };
}

/** Returns a schema that only demands the keys which {@link partial} makes optional; undefined if there are none. */
function requiredKeys({
  required,
  properties = {},
  additionalProperties: others,
  const: only,
  ...rest
}: JsonSchema): JsonSchema | undefined {
  const inner = Object.entries(mapValues(properties, requiredKeys)).filter(([, child]) => child);
  const ofOthers = typeof others === 'object' ? requiredKeys(others) : undefined;
  const choices = (rest.oneOf ?? rest.anyOf ?? [])
    .filter((choice) => !isReferenceSchema(choice))
    .flatMap((choice) => requiredKeys(choice) ?? []);
  const schema = {
    ...(required && { required }),
    ...(only !== undefined && { const: only }),
    ...(inner.length > 0 && { properties: Object.fromEntries(inner) as Record<string, JsonSchema> }),
    ...(ofOthers && { additionalProperties: ofOthers }),
    ...(choices.length > 0 && { anyOf: choices }),
  };
  return Object.keys(schema).length > 0 ? schema : undefined;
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
  if (anyOf?.some(isReferenceSchema)) return canBeSecret(path) ? { ...schema, anyOf: [...anyOf, ENCRYPTED] } : schema;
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
