/** Returns the candidate that is most similar to a mistyped word, ignoring case. Undefined if none is similar. */
export function suggest(word: string, known: readonly string[]): string | undefined {
  // At most a third of the letters may differ. For a word with one letter, every other letter would match.
  return nearest(word, known, Math.min(Math.max(1, Math.floor(word.length / 3)), word.length - 1));
}

/** Returns a hint for a name that doesn't exist: the most similar one, or else all. */
export function hintAt(name: string, known: readonly string[]): string {
  const similar = suggest(name, known);
  return similar === undefined ? `there are: ${known.join(', ') || 'none'}` : `did you mean "${similar}"?`;
}

/** Returns the most similar candidate. @param most letters that may differ. Default: all */
export function nearest(word: string, known: readonly string[], most = Infinity): string | undefined {
  const normal = (text: string): string => text.toLowerCase().replaceAll('-', '_');
  const ranked = known
    .filter(({ length }) => Math.abs(length - word.length) <= most)
    .map((candidate) => ({ candidate, distance: distance(normal(word), normal(candidate)) }))
    .filter((entry) => entry.distance <= most)
    .sort((one, other) => one.distance - other.distance);
  return ranked[0]?.candidate;
}

/** Returns the optimal string alignment distance: insertions, deletions, substitutions and swaps of neighbours. */
function distance(one: string, other: string): number {
  const rows: number[][] = [Array.from({ length: other.length + 1 }, (_, column) => column)];
  const cell = (row: number, column: number): number => rows[row]?.[column] ?? 0;
  for (let row = 1; row <= one.length; row += 1) {
    const current = [row];
    rows.push(current);
    for (let column = 1; column <= other.length; column += 1) {
      const differs = one[row - 1] === other[column - 1] ? 0 : 1;
      const swapped = row > 1 && column > 1 && one[row - 1] === other[column - 2] && one[row - 2] === other[column - 1];
      current.push(
        Math.min(
          cell(row - 1, column) + 1,
          cell(row, column - 1) + 1,
          cell(row - 1, column - 1) + differs,
          swapped ? cell(row - 2, column - 2) + 1 : Number.POSITIVE_INFINITY,
        ),
      );
    }
  }
  return cell(one.length, other.length);
}
