/** Explains renames and moves in a preview, in which Pulumi announces a new swarm. */
import { type Agreements } from '../../../core/agreements';
import { page } from '../../../core/command-line';
import { Failure, withFix } from '../../../core/errors';
import { environmentOf, nameOf, ownerOf } from '../../../core/state/urn';
import { ownerName } from '../../../core/swarm/owner';
import { type OperationContext } from '../../protocol/resource';
import { type RunParts } from '../../run/run';
import { onSameMachines } from '../../run/stored-environment';
import { type ExportedResource } from '../../run/stored-state';

/** Looks for the predecessor of a new Cluster in the state. @throws Error if the Pulumi stack was renamed */
export async function explainNewCluster(
  run: RunParts<'firstContact' | 'state'>,
  { urn, agreements, warn }: Pick<OperationContext, 'urn' | 'agreements' | 'warn'>,
): Promise<void> {
  // The real run doesn't need the state: it asks the swarm.
  const stored = await run.state.read(urn).catch(() => []);
  assertNotRenamed(stored, urn, agreements);
  if (!onSameMachines(run, stored).some((one) => isCluster(one) && one.urn !== urn)) return;
  warn(
    withFix(
      'the state has this swarm under another name or parent: `up` takes it over with its stacks and their data, ' +
        'and restarts the services that have secrets',
      `to change nothing, give the environment an alias (${page('library.md')}, "Options and names")`,
    ),
  );
}

/** Warns if a Cluster has kept its own name through a rename of its Pulumi stack. @param owner as the state has it */
export function warnOfFormerOwner(
  owner: string | undefined,
  { urn, agreements, warn }: Pick<OperationContext, 'urn' | 'agreements' | 'warn'>,
): void {
  if (owner === undefined || owner === ownerName(ownerOf(urn)) || agreements.takeFrom !== undefined) return;
  warn(withFix(`\`up\` will be refused, as the swarm still belongs to ${owner}`, finishingFix(owner, agreements)));
}

/** @throws Error if the Cluster is named after the Pulumi stack, and the state has it under the stack's former name */
function assertNotRenamed(stored: readonly ExportedResource[], urn: string, agreements: Agreements): void {
  const environment = environmentOf(urn);
  if (nameOf(urn) !== environment || agreements.takeFrom !== undefined) return;
  for (const cluster of stored.filter(isCluster)) {
    const former = nameOf(cluster.urn);
    const { owner, clusterId } = cluster.outputs ?? {};
    if (former === environment || typeof owner !== 'string' || !owner.endsWith(`/${former}`)) continue;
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
