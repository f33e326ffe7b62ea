/**
 * Handles a compose file that a program gives as an object, called a specification. Like a file, it may use `${NAME}`
 * and swarm's templates. But the value of an output, such as a generated password with a `$`, has to arrive unchanged.
 */
import * as pulumi from '@pulumi/pulumi';
import type { ComposeSpecification } from '../../core/compose/specification';
import { isRecord, mapValues } from '../../core/records';
import { swarmActions } from '../../core/text/templates';
import { isDeferred } from '../deferred';

/** A type in which any value, at any depth, may be an output or a promise. */
type Given<Type> = pulumi.Input<Type extends object ? { [Key in keyof Type]: Given<Type[Key]> } : Type>;

/** The content of a compose file, in which any value may be an output of a resource. */
export type ComposeSpecificationArgs = { [Key in keyof ComposeSpecification]: Given<ComposeSpecification[Key]> };

/** Escapes the values of all outputs and promises in `value`: `pa$s` becomes `pa$$s`. Plain values stay as they are. */
export function literal<Type>(value: Type): Type {
  const anything: unknown = value;
  return escapeOutputs(anything) as Type;
}

/** Returns the specification as the text of a compose file, once all its values are known. */
export function specificationText(specification: ComposeSpecificationArgs): pulumi.Output<string> {
  const whole: pulumi.Output<unknown> = pulumi.output(literal(specification));
  return whole.apply((value) => JSON.stringify(value));
}

function escapeOutputs(value: unknown): unknown {
  if (isDeferred(value)) return (pulumi.output(value) as pulumi.Output<unknown>).apply(escaped);
  if (Array.isArray(value)) return value.map(escapeOutputs);
  return isRecord(value) ? mapValues(value, escapeOutputs) : value;
}

function escaped(value: unknown): unknown {
  if (typeof value === 'string') return escapedText(value);
  if (Array.isArray(value)) return value.map(escaped);
  return isRecord(value) ? mapValues(value, escaped) : value;
}

function escapedText(text: string): string {
  const doubled = text.replaceAll('$', '$$$$');
  // A text such as `{{.Task.Slot}}` would count as a template for swarm. So `${_:+}`, which always expands to nothing,
  // is put between its opening braces.
  return swarmActions(text).length === 0 ? doubled : doubled.replaceAll(/\{(?=\{)/g, '{$${_:+}');
}
