/**
 * Chooses the `variables` that `add` writes for a new stack, in addition to its `.env` file:
 * - Unset variables that docker compose gets by itself: `$PWD` and `$HOME` in paths, and `$COMPOSE_PROJECT_NAME`.
 * - Build arguments from `.env`. A build refuses the values of `.env` files, as they may be secret, so they are copied
 *   unless their name looks secret.
 * The user has to set all other unset variables.
 */
import type { ParsedCompose } from '../../../../core/compose/parse';
import { unsetVariableIn } from '../../../../core/compose/yaml/interpolate';

export interface SortedVariables {
  /** For `variables` of the stack. */
  known: Record<string, string>;
  /** Names of the variables that the user has to set. */
  unknown: string[];
  /** Names of the variables in `known` that are copied from `.env`. */
  copied: string[];
}

/** Variables that docker compose gets from the shell, and their replacements: `${PWD}/data` becomes `./data`. */
const IN_PATHS: Readonly<Record<string, string>> = { PWD: '.', HOME: '~' };

/** Keys of a compose file whose values are paths. */
const PATH_KEYS = ['volumes', 'env_file', 'build', 'file'];

/** Matches the names of variables that may be secret. */
export const SECRET_NAME = /pass|secret|token|key|auth|credential/i;

/** @param parsed the file with its `.env` and no other variables */
export function variablesFor({ problems, root }: ParsedCompose, stack: string): SortedVariables {
  const { uses } = root.source;
  const unset = new Set(problems.flatMap(({ message }) => unsetVariableIn(message) ?? []));
  const isOnlyInPaths = (name: string): boolean =>
    uses.every(({ names, path }) => !names.includes(name) || path.some((key) => PATH_KEYS.includes(String(key))));
  const replacements = Object.entries(IN_PATHS).filter(([name]) => unset.has(name) && isOnlyInPaths(name));
  if (unset.has('COMPOSE_PROJECT_NAME')) replacements.push(['COMPOSE_PROJECT_NAME', stack]);
  // `origins` has the variables that come from `.env`. The path of a build argument begins `services.<name>.build`.
  const { variables, origins } = root.scope;
  const inBuilds = uses.filter(({ path }) => path[2] === 'build').flatMap(({ names }) => names);
  const copied = [...new Set(inBuilds)].filter((name) => origins.has(name) && !SECRET_NAME.test(name));
  const known = Object.fromEntries([...replacements, ...copied.map((name) => [name, variables[name] ?? ''] as const)]);
  return { known, unknown: [...unset].filter((name) => !Object.hasOwn(known, name)), copied };
}
