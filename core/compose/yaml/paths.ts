/** Compares paths in a compose file or its model, such as `['services', 'web', 'image']`. */

/** Returns true if `path` is `start` or below it. */
export function startsWith<Key>(path: readonly Key[], start: readonly Key[]): boolean {
  return start.length <= path.length && start.every((key, index) => key === path[index]);
}

/** Returns true if one of the paths is the other one or below it. */
export function overlap<Key>(one: readonly Key[], other: readonly Key[]): boolean {
  return startsWith(one, other) || startsWith(other, one);
}

type Keys = readonly (string | number)[];

interface Branch {
  isEnd: boolean;
  next: Map<string | number, Branch>;
}

/** A set of paths as a prefix tree, so that the time of a lookup doesn't depend on their number. */
export class PathSet {
  private readonly root: Branch = { isEnd: false, next: new Map() };

  add(path: Keys): void {
    let branch = this.root;
    for (const key of path) {
      const next = branch.next.get(key) ?? { isEnd: false, next: new Map<string | number, Branch>() };
      branch.next.set(key, next);
      branch = next;
    }
    branch.isEnd = true;
  }

  /** Returns true if the set has `path`, or a path that it is below. */
  hasStartOf(path: Keys): boolean {
    let branch: Branch | undefined = this.root;
    for (const key of path) if (!branch?.isEnd) branch = branch?.next.get(key);
    return branch?.isEnd ?? false;
  }

  /** Returns true if the set has a path below `path`. */
  hasBelow(path: Keys): boolean {
    const branch = path.reduce<Branch | undefined>((at, key) => at?.next.get(key), this.root);
    return (branch?.next.size ?? 0) > 0;
  }
}
