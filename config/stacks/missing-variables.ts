/**
 * Adds a fix to the problem of a variable without a value. Docker compose takes such a variable from the shell, and its
 * users expect that here too, so the fix shows the line that does it.
 */
import { looksSecret } from '../../core/compose/from-swarm/variables';
import { unsetVariableIn } from '../../core/compose/yaml/interpolate';
import type { ComposeProblem } from '../../core/compose/yaml/source';
import { withFix } from '../../core/errors';

/** Adds the fix to a problem if that is a variable without a value. */
export function withVariableFix(problem: ComposeProblem, stack: string): ComposeProblem {
  const name = unsetVariableIn(problem.message);
  if (name === undefined) return problem;
  const entry = `${name}: { fromEnvironment: ${name}${looksSecret(name) ? ', secret: true' : ''} }`;
  const fix = `to take it from your shell or CI, write under stacks.${stack}.variables: ${entry}`;
  return { ...problem, message: withFix(problem.message, fix) };
}
