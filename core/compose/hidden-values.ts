/** A `.env` file mixes passwords with tags and ports, so its values are secret except where `docker service ls` shows them. */
import { maskOf } from '../mask';
import { type ModelPlace, placesOf } from './flow';
import type { Cursor } from './yaml/cursor';
import type { ComposeProblem } from './yaml/source';

/** Returns true if values of `.env` files are no secret at this place. */
export function isPublic([section, , ...keys]: ModelPlace): boolean {
  return section === 'services' && ['image', 'ports', 'deploy.replicas'].includes(keys.join('.'));
}

/** Lists the secret values of `.env` files that a stack uses. */
export function hiddenValuesOf(root: Cursor): string[] {
  const uses = root.source.uses.filter((use) => use.fromFiles.length > 0 && placesOf(use).length > 0);
  const shown = new Set(uses.filter((use) => placesOf(use).some(isPublic)).flatMap(({ fromFiles }) => fromFiles));
  return [...new Set(uses.flatMap(({ fromFiles }) => fromFiles))].filter((value) => !shown.has(value)).sort();
}

/** Masks values in the messages of problems. */
export function withHidden(problems: readonly ComposeProblem[], values: readonly string[]): ComposeProblem[] {
  const mask = maskOf(values);
  return problems.map((problem) => ({ ...problem, message: mask(problem.message) }));
}
