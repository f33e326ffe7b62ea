/** The Pulumi package schema of the provider, from which programs in other languages get their types. */
import { mapValues } from '../core/records';
import { resources, types } from '../core/settings';
import { loginType } from '../core/settings/connection';
import {
  describe,
  setting,
  text,
  type NamedType,
  type Properties,
  type Property,
  type ResourceDefinition,
  type Type,
} from '../core/settings/definition';

type Json = Record<string, unknown>;

/**
 * Properties that the schema requires although the type's definition doesn't, by the name of the type. In TypeScript,
 * `hostKey` is optional, as the component `ExistingMachine` records a missing one. The provider itself needs it.
 */
const ALSO_REQUIRED: Readonly<Record<string, readonly string[]>> = { Connection: ['hostKey'] };

/** The schema as JSON. */
export function schema(version: string): string {
  const login = setting(loginType, 'Login of machines whose connection has none.');
  const organization = setting(
    text,
    'Organization of the stack in Pulumi Cloud, whose state the provider reads. Default: your default organization.',
  );
  const guestOf = setting(
    text,
    'For a Guest, the project and Pulumi stack that own the swarm. Default: this one owns it.',
  );
  return JSON.stringify({
    name: 'swarm',
    version,
    description: 'Docker Swarm as real Pulumi resources: engines, the cluster, nodes and stacks.',
    types: Object.fromEntries(types.map((type) => [`swarm:index:${type.name}`, namedType(type)])),
    provider: { inputProperties: propertiesOf({ login, organization, guestOf }) },
    resources: Object.fromEntries(
      Object.entries(resources).map(([name, definition]) => [`swarm:index:${name}`, resourceType(definition)]),
    ),
  });
}

/** `echoed` are the inputs that are also outputs; `optional` are the outputs that may be absent. */
function resourceType({ description, required, echoed, inputs, outputs, optional }: ResourceDefinition): Json {
  return {
    description,
    inputProperties: propertiesOf({ ...echoed, ...inputs }),
    requiredInputs: required,
    properties: propertiesOf({ ...echoed, ...outputs, ...optional }),
    required: [...required.filter((key) => key in echoed), ...Object.keys(outputs)],
  };
}

/** Returns an enum for a type with `words`, its allowed values, and otherwise an object type. */
function namedType({ name, description, words, properties, required }: NamedType): Json {
  if (!words) {
    const all = [...required, ...(ALSO_REQUIRED[name] ?? [])];
    return { type: 'object', description, properties: propertiesOf(properties), required: all };
  }
  const values = words.map((word) => ({ name: word.charAt(0).toUpperCase() + word.slice(1), value: word }));
  return { type: 'string', description, enum: values };
}

function propertiesOf(properties: Properties): Json {
  return mapValues(properties, property);
}

/** Leaves out defaults, which the provider applies: in the schema, they would become inputs of every program. */
function property(definition: Property): Json {
  const words = definition.kind === 'string' && definition.words ? ` One of: ${definition.words.join(', ')}.` : '';
  const description = describe(definition) + words;
  return { ...typeOf(definition), description, ...(definition.secret && { secret: true }) };
}

function typeOf({ kind, of = [], name = '' }: Type): Json {
  const [first, ...others] = of.map(typeOf);
  switch (kind) {
    case 'named':
      return { $ref: `#/types/swarm:index:${name}` };
    case 'any':
    case 'document':
      return { $ref: 'pulumi.json#/Any' };
    case 'list':
      return { type: 'array', items: first };
    case 'map':
      return { type: 'object', additionalProperties: first };
    case 'union':
      return { oneOf: [first, ...others] };
    default:
      return { type: kind };
  }
}
