/**
 * Reads from the state which stacks an environment has deployed. Pulumi shows a removed stack to the provider only to
 * delete it: at the end of a run, and never in a preview. On the swarm, a removed stack looks like a stack that was
 * deployed by hand.
 */
import { stackEncoding } from '../../../../core/state/stack-encoding';
import { isOfEnvironment, typeOf } from '../../../../core/state/urn';
import { outlineOf, type StackOutlines } from '../../../../core/swarm/data/volumes/outline';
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
   * Returns the swarm's stacks that would be in the `lists` of the stack `urn` if the program still declared them.
   * @param round the input of the stack `urn`
   */
  async beside(urn: string, clusterId: string, round?: number): Promise<StackOutlines> {
    const resources = await (this.resources ??= this.state.read(urn));
    const stacks = resources.flatMap(({ urn: other, inputs = {} }) => {
      const { name, clusterId: swarm } = inputs;
      // Each application of a guest has its own provider, which knows nothing of the others.
      if (inputs.application !== this.guests?.declared?.application) return [];
      const [own, theirs] = [roundOf(urn, round), roundOf(other, inputs.round)];
      const isListed = own === undefined || theirs === undefined ? typesOf(other) === typesOf(urn) : theirs <= own;
      if (typeOf(other) !== typeOf(urn) || !isListed || swarm !== clusterId || typeof name !== 'string') return [];
      return [[name, outlineOf(name, stackEncoding.decode(inputs).model)] as const];
    });
    return Object.fromEntries(stacks);
  }

  /** Returns the stacks with data whose swarm is gone. */
  async lost(urn: string): Promise<StackOutlines> {
    const resources = await (this.resources ??= this.state.read(urn));
    const stacks = resources.flatMap(({ type, inputs = {}, outputs }) =>
      type === 'swarm:index:Stack' && outputs?.isLost === true && typeof inputs.name === 'string'
        ? [[inputs.name, outlineOf(inputs.name, stackEncoding.decode(inputs).model)] as const]
        : [],
    );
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

/** An environment declares its own stacks together with the swarm. */
function roundOf(urn: string, round: unknown): number | undefined {
  if (typeof round === 'number') return round;
  return isOfEnvironment(urn) ? 0 : undefined;
}

function typesOf(urn: string): string | undefined {
  return urn.split('::')[2];
}
