/**
 * `review` can preview copies of the project, which lack the files that git ignores. An error such as `.env: no such
 * file` would puzzle a user who has that file, so it is reworded to name the real cause.
 */

const MISSING_FILE = /(?<=^|: )([^:\n]+): no such file$/gm;

/** @param isIgnored true for a path from the project's folder to a file that exists, and that git ignores */
export function withIgnoredFiles(error: string, isIgnored: (file: string) => boolean): string {
  return error.replaceAll(MISSING_FILE, (line, file: string) =>
    isIgnored(file) ? `${file}: git ignores this file, so neither a review nor a CI job has it` : line,
  );
}
