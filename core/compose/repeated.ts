/** Reports one cause once, however many places it shows at. */
import { grouped } from '../records';
import { listFirst } from '../text/list-first';
import type { ComposeProblem } from './yaml/source';

const MAX_PLACES = 5;

/** Joins the problems that have the same message, such as those of a variable or an anchor that several services use. */
export function joinRepeated(problems: readonly ComposeProblem[]): ComposeProblem[] {
  // Without a file, only the path tells where a problem is.
  const groups = grouped(problems, ({ file, path, message }) => JSON.stringify([file === '' && path, message]));
  return [...groups.values()].map(([first, ...others]) => {
    const elsewhere = others.filter(({ file, line }) => file !== first.file || line !== first.line);
    const places = elsewhere.map(({ file, line }) => (file === first.file ? `line ${line}` : `${file}:${line}`));
    return { ...first, message: first.message + alsoAt(places) };
  });
}

/** Returns ` (also line 7, line 9)`, or nothing for no places. */
export function alsoAt(places: readonly string[]): string {
  return places.length === 0 ? '' : ` (also ${listFirst([...new Set(places)], MAX_PLACES)})`;
}
