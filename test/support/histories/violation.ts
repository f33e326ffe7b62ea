/** A broken rule of docs/guarantees.md, "Six rules". */
export class Violation extends Error {
  constructor(
    readonly rule: number,
    /** The same for all histories with this fault. */
    readonly summary: string,
    details: readonly string[] = [],
  ) {
    super([`rule ${rule}: ${summary}`, ...new Set(details)].join('\n  '));
  }
}

export function requireNone(rule: number, summary: string, details: readonly string[]): void {
  if (details.length > 0) throw new Violation(rule, summary, details);
}

/** Ends a history without a violation, where its later steps would no longer mean what they say. */
export class EarlyEnd extends Error {}
