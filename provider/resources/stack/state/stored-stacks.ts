/**
 * Reads from the state which stacks an environment has deployed. On the swarm, a stack that was removed from the
 * program looks like one that was deployed by hand, and only the state tells them apart. Pulumi shows a removed stack
 * to the provider only to delete it: at the end of a run, and never in a preview.
 *
 * A stored stack counts as removed if it is missing from the list of declared stacks that the program sends (the input
 * `lists`). A program declares its stacks in "rounds": each `await` or `apply` in between starts a new one, and a list
 * lacks the stacks of later rounds.
 */
import { stackEncoding } from '../../../../core/state/stack-encoding';
import { isOfEnvironment, typeOf } from '../../../../core/state/urn';
import { outlineOf, type StackOutline, type StackOutlines } from '../../../../core/swarm/data/volumes/outline';
import { type GuestRun } from '../../../run/guests';
import { type ExportedResource, type StoredState } from '../../../run/stored-state';

/** Reads the state at most once in a run. */
export class StoredStacks {
  private resources?: Promise<ExportedResource[]>;

  /** @param guests default: the run is the owner's */
  constructor(
    private readonly state: Pick<StoredState, 'read'>,
    private readonly guests?: Pick<GuestRun, 'declared'>,
  ) {}

  /**
   * Returns the stored stacks of a swarm that would be in the `lists` of the stack `urn` if the program still declared
   * them.
   * @param round the input `round` of the stack `urn`
   */
  async beside(urn: string, clusterId: string, round?: number): Promise<StackOutlines> {
    const resources = await (this.resources ??= this.state.read(urn));
    const stacks = new Map<string, StackOutline | null>();
    for (const { urn: other, inputs = {} } of resources) {
      const { name } = inputs;
      // Each application of a guest has its own provider, which knows nothing of the others.
      if (inputs.application !== this.guests?.declared?.application) continue;
      if (typeOf(other) !== typeOf(urn) || inputs.clusterId !== clusterId || typeof name !== 'string') continue;
      if (!wouldList({ urn, round }, { urn: other, round: inputs.round })) continue;
      stacks.set(name, outlineOf(name, stackEncoding.decode(inputs).model));
    }
    return Object.fromEntries(stacks);
  }

  /** Returns the stacks with data whose swarm is gone. */
  async lost(urn: string): Promise<StackOutlines> {
    const resources = await (this.resources ??= this.state.read(urn));
    const stacks = new Map<string, StackOutline | null>();
    for (const { type, inputs = {}, outputs } of resources) {
      if (type !== 'swarm:index:Stack' || outputs?.isLost !== true || typeof inputs.name !== 'string') continue;
      stacks.set(inputs.name, outlineOf(inputs.name, stackEncoding.decode(inputs).model));
    }
    return Object.fromEntries(stacks);
  }

  /** Returns the names of all stacks of a swarm. */
  async namesIn(urn: string, clusterId: string): Promise<string[]> {
    const resources = await (this.resources ??= this.state.read(urn));
    return resources
      .filter(({ type, inputs }) => type === 'swarm:index:Stack' && inputs?.clusterId === clusterId)
      .map(({ inputs }) => inputs?.name)
      .filter((name) => typeof name === 'string');
  }
}

interface StackInRound {
  urn: string;
  /** The input `round`. */
  round: unknown;
}

/**
 * True if the `lists` of a stack would have the other stack. They have the stacks of the same and of earlier rounds. Without
 * rounds, they have the stacks whose parents are of the same types.
 */
function wouldList(own: StackInRound, other: StackInRound): boolean {
  const [ownRound, otherRound] = [roundOf(own), roundOf(other)];
  if (ownRound === undefined || otherRound === undefined) return typesOf(other.urn) === typesOf(own.urn);
  return otherRound <= ownRound;
}

/** Returns a stack's round, if it is known. An environment's own stacks are declared with the swarm, in round 0. */
function roundOf({ urn, round }: StackInRound): number | undefined {
  if (typeof round === 'number') return round;
  return isOfEnvironment(urn) ? 0 : undefined;
}

/** Returns the section of a URN with the types of the resource's parents and its own type. */
function typesOf(urn: string): string | undefined {
  return urn.split('::')[2];
}
