import { hasCode } from '../../core/errors';
import { type Failures } from '../../operations/failures';
import { type DeclaredStacks } from './declared-stacks';

/**
 * Tracks which stack may wait for which, when a port, volume or network moves from one stack to another in one run.
 *
 * For example, something moves from `shop` to `blog`:
 * - If `shop` stays in the program, Pulumi updates both stacks at once, and `blog` finds its port taken. It waits while
 *   `shop` is "pending", and fails if `shop` has finished without releasing the port.
 * - If `shop` has left the program, and `blog` gets a port or volume, `blog` "replaces" it: the release of `blog`
 *   removes the service that has the port.
 * - If `shop` has left the program, and `blog` gets a network or folder, `blog` is its "successor": it starts only
 *   after Pulumi has removed all of `shop`.
 *
 * The Claim resources, which stand for these ports, volumes and networks, announce the stacks in `check` and the
 * successors in `diff`. Each stack then reports its own progress. So the answers change throughout the run, and a stack
 * that waits has to ask again.
 */
export class HandOver {
  /** The stacks that this run still has to finish, each with the stack that it waits for. */
  private readonly pending = new Map<string, string | undefined>();
  private readonly changing = new Set<string>();
  private readonly finished = new Set<string>();
  /** The successors of each stack that has left the program. */
  private readonly successors = new Map<string, string[]>();
  /** For each stack, the stacks that it replaces. */
  private readonly replaced = new Map<string, string[]>();
  private readonly leaving = new Set<string>();
  private readonly removed = new Set<string>();

  constructor(
    private readonly stacks: Pick<DeclaredStacks, 'dependsOn'>,
    private readonly failures: Failures,
  ) {}

  /** Makes stacks pending before Pulumi gets to them, unless they have already finished. */
  expect(stacks: readonly string[]): void {
    for (const stack of stacks) {
      if (!this.pending.has(stack) && !this.finished.has(stack)) this.pending.set(stack, undefined);
    }
  }

  /** Runs a change or removal of a stack, and records its result. */
  async track<T>(stack: string, work: () => Promise<T>): Promise<T> {
    this.pending.set(stack, undefined);
    this.changing.add(stack);
    try {
      return await work();
    } catch (error) {
      if (!hasCode(error, 'wait-abandoned')) this.failures.record('stack', stack);
      throw error;
    } finally {
      this.changing.delete(stack);
      this.markFinished(stack);
    }
  }

  /** Records that a stack will not release anything more in this run. */
  markFinished(stack: string): void {
    this.pending.delete(stack);
    this.leaving.delete(stack);
    this.finished.add(stack);
  }

  /** Returns true while a stack is being changed or removed, or is still to be updated. */
  isPending(stack: string): boolean {
    return this.pending.has(stack);
  }

  /** Returns true while a stack is being changed or removed. */
  isChanging(stack: string): boolean {
    return this.changing.has(stack);
  }

  get changingNow(): string[] {
    return [...this.changing];
  }

  /** Records that Pulumi is about to delete a stack in the middle of the run. */
  markLeaving(stack: string): void {
    this.leaving.add(stack);
  }

  /** Returns true from {@link markLeaving} until the removal has succeeded or failed. */
  isLeaving(stack: string): boolean {
    return this.leaving.has(stack);
  }

  markRemoved(stack: string): void {
    this.removed.add(stack);
  }

  /** Names of the stacks that this run has removed. */
  get removedSoFar(): ReadonlySet<string> {
    return this.removed;
  }

  /** Records that `stack` takes a port or volume from `old`, which has left the program and is removed at the end. */
  addReplacement(stack: string, old: string): void {
    this.replaced.set(stack, [...this.replacedBy(stack), old]);
  }

  /** Lists the stacks that `stack` replaces. */
  replacedBy(stack: string): readonly string[] {
    return this.replaced.get(stack) ?? [];
  }

  /** Records that `successor` gets an exclusive resource of `stack`, and so starts only after `stack` is removed. */
  addSuccessor(stack: string, successor: string): void {
    this.successors.set(stack, [...(this.successors.get(stack) ?? []), successor]);
  }

  hasSuccessor(stack: string): boolean {
    return this.successors.has(stack);
  }

  /** Returns true if Pulumi deploys `stack` only after it has removed the stack `removed`. */
  waitsForRemovalOf(stack: string, removed: string): boolean {
    if (this.stacks.dependsOn(stack, removed)) return true;
    // `stack` may be `removed` itself: a stack that is put back after a failed replacement is removed once more, and is
    // its own successor.
    const successors = this.successors.get(removed) ?? [];
    return successors.some((successor) => successor === stack || this.stacks.dependsOn(stack, successor));
  }

  /**
   * Returns true, and records the wait, if `stack` can wait for `holder` to release a port or volume: `holder` is still to
   * be updated in this run, and the wait closes no cycle.
   */
  canWaitFor(holder: string, stack: string): boolean {
    // Pulumi skips stacks that depend on a failed one.
    const isSkipped = this.failures
      .names('stack')
      .some((failed) => failed === holder || this.stacks.dependsOn(holder, failed));
    if (isSkipped || !this.pending.has(holder)) return false;
    // Follows the chain of waits from `holder`. If it leads back to `stack`, the stacks would wait for each other.
    for (let awaited: string | undefined = holder; awaited !== undefined; awaited = this.pending.get(awaited)) {
      if (awaited === stack || this.waitsForRemovalOf(awaited, stack)) return false;
    }
    this.pending.set(stack, holder);
    return true;
  }
}
