/**
 * Checks rule 4 for backups: one that has succeeded has the rows of each database, and a restore brings back exactly the
 * rows of the last backup.
 */
import { isReady, nameOf, nodesOf, takesTasks, type View } from './differences';
import { type CommandResult } from './project';
import { type Rows } from './rows';
import { type Situation } from './steps';
import { requireNone, Violation } from './violation';
import { serviceWithRole, type World } from './world';

/** The owner or the guest. A preview gets no backups. */
export interface Holder {
  readonly rows: Rows;
  readonly view: View;
}

export class Backups {
  /** True if a node's last backup may have failed, which `status` then reports. */
  mayHaveFailed = false;
  /** The rows that a restore has to bring back, by volume or folder. */
  private readonly saved = new Map<string, { rows: string[]; isAfterLoss: boolean }>();

  constructor(
    private readonly now: Situation,
    private readonly world: World,
  ) {}

  /** To be called before the databases get new rows. A backup that has failed may still have saved some of them. */
  async afterBackup(hasSucceeded: boolean, holders: readonly Holder[]): Promise<void> {
    const { off } = this.now;
    this.mayHaveFailed = !hasSucceeded || (this.mayHaveFailed && off.size > 0);
    for (const { rows, view } of holders) {
      const { node, place, loss } = rows;
      if (node === undefined || place === undefined) continue;
      const found = off.has(node) ? undefined : await this.world.savedRows(node, place);
      if (loss) {
        // data-details.md: a restore prefers the last backup from before the volume was removed.
        if (found && this.saved.get(place)?.isAfterLoss !== false)
          this.saved.set(place, { rows: found, isAfterLoss: true });
        continue;
      }
      const missing = rows.missingAmong(found ?? []);
      if (found && missing.length === 0) this.saved.set(place, { rows: found, isAfterLoss: false });
      // backups.md: the volume of a removed service is no longer saved. Without quorum, nobody can tell.
      if (!hasSucceeded || !serviceWithRole(view, 'db')) continue;
      const details = missing.map((row) => `${row} is not in the backup of ${place} on ${node}`);
      requireNone(4, 'a backup has succeeded without all rows', details);
    }
    if (!hasSucceeded && this.isAllThere(holders)) throw new Violation(5, 'a backup has failed without a reason');
  }

  /**
   * To be called before the observation, so that the rules expect the restored rows.
   * @param target the argument of `--node`
   * @returns true if the files were replaced
   */
  afterRestore({ status, text }: CommandResult, holder: Holder, target: string | undefined): boolean {
    const { rows } = holder;
    const saved = this.saved.get(rows.place ?? '');
    const [, node] = / on (node\d+) has the data of /.exec(text) ?? [];
    if (node !== undefined) {
      if (!saved) throw new Violation(4, 'a restore has replaced the rows by an incomplete backup');
      rows.afterRestore(saved.rows, node);
    } else if (status === 0) {
      throw new Violation(4, 'a restore has succeeded without restoring');
    } else if (saved && this.canRestore(holder, target)) {
      throw new Violation(5, 'a valid restore has failed');
    }
    return node !== undefined;
  }

  private isAllThere(holders: readonly Holder[]): boolean {
    const isComplete = ({ rows, view }: Holder): boolean => view.swarm !== undefined && !rows.loss;
    return this.now.off.size === 0 && holders.every(isComplete);
  }

  private canRestore({ rows, view }: Holder, target = rows.node): boolean {
    const node = nodesOf(view).find((one) => nameOf(one) === target);
    if (!node || !isReady(node) || !serviceWithRole(view, 'db') || this.now.isRegistryAway) return false;
    // A restore replaces no files that a container has open, even if it only reads them.
    if (view.composeMounts.some(({ place }) => place === rows.place)) return false;
    return target === rows.node || takesTasks(node);
  }
}
