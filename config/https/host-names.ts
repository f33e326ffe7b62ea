import type { Problem } from '../../core/problem';

/**
 * Records whose site has each host name, so that an environment and the applications in its program can't route the
 * same name twice.
 */
export class HostNames {
  /** Who has each host name, such as `the application shop`. */
  private readonly holders = new Map<string, string>();

  /** Reports the names that another holder has. */
  problems(holder: string, names: readonly string[]): Problem[] {
    const problems: Problem[] = [];
    for (const name of names) {
      const current = this.holders.get(name);
      if (current === undefined || current === holder) continue;
      problems.push({ path: 'https.sites', message: `${name} belongs to ${current}; choose another name` });
    }
    return problems;
  }

  /** Gives the names to the holder, unless one of them is taken. Returns the problems of the taken names. */
  reserve(holder: string, names: readonly string[]): Problem[] {
    const problems = this.problems(holder, names);
    if (problems.length === 0) for (const name of names) this.holders.set(name, holder);
    return problems;
  }
}
