/**
 * Finds the settings that are written as `{ fromEnvironment: NAME }`, and so refer to a variable of the shell or of CI.
 */
import { isRecord } from '../../core/records';
import { valueAt, type Keys } from './edit';

/** The environment variables of a process. */
export type ProcessVariables = Readonly<Record<string, string | undefined>>;

export interface Reference {
  kind: 'variable' | 'secret' | 'image' | 'build argument' | 'build secret';
  /** Path of the setting. */
  keys: string[];
  /** Name of the environment variable. */
  variable: string;
  default?: string;
  isSecret: boolean;
}

/** The settings that can be references. `*` stands for any name. */
const PATTERNS: readonly [Reference['kind'], string[]][] = [
  ['variable', ['stacks', '*', 'variables', '*']],
  ['secret', ['stacks', '*', 'secrets', '*']],
  ['image', ['stacks', '*', 'services', '*', 'image']],
  ['build argument', ['images', '*', 'args', '*']],
  ['build secret', ['images', '*', 'secrets', '*']],
];

/** Tells the program the {@link Substitutes} of a run, as JSON. Only the command sets it. */
export const SUBSTITUTES_VARIABLE = 'SWARM_SUBSTITUTES';

/**
 * The references that a run doesn't deploy, so that their variables may be unset. A key is the path of a setting as
 * `pathText` formats it. Its value is the deployed value, or null if there is none.
 */
export type Substitutes = Readonly<Record<string, string | null>>;

/** True for `{ fromEnvironment: NAME }`, with or without further keys. */
export function isReference(value: unknown): value is Record<string, unknown> & { fromEnvironment: string } {
  return isRecord(value) && typeof value.fromEnvironment === 'string';
}

/**
 * Lists all references in the settings.
 * @param settings the value of `swarm:environment`, merged with its shared files, not validated
 */
export function referencesIn(settings: unknown): Reference[] {
  const references: Reference[] = [];
  for (const [kind, pattern] of PATTERNS) {
    for (const keys of pathsMatching(pattern, settings)) {
      const written = valueAt(settings, keys);
      if (!isReference(written)) continue;
      references.push({
        kind,
        keys,
        variable: written.fromEnvironment,
        default: typeof written.default === 'string' ? written.default : undefined,
        isSecret: kind === 'secret' || kind === 'build secret' || written.secret === true,
      });
    }
  }
  return references;
}

/**
 * Returns the value of a reference's variable. An empty one counts as unset, as GitHub passes a missing secret that
 * way.
 */
export function passedValue({ variable }: Reference, variables: ProcessVariables): string | undefined {
  const value = valueAt(variables, [variable]);
  return typeof value === 'string' && value !== '' ? value : undefined;
}

/** Lists the references whose variable is unset or empty. */
export function unsetReferences(settings: unknown, variables: ProcessVariables): Reference[] {
  return referencesIn(settings).filter((reference) => passedValue(reference, variables) === undefined);
}

/** Lists the paths that a pattern stands for, with each `*` replaced by the keys that the value has there. */
function pathsMatching([key, ...rest]: Keys, value: unknown): string[][] {
  if (key === undefined) return [[]];
  if (!isRecord(value)) return [];
  const names = key === '*' ? Object.keys(value) : [String(key)];
  return names.flatMap((name) => pathsMatching(rest, valueAt(value, [name])).map((inner) => [name, ...inner]));
}
