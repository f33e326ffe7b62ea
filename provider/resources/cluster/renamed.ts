/** Recognises `pulumi stack rename` in a preview, which would otherwise announce a new swarm. */
import { ownerToTakeFrom, withAgreement } from '../../../core/agreements';
import { commandLine } from '../../../core/command-line';
import { withFix } from '../../../core/errors';
import { environmentOf, nameOf } from '../../../core/state/urn';
import { type StoredState } from '../../run/stored-state';

/**
 * @param urn of a new Cluster
 * @throws Error if it is named after the Pulumi stack, and the state has the swarm under the stack's former name
 */
export async function assertNotRenamed(state: StoredState, urn: string): Promise<void> {
  const environment = environmentOf(urn);
  if (nameOf(urn) !== environment || ownerToTakeFrom() !== undefined) return;
  // Without the state, the real run finds the former name in the swarm.
  const stored = await state.read(urn).catch(() => []);
  for (const cluster of stored.filter(({ type }) => type === 'swarm:index:Cluster')) {
    const former = nameOf(cluster.urn);
    const { owner, clusterId } = cluster.outputs ?? {};
    if (former === environment || typeof owner !== 'string' || !owner.endsWith(`/${former}`)) continue;
    const command = withAgreement({ takeFrom: owner }, environment, commandLine('up', environment));
    const hasMadeMachines = stored.some(({ inputs = {} }) => inputs.clusterId === clusterId && inputs.isMade === true);
    const fix = hasMadeMachines
      ? `its machines are named after it, and would be replaced with all their data; go back: pulumi stack rename ${former} --stack ${environment}`
      : `finish the rename: ${command}`;
    throw new Error(withFix(`${former} was renamed to ${environment}, but its swarm still belongs to ${owner}`, fix));
  }
}
