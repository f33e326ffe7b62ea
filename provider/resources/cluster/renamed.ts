/**
 * Warnings and refusals for the preview of a Cluster after a rename. There are two cases:
 * - The component Environment has a new name or parent in the program. Pulumi announces a new swarm, but `up` takes the
 *   existing one over.
 * - The environment was renamed with `pulumi stack rename`. The swarm's owner label still has the old name, so `up` is
 *   refused until the user takes the swarm from that name.
 */
import { type Agreements } from '../../../core/agreements';
import { page } from '../../../core/command-line';
import { Failure, withFix } from '../../../core/errors';
import { environmentOf, nameOf, ownerOf } from '../../../core/state/urn';
import { ownerName } from '../../../core/swarm/owner';
import { type OperationContext } from '../../protocol/resource';
import { type RunParts } from '../../run/run';
import { onSameMachines } from '../../run/stored-environment';
import { type ExportedResource } from '../../run/stored-state';

/**
 * Warns if the state has another Cluster on the same machines as this new one.
 * @throws Error if the environment was renamed
 */
export async function explainNewCluster(
  run: RunParts<'firstContact' | 'state'>,
  { urn, agreements, warn }: Pick<OperationContext, 'urn' | 'agreements' | 'warn'>,
): Promise<void> {
  // A state that can't be read only costs the explanation: the real run asks the swarm itself.
  const stored = await run.state.read(urn).catch(() => []);
  assertNotRenamed(stored, urn, agreements);
  const hasPredecessor = onSameMachines(run, stored).some((resource) => isCluster(resource) && resource.urn !== urn);
  if (!hasPredecessor) return;
  warn(
    withFix(
      'the state has this swarm under another name or parent: `up` takes it over with its stacks and their data, ' +
        'and restarts the services that have secrets',
      `to change nothing, give the environment an alias (${page('library.md')}, "Options and names")`,
    ),
  );
}

/**
 * Warns if an existing Cluster's swarm belongs to another name than the environment's. This happens when the
 * environment is renamed, and the Cluster isn't named after it.
 * @param owner the swarm's owner in the state, as `project/environment`
 */
export function warnOfFormerOwner(
  owner: string | undefined,
  { urn, agreements, warn }: Pick<OperationContext, 'urn' | 'agreements' | 'warn'>,
): void {
  if (owner === undefined || owner === ownerName(ownerOf(urn)) || agreements.takeFrom !== undefined) return;
  warn(withFix(`\`up\` will be refused, as the swarm still belongs to ${owner}`, finishingFix(owner, agreements)));
}

/**
 * @throws Error if the Cluster is named after the environment, and the state has it under the environment's former name
 */
function assertNotRenamed(stored: readonly ExportedResource[], urn: string, agreements: Agreements): void {
  const environment = environmentOf(urn);
  if (nameOf(urn) !== environment || agreements.takeFrom !== undefined) return;
  for (const cluster of stored.filter(isCluster)) {
    const former = nameOf(cluster.urn);
    const { owner, clusterId } = cluster.outputs ?? {};
    const isOwnedByFormerName = typeof owner === 'string' && owner.endsWith(`/${former}`);
    if (former === environment || !isOwnedByFormerName) continue;
    // `isMade` marks a node whose machine the program has created, as in a cloud.
    const hasMadeMachines = stored.some(({ inputs = {} }) => inputs.clusterId === clusterId && inputs.isMade === true);
    const fix = hasMadeMachines
      ? `its machines are named after it, and would be replaced with all their data; go back: pulumi stack rename ${former} --stack ${environment}`
      : finishingFix(owner, agreements);
    throw new Failure({
      cause: `${former} was renamed to ${environment}, but its swarm still belongs to ${owner}`,
      fix,
    });
  }
}

function finishingFix(owner: string, agreements: Agreements): string {
  return `finish the rename: ${agreements.commandWith({ takeFrom: owner })}`;
}

function isCluster({ type }: ExportedResource): boolean {
  return type === 'swarm:index:Cluster';
}
