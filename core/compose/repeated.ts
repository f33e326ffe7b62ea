/** Reports a problem once, even if it shows at several lines. */
import { grouped } from '../records';
import { listFirst } from '../text/list-first';
import type { ComposeProblem } from './yaml/source';

const MAX_LOCATIONS = 5;

/**
 * Joins the problems that have the same message, such as those of a variable or an anchor that several services use.
 */
export function joinRepeated(problems: readonly ComposeProblem[]): ComposeProblem[] {
  // Problems without a file are only joined if their paths are equal too, as only the path tells where they are.
  const groups = grouped(problems, ({ file, path, message }) => JSON.stringify([file === '' && path, message]));
  return [...groups.values()].map(([first, ...repeats]) => {
    const elsewhere = repeats.filter(({ file, line }) => file !== first.file || line !== first.line);
    const locations = elsewhere.map(({ file, line }) => (file === first.file ? `line ${line}` : `${file}:${line}`));
    return { ...first, message: first.message + alsoAt(locations) };
  });
}

/** Returns ` (also line 7, line 9)`, or nothing for no locations. */
export function alsoAt(locations: readonly string[]): string {
  return locations.length === 0 ? '' : ` (also ${listFirst([...new Set(locations)], MAX_LOCATIONS)})`;
}
