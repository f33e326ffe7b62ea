/**
 * Helps to check a stack before Pulumi has created anything. A user's program may put outputs and promises into its
 * settings. The compose parser can't wait for them, so it gets a stand-in for each, and a list of the names that are
 * unknown.
 */
import type * as pulumi from '@pulumi/pulumi';
import { STAND_IN } from '../core/compose/load';
import { overrideName } from '../core/compose/merge/overrides';
import type { ComposeFile } from '../core/compose/parse';
import type { Path } from '../core/compose/yaml/source';
import { isRecord, mapValues } from '../core/records';

/** A value that is only known later, once other resources exist. */
export type Deferred<Value> = pulumi.Output<Value> | Promise<Value>;

/** True for outputs and promises. It doesn't use Pulumi's SDK, which the command and the provider don't load. */
export function isDeferred(value: unknown): value is Deferred<unknown> {
  return isRecord(value) && (typeof value.apply === 'function' || typeof value.then === 'function');
}

/** Returns a text that is known already; undefined for one that is only known later. */
export function knownText(value: pulumi.Input<string> | undefined): string | undefined {
  return typeof value === 'string' ? value : undefined;
}

/** Returns the entries whose values are plain strings, and leaves out outputs and promises. */
export function knownTexts(texts: Readonly<Record<string, pulumi.Input<string>>>): Record<string, string> {
  return Object.fromEntries(Object.entries(texts).filter((entry): entry is [string, string] => !isDeferred(entry[1])));
}

/**
 * Converts a compose file that a program gives as an object into text for the parser, with a stand-in for each output.
 * `given` has the path of each stand-in. That path is also its name in `unknown`: `["services","web","image"]`.
 */
export function textWithStandIns(specification: object): Required<Pick<ComposeFile, 'text' | 'given' | 'unknown'>> {
  const given: { name: string; path: Path }[] = [];
  const withStandIns = (value: unknown, path: Path): unknown => {
    if (isDeferred(value)) {
      given.push({ name: JSON.stringify(path), path });
      return STAND_IN;
    }
    if (Array.isArray(value)) return value.map((item, index) => withStandIns(item, [...path, index]));
    if (!isRecord(value)) return value;
    return mapValues(value, (item, key) => withStandIns(item, [...path, key]));
  };
  return { text: JSON.stringify(withStandIns(specification, [])), given, unknown: given.map(({ name }) => name) };
}

/**
 * Returns the overrides of services for the parser. An image that is an output becomes a stand-in, and is listed in
 * `unknown`, such as `overrides.web.image`.
 */
export function knownOverrides<Override extends { image?: pulumi.Input<string> }>(
  given: Readonly<Record<string, Override>>,
): { overrides: Record<string, Omit<Override, 'image'> & { image?: string }>; unknown: string[] } {
  const withDeferredImage = Object.keys(given).filter((service) => isDeferred(given[service]?.image));
  return {
    overrides: mapValues(given, ({ image, ...others }) => ({
      ...others,
      ...(image !== undefined && { image: knownText(image) ?? 'unknown' }),
    })),
    unknown: withDeferredImage.map((service) => overrideName(service, 'image')),
  };
}

/** Returns true if `compose` of a stack names files, and false if it is a compose object. */
export function namesFiles(compose: unknown): compose is string | readonly string[] {
  return typeof compose === 'string' || Array.isArray(compose);
}
