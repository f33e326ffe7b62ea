import type { Problem } from '../../core/problem';

/** The host names of an environment and of the applications in its program. */
export class HostNames {
  /** Who has each host name, such as `the application shop`. */
  private readonly holders = new Map<string, string>();

  /** Reports the names that another holder has. */
  problems(holder: string, names: readonly string[]): Problem[] {
    return names.flatMap((name) => {
      const other = this.holders.get(name) ?? holder;
      return other === holder
        ? []
        : [{ path: 'https.sites', message: `${name} belongs to ${other}; choose another name` }];
    });
  }

  /** Gives the names to the holder, unless there are problems. */
  reserve(holder: string, names: readonly string[]): Problem[] {
    const problems = this.problems(holder, names);
    if (problems.length === 0) for (const name of names) this.holders.set(name, holder);
    return problems;
  }
}
