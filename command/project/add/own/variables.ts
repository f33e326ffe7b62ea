/** Finds values for the variables of a compose file that its `.env` file doesn't give in a usable way. */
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

/** Variables that docker compose gets from the shell, and their replacements in a path. */
const IN_PATHS: Readonly<Record<string, string>> = { PWD: '.', HOME: '~' };

const PATH_KEYS = ['volumes', 'env_file', 'build', 'file'];

/** Matches the names of variables that may be secret. */
export const SECRET_NAME = /pass|secret|token|key|auth|credential/i;

/** @param parsed the file with its `.env` and no other variables */
export function variablesFor({ problems, root }: ParsedCompose, stack: string): SortedVariables {
  const { uses } = root.source;
  const unset = new Set(problems.flatMap(({ message }) => unsetVariableIn(message) ?? []));
  const isPath = (name: string): boolean =>
    uses.every(({ names, path }) => !names.includes(name) || path.some((key) => PATH_KEYS.includes(String(key))));
  const given = Object.entries(IN_PATHS).filter(([name]) => unset.has(name) && isPath(name));
  if (unset.has('COMPOSE_PROJECT_NAME')) given.push(['COMPOSE_PROJECT_NAME', stack]);
  // A build refuses the values of .env files, as they may be secret.
  const { variables, origins } = root.scope;
  const inBuilds = uses.filter(({ path }) => path[2] === 'build').flatMap(({ names }) => names);
  const copied = [...new Set(inBuilds)].filter((name) => origins.has(name) && !SECRET_NAME.test(name));
  const known = Object.fromEntries([...given, ...copied.map((name) => [name, variables[name] ?? ''] as const)]);
  return { known, unknown: [...unset].filter((name) => !Object.hasOwn(known, name)), copied };
}
