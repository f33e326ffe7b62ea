/**
 * Replaces each reference `{ fromEnvironment: NAME }` in the settings by the value of that environment variable.
 *
 * `review`, `drift` and `up --only` work without the variables that they don't deploy. For such an unset variable, the
 * command passes a substitute: the value that is deployed, or null if it has none.
 */
import { withFix } from '../../core/errors';
import type { Problem } from '../../core/problem';
import { ownValue } from '../../core/records';
import { changedAt } from './edit';
import { pathText } from './locations';
import {
  passedValue,
  type ProcessVariables,
  type Reference,
  referencesIn,
  type Substitutes,
  SUBSTITUTES_VARIABLE,
} from './references';

/** Stands for an unknown value. It is valid as an image, a tag and the content of a secret. */
const STAND_IN = 'unknown';

export interface PassedValues {
  /** The settings with a text in place of each reference. Incomplete if there are problems. */
  settings: unknown;
  /** The values that must stay secret, with their paths. */
  secrets: { keys: string[]; value: string }[];
  /** The references that have no value, and that this run doesn't need. In `settings`, they have a stand-in. */
  unknown: Reference[];
  problems: Problem[];
}

/**
 * Gives each reference the value of its variable, else its substitute, else its default. A reference with none of these
 * is a problem, unless its substitute is null.
 * @param written the value of `swarm:environment`, merged with its shared files
 */
export function withPassedValues(written: unknown, variables: ProcessVariables): PassedValues {
  const substitutes = JSON.parse(variables[SUBSTITUTES_VARIABLE] ?? '{}') as Substitutes;
  const passed: PassedValues = { settings: written, secrets: [], unknown: [], problems: [] };
  for (const reference of referencesIn(written)) {
    const { keys, isSecret } = reference;
    const substitute = ownValue(substitutes, pathText(keys));
    const value = passedValue(reference, variables) ?? substitute ?? reference.default;
    if (value === undefined && substitute === undefined) {
      passed.problems.push(unsetProblem(reference, variables));
      continue;
    }
    if (value === undefined) passed.unknown.push(reference);
    if (isSecret) passed.secrets.push({ keys, value: value ?? '' });
    passed.settings = changedAt(passed.settings, keys, value ?? STAND_IN);
  }
  return passed;
}

function unsetProblem({ keys, variable, isSecret }: Reference, variables: ProcessVariables): Problem {
  const state = variables[variable] === '' ? 'empty' : 'not set';
  const set = `set ${variable} in your shell, or pass it to this step of the CI job`;
  // No default is suggested for a secret, as it would be a password in plain text.
  const fix = isSecret ? set : `${set}; or add a default beside fromEnvironment`;
  return { path: pathText(keys), message: withFix(`the environment variable ${variable} is ${state}`, fix) };
}
