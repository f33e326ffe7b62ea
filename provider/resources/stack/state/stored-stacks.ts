/**
 * Reads from the state which stacks an environment has deployed. Pulumi shows a removed stack to the provider only to
 * delete it: at the end of a run, and never in a preview. On the swarm, a removed stack looks like a stack that was
 * deployed by hand.
 */
import { stackEncoding } from '../../../../core/state/stack-encoding';
import { environmentOf } from '../../../../core/state/urn';
import { outlineOf, type StackOutlines } from '../../../../core/swarm/volumes/outline';
import { readPatiently, exportState, type ExportedResource } from '../../../run/export-state';

/** Reads the state at most once in a run. */
export class StoredStacks {
  private resources?: Promise<ExportedResource[]>;

  constructor(private readonly read = exportState) {}

  /**
   * Returns the swarm's stacks that have the same type of parent as the stack `urn`. That leaves out the stacks that a
   * program declares elsewhere.
   */
  async beside(urn: string, clusterId: string): Promise<StackOutlines> {
    const resources = await (this.resources ??= readPatiently(this.read, environmentOf(urn)));
    const stacks = resources.flatMap(({ urn: other, inputs = {} }) => {
      const { name, clusterId: swarm } = inputs;
      if (typesOf(other) !== typesOf(urn) || swarm !== clusterId || typeof name !== 'string') return [];
      return [[name, outlineOf(name, stackEncoding.decode(inputs).model)] as const];
    });
    return Object.fromEntries(stacks);
  }

  /** Returns the stacks with data whose swarm is gone. */
  async lost(urn: string): Promise<StackOutlines> {
    const resources = await (this.resources ??= readPatiently(this.read, environmentOf(urn)));
    const stacks = resources.flatMap(({ type, inputs = {}, outputs }) =>
      type === 'swarm:index:Stack' && outputs?.isLost === true && typeof inputs.name === 'string'
        ? [[inputs.name, outlineOf(inputs.name, stackEncoding.decode(inputs).model)] as const]
        : [],
    );
    return Object.fromEntries(stacks);
  }

  /** Returns the names of all stacks of a swarm. */
  async namesIn(urn: string, clusterId: string): Promise<string[]> {
    const resources = await (this.resources ??= readPatiently(this.read, environmentOf(urn)));
    return resources.flatMap(({ type, inputs: { name, clusterId: swarm } = {} }) =>
      type === 'swarm:index:Stack' && swarm === clusterId && typeof name === 'string' ? name : [],
    );
  }
}

function typesOf(urn: string): string | undefined {
  return urn.split('::')[2];
}
