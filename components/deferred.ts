import type * as pulumi from '@pulumi/pulumi';
import { isRecord } from '../core/records';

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
