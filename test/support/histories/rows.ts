/** Rule 4: remembers the rows that the database has stored, and compares them with those that its process sees. */
import { requireNone, Violation } from './violation';
import { type Container, type Observation } from './world';

export class Rows {
  /**
   * `pruned`: a step has removed the volume with the rows. `recreated`: swarm has then started the database by itself,
   * which the product can't prevent. Both last until the user restores the volume, or agrees to an empty start.
   */
  loss: 'pruned' | 'recreated' | undefined;
  /** The node on which the database has written the rows. */
  node: string | undefined;
  /** The volume or the node's folder that has the rows. */
  place: string | undefined;
  /** The versions of its image that the database may run. */
  readonly codes = new Set(['push-0']);
  private stored: string[] = [];
  /** Also those that were given up, or that a restore has taken back. */
  private readonly written: string[] = [];
  /** The rows that were written after the backup that was restored last. */
  private undone: string[] = [];

  /** @param holder whose database it is; each row begins with that */
  constructor(private readonly holder: 'owner' | 'guest' | 'preview') {}

  /** Returns a new row, which the caller has to write. */
  add(): string {
    const row = `${this.holder}-row-${this.written.length}`;
    this.written.push(row);
    this.stored.push(row);
    return row;
  }

  /** @param removed the names of the removed volumes, by node */
  afterPrune(removed: Partial<Record<string, string[]>>): void {
    if (removed[this.node ?? '']?.includes(this.place ?? '')) this.loss = 'pruned';
  }

  /** From now on, the database has to find exactly the saved rows. */
  afterRestore(saved: readonly string[], node: string): void {
    [this.loss, this.node, this.stored] = [undefined, node, [...saved]];
    this.undone = this.written.filter((row) => !saved.includes(row));
  }

  /** To be called before a command that may start the database empty. @param code the version that the tags have now */
  giveUp(code: string): void {
    if (!this.loss) throw new Violation(6, 'the printed fix gives up rows that still exist');
    // data-details.md: the agreement moves no pin, so the node counts until the database is seen on another.
    [this.loss, this.place, this.stored] = [undefined, undefined, []];
    this.codes.add(code);
  }

  /** @param cause what has led to the observation */
  check({ containers }: Observation, cause: 'command' | 'world'): void {
    const [database, second] = containers.filter(({ role }) => role === 'db');
    if (!database) return;
    const rows = database.data?.rows ?? [];
    const ofOthers = rows.filter((row) => row.includes('-row-') && !row.startsWith(`${this.holder}-`));
    requireNone(4, `the database of the ${this.holder} has rows of another`, ofOthers);
    if (second ?? database.data?.hadTwoWriters) throw new Violation(4, 'the volume has had two writers');
    if (rows.includes('half-converted')) throw new Violation(4, 'a conversion was interrupted');
    if (this.loss === 'pruned' && cause === 'command')
      throw new Violation(4, 'a command has started the database without its rows');
    if (this.loss) this.loss = 'recreated';
    else requireNone(4, 'rows are lost', this.describeMissing(database));
    const left = this.undone.filter((row) => rows.includes(row));
    requireNone(4, 'a restore has left rows that its backup lacks', left);
    if (!this.codes.has(database.code)) throw new Violation(4, 'the database has another image', [database.code]);
    if (this.node === undefined || this.stored.length === 0) this.node = database.node;
    this.place = database.data?.place;
  }

  /** Lists the stored rows that aren't among these. */
  missingAmong(rows: readonly string[]): string[] {
    return this.stored.filter((row) => !rows.includes(row));
  }

  private describeMissing({ data, node }: Container): string[] {
    return this.missingAmong(data?.rows ?? []).map((row) => `${row} is not in ${data?.folder} on ${node}`);
  }
}
