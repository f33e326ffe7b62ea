/** Pins the services of a stack to the nodes with their volumes, before they are deployed. */
import { type ApiNode, type ApiVolume, type ServiceSpec } from '../../../../core/docker/types';
import { StepError } from '../../../../core/errors';
import { environmentOf } from '../../../../core/state/urn';
import { isTemplate } from '../../../../core/swarm/data/places';
import { lostVolumeFix, moveCommand, policyLine, useCopyCommand } from '../../../../core/swarm/data/volumes/advice';
import { isFolder, localNames, volumeMounts, volumesText, writesTo } from '../../../../core/swarm/data/volumes/local';
import { nodesText, reasonToWait } from '../../../../core/swarm/data/volumes/location';
import { liveLabel, pinLabel, pinOf } from '../../../../core/swarm/data/volumes/marks';
import {
  type Copies,
  needsCopies,
  type PinPlan,
  type PinRefusal,
  type Placement,
  planPins,
  type StackToPin,
} from '../../../../core/swarm/data/volumes/plan';
import { isReady } from '../../../../core/swarm/nodes';
import { stackOf } from '../../../../core/swarm/specs';
import { type RunOnManager } from '../../../../operations/access/access';
import { readSwarm } from '../../../../operations/access/services';
import { DataRefusal } from '../../../../operations/data/guard';
import { labelNodes, type LabelledNodes, VOLUME_LABELS } from '../../../../operations/data/labels';
import { pinTemporarily, removeTemporaryPins, servicesNeedingPins } from '../../../../operations/data/temporary-pins';
import { nameInStack } from '../../../../operations/services/view';
import { type OperationContext } from '../../../protocol/resource';
import { machineOf } from '../../../run/node-access';
import { type RunParts } from '../../../run/run';

/**
 * Labels the nodes, and returns the specs to deploy.
 * @throws StepError before any change if a service can't run where its data is, or if that is unclear
 */
export async function pinServices(
  stack: StackToPin,
  run: RunParts<'access' | 'checked'>,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<Omit<PinPlan, 'refusals'>> {
  if (localNames(stack.specs.flatMap(volumeMounts)).length === 0) return { specs: [...stack.specs], placements: [] };
  return run.access.mutexes.get(VOLUME_LABELS).run(context.signal, async () => {
    const snapshot = await readSwarm(onManager, context);
    const copies: Copies = needsCopies(stack, snapshot) ? await findCopies(run, snapshot.nodes, context) : new Map();
    const { specs, placements, refusals } = planPins(stack, snapshot, copies);
    if (refusals[0]) throw refusalError(stack.name, refusals[0], environmentOf(context.urn));
    const added = placements.filter(({ running }) => !running || !pinOf(running.Spec));
    for (const { spec, volumes, nodes } of added) {
      const created = volumes.filter((volume) => isNewOn(nodes, volume, copies));
      const which = created.length === volumes.length ? 'new' : `new: ${created.join(', ')}`;
      const remark = created.length > 0 ? ` (${which})` : '';
      context.info(`${spec.Name} stays on ${nodesText(nodes)}, with its ${volumesText(volumes)}${remark}`);
    }
    // If the update fails, it is rolled back to the version before it, which has to stay on its node, too.
    const names = new Set(added.map(({ spec }) => spec.Name));
    await pinTemporarily(
      onManager,
      servicesNeedingPins(snapshot).filter(({ service }) => names.has(service.Spec.Name)),
      context,
    );
    await labelNodes(onManager, labelsOf(specs, placements), context);
    return { specs, placements };
  });
}

/** True if all these nodes were seen to lack a volume. */
function isNewOn(nodes: readonly ApiNode[], volume: string, copies: Copies): boolean {
  if (nodes.length === 0 || isFolder(volume) || isTemplate({ kind: 'volume', source: volume })) return false;
  return nodes.every(({ ID }) => copies.get(ID)?.every(({ Name }) => Name !== volume));
}

/** Removes the temporary pins of a stack that has been deployed. */
export async function unpinStack(
  stack: string,
  { specs, placements }: Omit<PinPlan, 'refusals'>,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<void> {
  if (!placements.some(({ kind }) => kind === 'held')) return;
  await removeTemporaryPins(onManager, ({ service }) => stackOf(service.Spec) === stack, context);
  if (!placements.some(({ isHeir }) => isHeir)) return;
  await labelNodes(
    onManager,
    labelsOf(
      specs,
      placements.filter(({ kind }) => kind === 'pinned'),
    ),
    context,
  );
}

/** Returns the pinned services that can't run now, by their names in the compose file, with the reason. */
export function waitingForVolumes(stack: string, placements: readonly Placement[]): [string, string][] {
  return placements.flatMap((placement): [string, string][] => {
    const reason = reasonToWait(placement.spec, placement);
    return reason === undefined ? [] : [[nameInStack(stack, placement.spec), reason]];
  });
}

/**
 * Called after the deployment, so that other changes get through, such as a constraint that a restore needs.
 * @throws StepError if a service waits for a node that has left the swarm
 */
export function assertNoneLost(stack: string, placements: readonly Placement[], { urn }: OperationContext): void {
  const lost = placements.filter(({ nodes }) => nodes.length === 0);
  const volume = lost[0]?.volumes[0];
  if (volume === undefined) return;
  throw new StepError({
    machine: `stack ${stack}`,
    step: 'starting its services',
    cause: waitingForVolumes(stack, lost)
      .map((parts) => parts.join(' '))
      .join('; '),
    fix: lostVolumeFix(environmentOf(urn), volume),
  });
}

function labelsOf(specs: readonly ServiceSpec[], placements: readonly Placement[]): LabelledNodes {
  const pins = placements.flatMap(({ spec, volumes, nodes }) =>
    volumes.map((volume) => [pinLabel(spec.Name, volume), nodes] as const),
  );
  const written = localNames(specs.flatMap(volumeMounts).filter(({ isWritable }) => isWritable));
  const live = written
    .filter((volume) => !isFolder(volume))
    .map((volume) => {
      // If the deployment fails before an heir exists, only the label tells the next one where the data is.
      const writers = placements.filter(
        ({ spec, kind, isHeir = false, volumes }) =>
          (kind === 'pinned' || isHeir) && volumes.includes(volume) && writesTo(spec, volume),
      );
      return [liveLabel(volume), writers.flatMap(({ nodes }) => nodes)] as const;
    });
  return new Map([...pins, ...live]);
}

/** Asks the machines for their volumes: those of a restore or of an earlier swarm have no labels. */
async function findCopies(
  run: RunParts<'access' | 'checked'>,
  nodes: readonly ApiNode[],
  context: OperationContext,
): Promise<Copies> {
  const copies = new Map<string, ApiVolume[]>();
  await Promise.all(
    nodes.filter(isReady).map(async (node) => {
      const machine = await machineOf(run, node, context);
      if (machine) copies.set(node.ID, await machine.api.volumes({ signal: context.signal }));
    }),
  );
  const unknown = nodes.filter(({ ID }) => !copies.has(ID));
  if (unknown.length > 0)
    context.warn(`could not list the volumes on ${nodesText(unknown)}; only pinned volumes are known there`);
  return copies;
}

function refusalError(stack: string, { reason, service, volume, nodes }: PinRefusal, environment: string): StepError {
  const move = isFolder(volume)
    ? 'first copy its files to a node that suits the service'
    : `move the volume before this change, while the constraints allow both nodes (${moveCommand(environment, volume)})`;
  const texts = {
    elsewhere: {
      cause: `the ${volumesText([volume])} is on ${nodesText(nodes)}, but the constraints or other volumes of ${service} don’t let the service run there`,
      fix: `${move}; or give up its data with ${policyLine(volume, 'disposable')}`,
    },
    ambiguous: {
      cause: `${nodesText(nodes)} each have a volume ${volume}, and it is unknown which one ${service} used last`,
      fix: `choose the node with the right data, and give it as both source and target: ${useCopyCommand(environment, volume)}`,
    },
  };
  return new DataRefusal({
    machine: `stack ${stack}`,
    step: 'deploying it (no service was changed)',
    ...texts[reason],
  });
}
