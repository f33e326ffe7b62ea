/** Describes drift: differences that do not come from a change of the environment file. */

/**
 * Returns who changed a value, as the end of a sentence: `was changed by hand`. After an interrupted run this is
 * unknown, as that run may have changed the value itself; `make up` reports interrupted runs in SWARM_UNFINISHED.
 */
export function changedBy(): string {
  return process.env.SWARM_UNFINISHED ? 'since the last finished run' : 'by hand';
}

/** Formats a change, such as `labels.zone: a => b`. @param hasDrifted true if the declared value has not changed */
export function changeLine(
  path: string,
  from: string | undefined,
  to: string | undefined,
  hasDrifted: boolean,
): string {
  const drift = hasDrifted ? ` (was ${verbOf(from, to)} ${changedBy()})` : '';
  return `${path}: ${from ?? 'none'} => ${to ?? 'none'}${drift}`;
}

function verbOf(from: string | undefined, to: string | undefined): string {
  if (from === undefined) return 'removed';
  return to === undefined ? 'added' : 'changed';
}
