import type { Report } from '../errors';

/** The result of a diagnosis: why something fails, and what the user can do. The caller adds what has failed. */
export interface Cause extends Pick<Report, 'cause'> {
  fix: string;
}

/** Returns several causes as one, with each fix once. */
export function joinCauses(causes: readonly Cause[]): Cause {
  const fixes = new Set(causes.map(({ fix }) => fix));
  return { cause: causes.map(({ cause }) => cause).join('; '), fix: [...fixes].join('; ') };
}
