/**
 * Deals with outputs that stay unknown even in `up`. When a run goes on after a failure, the outputs of the resources
 * that it skips are unknown, and Pulumi stores them that way. A single such value makes all outputs of the environment
 * unknown to a StackReference.
 */
import * as pulumi from '@pulumi/pulumi';
import { isRecord, mapValues } from '../core/records';

/** Resolves to false if `apply` skips its function, as it does for an unknown value. */
export async function isKnown(output: pulumi.Output<unknown>): Promise<boolean> {
  let hasValue = false;
  // `isSecret` is only used to wait: it resolves after the function has run, or was skipped.
  await pulumi.isSecret(output.apply(() => (hasValue = true)));
  return hasValue;
}

/** Resolves to the value of an output, or to `fallback` if it is unknown. */
export async function valueOr<Value>(output: pulumi.Output<Value>, fallback: Value): Promise<Value> {
  let result = fallback;
  await isKnown(output.apply((value) => void (result = value)));
  return result;
}

/**
 * Replaces each unknown output in a value by undefined, also inside lists and objects. In a preview, which stores
 * nothing, the value stays as it is.
 */
export function withoutUnknowns<Value>(value: Value): Value {
  if (pulumi.runtime.isDryRun()) return value;
  if (pulumi.Output.isInstance(value))
    return pulumi.output(isKnown(value).then((hasValue) => (hasValue ? value : undefined))) as Value;
  if (Array.isArray(value)) return value.map(withoutUnknowns) as Value;
  return isRecord(value) && !(value instanceof Promise) ? (mapValues(value, withoutUnknowns) as Value) : value;
}
