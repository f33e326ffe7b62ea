/** Corrects the errors of a review for files that exist, but that its copies lack because git ignores them. */

const MISSING_FILE = /(?<=^|: )([^:\n]+): no such file$/gm;

/** @param isIgnored true for a path from the project's folder to a file that exists, and that git ignores */
export function withIgnoredFiles(error: string, isIgnored: (file: string) => boolean): string {
  return error.replaceAll(MISSING_FILE, (line, file: string) =>
    isIgnored(file) ? `${file}: git ignores this file, so neither a review nor a CI job has it` : line,
  );
}
