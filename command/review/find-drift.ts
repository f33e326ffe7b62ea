/** Decides from two previews whether an environment was changed by hand. */
import { diffLines, worthShowing } from './changes';
import { type Plan } from './plan';

export interface Drift {
  /** What the next `up` with a refresh would change, as lines of a diff. */
  lines: string[];
  /** Why all or part of the environment couldn't be checked. Only without any do no lines mean no drift. */
  unknown: readonly string[];
}

/** @param stored a preview on the state as it is; @param refreshed one with a refresh */
export function findDrift(stored: Plan, refreshed: Plan): Drift {
  const errors = [...new Set([...stored.errors, ...refreshed.errors])];
  if (errors.length > 0) return { lines: [], unknown: errors };
  if (stored.before.size === 0) {
    return {
      lines: [],
      unknown: ['its state is empty\n  fix: run this where it was deployed, or set PULUMI_BACKEND_URL'],
    };
  }
  if (refreshed.changes.some(({ diff }) => 'areOff' in diff)) {
    return {
      lines: [],
      unknown: ['none of the managers answers\n  fix: switch the machines on, or run this in their network'],
    };
  }
  // A refresh doesn't fail on what it can't read, so that `up` can repair it: it warns, and keeps the last known state.
  const unknown = refreshed.warnings.filter((warning) => !stored.warnings.includes(warning));
  return { lines: worthShowing(refreshed.changes).flatMap(diffLines), unknown };
}
