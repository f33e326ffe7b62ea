/** Returns `a, b, c`, or `a, b and 1 more` if there are more items than `most`. */
export function listFirst(items: readonly string[], most: number): string {
  const shown = items.slice(0, most).join(', ');
  return items.length > most ? `${shown} and ${items.length - most} more` : shown;
}
