/** Describes drift: differences that do not come from a change of the environment file. */

/**
 * Returns the end of a sentence such as `was changed by hand`. After an interrupted run, it is unknown who changed a
 * value, as that run may have changed it. The command's `up` sets SWARM_UNFINISHED in that case.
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
