/**
 * The building blocks with which the files of this folder define the settings of the provider's resources. A setting
 * has a type, a description and maybe a default. The provider's schema and the TypeScript types are made from them.
 */
import { mapValues } from '../records';

/** The type of a value. */
export interface Type {
  /** `document`: a file, given as its text or as an object. `named`: a {@link NamedType}. */
  readonly kind: 'string' | 'integer' | 'boolean' | 'any' | 'document' | 'list' | 'map' | 'union' | 'named';
  /** What is in a list or map; the alternatives of a union. */
  readonly of?: readonly Type[];
  /** Name of a {@link NamedType}. */
  readonly name?: string;
  /** The only texts allowed. */
  readonly words?: readonly string[];
}

export interface Details {
  /**
   * Used when the setting is left out. A default that isn't one value, such as "all nodes", stands in the description.
   */
  readonly default?: string | number | boolean | string[];
  /** Shown in the reference of environment files. */
  readonly example?: unknown;
  /** Pulumi encrypts it. */
  readonly secret?: true;
  /** Programs have to give the value itself, not an output of another resource. */
  readonly plain?: true;
}

export interface Property extends Type, Details {
  readonly description: string;
}

export type Properties = Readonly<Record<string, Property>>;

/** Defines a setting of a type, such as `list(text)`. */
export function setting<More extends Details>(type: Type, description: string, more?: More): Property & More {
  return { ...type, description, ...more } as Property & More;
}

export const text: Type = { kind: 'string' };
export const integer: Type = { kind: 'integer' };
export const boolean: Type = { kind: 'boolean' };
export const any: Type = { kind: 'any' };
export const document: Type = { kind: 'document' };
export const textOrInteger: Type = { kind: 'union', of: [integer, text] };
export const list = (of: Type): Type => ({ kind: 'list', of: [of] });
export const map = (of: Type): Type => ({ kind: 'map', of: [of] });
export const oneOf = (...words: string[]): Type => ({ kind: 'string', words });

/** A type with a name of its own in the schema: an object, or a choice of a few words. */
export interface NamedType<All extends Properties = Properties> extends Type {
  readonly name: string;
  readonly description: string;
  readonly properties: All;
  readonly required: readonly string[];
}

export function object<All extends Properties>(
  name: string,
  description: string,
  properties: All,
  required: readonly (keyof All & string)[] = [],
): NamedType<All> {
  return { kind: 'named', name, description, properties, required };
}

export function choice(name: string, description: string, ...words: string[]): NamedType {
  return { kind: 'named', name, description, words, properties: {}, required: [] };
}

/** The inputs and outputs of a resource. */
export interface ResourceDefinition {
  readonly description: string;
  readonly required: readonly string[];
  /** Inputs that the resource shows again among its outputs under the same name. */
  readonly echoed: Properties;
  readonly inputs: Properties;
  readonly outputs: Properties;
  /** Outputs that can be absent. */
  readonly optional?: Properties;
}

/** Returns the description with the default at its end, as users read it. */
export function describe({ description, default: value }: Property): string {
  if (value === undefined) return description;
  return `${description} Default: ${Array.isArray(value) ? value.join(', ') : value}.`;
}

/** Returns the defaults of an object's properties, by name. */
export function defaultsOf<All extends Properties>({
  properties,
}: NamedType<All>): { [Key in keyof All]: All[Key]['default'] } {
  return mapValues(properties, (property) => property.default) as { [Key in keyof All]: All[Key]['default'] };
}
