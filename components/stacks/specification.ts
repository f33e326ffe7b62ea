import * as pulumi from '@pulumi/pulumi';
import type { ComposeSpecification } from '../../core/compose/specification';
import { isRecord, mapValues } from '../../core/records';
import { swarmActions } from '../../core/text/templates';
import { isDeferred } from '../deferred';

/** A type whose parts may be outputs or promises. */
type Given<Type> = pulumi.Input<Type extends object ? { [Key in keyof Type]: Given<Type[Key]> } : Type>;

/** The content of a compose file, in which any value may be an output of a resource. */
export type ComposeSpecificationArgs = { [Key in keyof ComposeSpecification]: Given<ComposeSpecification[Key]> };

/**
 * Escapes values from resources, such as passwords, as a specification has variables and templates like a file. Other
 * values stay as they are.
 */
export function literal<Type>(value: Type): Type {
  const anything: unknown = value;
  return literalOf(anything) as Type;
}

/** Returns the specification as the text of a compose file, once all its values are known. */
export function specificationText(specification: ComposeSpecificationArgs): pulumi.Output<string> {
  const whole: pulumi.Output<unknown> = pulumi.output(literal(specification));
  return whole.apply((value) => JSON.stringify(value));
}

function literalOf(value: unknown): unknown {
  if (isDeferred(value)) return (pulumi.output(value) as pulumi.Output<unknown>).apply(escaped);
  if (Array.isArray(value)) return value.map(literalOf);
  return isRecord(value) ? mapValues(value, literalOf) : value;
}

function escaped(value: unknown): unknown {
  if (typeof value === 'string') return escapedText(value);
  if (Array.isArray(value)) return value.map(escaped);
  return isRecord(value) ? mapValues(value, escaped) : value;
}

function escapedText(text: string): string {
  const doubled = text.replaceAll('$', '$$$$');
  // `${_:+}` is always empty. Between the braces, it keeps the specification from spelling out a template.
  return swarmActions(text).length === 0 ? doubled : doubled.replaceAll(/\{(?=\{)/g, '{$${_:+}');
}
