import type { Report } from '../errors';

/** The part of a report that a rule knows: why something fails, with the evidence, and what the user can do. */
export interface Cause extends Pick<Report, 'cause'> {
  fix: string;
}

/** Returns several causes as one, with each fix once. */
export function joinCauses(causes: readonly Cause[]): Cause {
  const fixes = new Set(causes.map(({ fix }) => fix));
  return { cause: causes.map(({ cause }) => cause).join('; '), fix: [...fixes].join('; ') };
}
