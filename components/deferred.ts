import type * as pulumi from '@pulumi/pulumi';
import { STAND_IN } from '../core/compose/load';
import { overrideName } from '../core/compose/merge/overrides';
import type { ComposeFile } from '../core/compose/parse';
import type { Path } from '../core/compose/yaml/source';
import { isRecord, mapValues } from '../core/records';

/** A value that is only known later, once other resources exist. */
export type Deferred<Value> = pulumi.Output<Value> | Promise<Value>;

/** Returns true for outputs and promises. Doesn't load Pulumi's SDK, which the command and the provider do without. */
export function isDeferred(value: unknown): value is Deferred<unknown> {
  return isRecord(value) && (typeof value.apply === 'function' || typeof value.then === 'function');
}

/** Returns a text that is known already; undefined for one that is only known later. */
export function knownText(value: pulumi.Input<string> | undefined): string | undefined {
  return typeof value === 'string' ? value : undefined;
}

/** Returns those of the texts that are known already. */
export function knownTexts(texts: Readonly<Record<string, pulumi.Input<string>>>): Record<string, string> {
  return Object.fromEntries(Object.entries(texts).filter((entry): entry is [string, string] => !isDeferred(entry[1])));
}

/** Returns a compose object as text without its outputs, and the places of these outputs, which also serve as their names. */
export function ownText(specification: object): Required<Pick<ComposeFile, 'text' | 'given' | 'unknown'>> {
  const given: { name: string; path: Path }[] = [];
  const own = (value: unknown, path: Path): unknown => {
    if (isDeferred(value)) {
      given.push({ name: JSON.stringify(path), path });
      return STAND_IN;
    }
    if (Array.isArray(value)) return value.map((item, index) => own(item, [...path, index]));
    if (!isRecord(value)) return value;
    return mapValues(value, (item, key) => own(item, [...path, key]));
  };
  return { text: JSON.stringify(own(specification, [])), given, unknown: given.map(({ name }) => name) };
}

/** Returns the overrides of services with a stand-in for each image that is only known later, and the parser's names for those. */
export function knownOverrides<Override extends { image?: pulumi.Input<string> }>(
  given: Readonly<Record<string, Override>>,
): { overrides: Record<string, Omit<Override, 'image'> & { image?: string }>; unknown: string[] } {
  const later = Object.keys(given).filter((service) => isDeferred(given[service]?.image));
  return {
    overrides: mapValues(given, ({ image, ...others }) => ({
      ...others,
      ...(image !== undefined && { image: knownText(image) ?? 'unknown' }),
    })),
    unknown: later.map((service) => overrideName(service, 'image')),
  };
}

/** Returns true if `compose` of a stack names files, and false if it is a compose object. */
export function namesFiles(compose: unknown): compose is string | readonly string[] {
  return typeof compose === 'string' || Array.isArray(compose);
}
