/** Keeps services with their volumes when a node leaves the swarm, or joins it again. */
import { type ApiNode } from '../../../core/docker/types';
import { pinLabelsOf } from '../../../core/swarm/data/volumes/hold';
import { isFolder, NODE_STORAGE_LABEL, nodeStorageOf, writesTo } from '../../../core/swarm/data/volumes/local';
import { statefulServices } from '../../../core/swarm/data/volumes/location';
import { liveLabel, pinOf } from '../../../core/swarm/data/volumes/marks';
import { isNamed } from '../../../core/swarm/nodes';
import { type Access, type ConnectedMachine, type RunOnManager } from '../../../operations/access/access';
import { withDefaultLimits } from '../../../operations/access/limits';
import { readSwarm } from '../../../operations/access/services';
import { inspectPaths } from '../../../operations/data/files';
import { labelNodes, VOLUME_LABELS } from '../../../operations/data/labels';
import { type DataAccess, NodeReader } from '../../../operations/data/reader';
import { readRecords, renewBackupNotes } from '../../../operations/data/record';
import { pinTemporarily, removeTemporaryPins, withDataOn } from '../../../operations/data/temporary-pins';
import { type OperationContext } from '../../protocol/resource';
import { dataAccess } from '../../run/node-access';
import { type RunParts } from '../../run/run';
import { assertNoVolumeLeaves, type Departure } from '../../run/volume-guard';
import { type NodeInputs } from './properties';

/**
 * Runs {@link prepareDeparture} for the removal of a node, unless the whole environment is destroyed.
 * @param nodeIds ids of all nodes that are being removed
 */
export async function prepareRemoval(
  run: RunParts<'access' | 'checked' | 'environment'>,
  inputs: NodeInputs,
  nodeIds: readonly string[],
  context: OperationContext,
): Promise<void> {
  if (!run.checked.isUpdate) return;
  // The user's own machine (not `isMade`) with a new address leaves and joins again, and brings its volumes back. The
  // program then has a node with the same name and host key.
  const joinsAgain =
    !inputs.isMade &&
    [...run.checked.nodesSoFar.values()].some(
      ({ name, connection }) => name === inputs.name && connection.hostKey === inputs.connection.hostKey,
    );
  await prepareDeparture(run, inputs, { nodeIds, step: 'removing the node', comesBack: () => joinsAgain }, context);
}

/** Returns access to the data on all nodes, including this one, whose login the program may no longer have. */
export function dataAccessIncluding(
  run: RunParts<'access' | 'checked' | 'environment'>,
  inputs: NodeInputs,
  nodeId: string,
  context: OperationContext,
): DataAccess {
  const access = dataAccess(run, inputs, context);
  return {
    ...access,
    machineOf: async (node) =>
      node.ID === nodeId
        ? { ...(await run.access.connect(inputs, context)), limits: inputs.limits }
        : access.machineOf(node),
  };
}

/** Returns the volumes of a machine that joins, and the folders with files that services are pinned to. */
export async function storageOn(
  { api, ssh }: ConnectedMachine,
  access: Access,
  inputs: NodeInputs,
  context: OperationContext,
): Promise<Set<string>> {
  const { signal } = context;
  const [volumes, services] = await Promise.all([
    api.volumes({ signal }),
    access.onManager(
      inputs,
      context,
      (manager) => manager.api.services({ label: [NODE_STORAGE_LABEL] }, { signal }),
      inputs.name,
    ),
  ]);
  const folders = services.flatMap(({ Spec }) => nodeStorageOf(Spec)).filter(isFolder);
  const states = await inspectPaths(ssh, new Map(folders.map((folder) => [folder, ''])), signal);
  return new Set([
    ...volumes.map(({ Name }) => Name),
    ...folders.filter((folder) => states.get(folder)?.content === 'files'),
  ]);
}

/**
 * Pins the services with data on the leaving nodes temporarily, so that they don't start empty elsewhere.
 * @throws StepError if the only copy of a volume would leave
 */
export async function prepareDeparture(
  run: RunParts<'access' | 'environment'>,
  inputs: NodeInputs,
  departure: Omit<Departure, 'policies'>,
  context: OperationContext,
): Promise<void> {
  if (departure.nodeIds.length === 0) return;
  const onManager: RunOnManager = (work) => run.access.onManager(inputs, context, work, inputs.name);
  const snapshot = await readSwarm(onManager, context);
  const policies = run.environment.declaration?.volumePolicies;
  const services = assertNoVolumeLeaves(snapshot, { ...departure, policies }, context);
  await pinTemporarily(onManager, services, context);
}

/**
 * A pin is a constraint on a node label, and a machine that joins again is a new node without labels. This gives it the
 * labels of the services that were pinned to its host name, if it still has all their volumes. Then it removes the
 * temporary pins, and waits for the services.
 * @param storage the volumes and folders on the machine, from {@link storageOn}
 */
export async function restorePins(
  access: Access,
  inputs: NodeInputs,
  nodeId: string,
  storage: ReadonlySet<string>,
  context: OperationContext,
): Promise<void> {
  if (storage.size === 0) return;
  const onManager: RunOnManager = (work) => access.onManager(inputs, context, work);
  const readySeconds = withDefaultLimits(inputs.limits).readySeconds;
  const pinned = await access.mutexes.get(VOLUME_LABELS).run(context.signal, async () => {
    const snapshot = await readSwarm(onManager, context);
    const joined = snapshot.nodes.filter(({ ID }) => ID === nodeId);
    const isJoined = (name: string): boolean => joined.some((node) => isNamed(node, { name }));
    // The services whose pin names this host, whose data is all here, and which have fewer nodes than their pin names.
    const returning = statefulServices(snapshot)
      .filter(({ service }) => pinOf(service.Spec)?.hostnames.some(isJoined))
      .filter(({ volumes }) => volumes.every((volume) => storage.has(volume)))
      .filter(({ service, nodes }) => nodes.length < (pinOf(service.Spec)?.hostnames.length ?? 0))
      .map((stateful) => ({ ...stateful, nodes: [...stateful.nodes, ...joined] }));
    // The node also has the live copy of each volume that a permanently pinned service writes to.
    const liveCopyLabels = returning.flatMap(({ service: { Spec }, volumes, nodes }) =>
      volumes
        .filter((volume) => pinOf(Spec)?.kind === 'pinned' && writesTo(Spec, volume))
        .map((volume): [string, ApiNode[]] => [liveLabel(volume), nodes]),
    );
    await labelNodes(onManager, new Map([...pinLabelsOf(returning), ...liveCopyLabels]), context);
    return returning.filter(({ service }) => pinOf(service.Spec)?.kind === 'pinned').map(({ service }) => service.ID);
  });
  await removeTemporaryPins(onManager, withDataOn(nodeId), context, readySeconds, pinned);
}

/**
 * Tells a new node which volumes to back up. A stack does that when it is deployed, but the stacks of guests may not be
 * deployed again for a long time.
 */
export async function giveBackupNotes(
  run: RunParts<'access' | 'checked' | 'environment'>,
  inputs: NodeInputs,
  nodeId: string,
  context: OperationContext,
): Promise<void> {
  const { signal } = context;
  const { onManager, machineOf } = dataAccessIncluding(run, inputs, nodeId, context);
  if ((await readRecords(onManager, signal)).size === 0) return;
  await run.access.mutexes.get(VOLUME_LABELS).run(signal, async () => {
    await renewBackupNotes(await readSwarm(onManager, context), onManager, new NodeReader(machineOf, signal));
  });
}
