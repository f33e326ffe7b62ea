/**
 * The steps that moving, restoring and emptying a volume share. A volume's "users" are the services that mount it. A
 * `Handover` is the plan: the volumes, the services that are stopped, and which of those move to another node.
 *
 * Callers run `secureUsers` and `prepareUsers`, then `stopUsers`, change the files, and run `switchCopies` (not for
 * emptying) and `startUsers`. Each step is recorded in the swarm: after an interruption, a service is stopped or runs
 * on a complete copy, and any computer can continue.
 */
import type { ApiNode, ServiceSpec } from '../../core/docker/types';
import { type Step } from '../../core/errors';
import { markerOf } from '../../core/swarm/data/places';
import { isUp, SERVICE_LABEL } from '../../core/swarm/data/unnamed';
import { type Handover, hasMounted, refusal } from '../../core/swarm/data/volumes/handover';
import { pinLabelsOf, servicesNeedingPins } from '../../core/swarm/data/volumes/hold';
import { nodesWithDataOf } from '../../core/swarm/data/volumes/location';
import {
  liveLabel,
  pinOf,
  replicasBeforeStop,
  withPlacement,
  withReplicasBeforeStop,
} from '../../core/swarm/data/volumes/marks';
import { takesTasks } from '../../core/swarm/nodes';
import { nodesRunning, type Start } from '../../core/swarm/releases/starts';
import type { UnfinishedDeployment } from '../../core/swarm/releases/unfinished';
import { isScheduled, resumed } from '../../core/swarm/schedules/marks';
import { isGlobal } from '../../core/swarm/services/mode';
import { startsNoTasks } from '../../core/swarm/services/stop-for-update';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import { stackOf } from '../../core/swarm/specs';
import { startSecondsOf } from '../access/limits';
import { changeService } from '../access/services';
import { runOnFiles } from '../data/files';
import { guardServices } from '../data/guard';
import { labelNodes } from '../data/labels';
import { assertNoOtherWriters } from '../data/other-users';
import { NodeReader } from '../data/reader';
import { readRecords, recordData, renewBackupNotes } from '../data/record';
import { pinTemporarily, removeTemporaryPins, type Selection } from '../data/temporary-pins';
import { changeUnfinishedDeployment } from '../release/unfinished';
import { NOWHERE, stopped, stopServices } from '../services/stop';
import { Relocation } from '../update/relocation';
import type { VolumeSwarm } from './swarm';

/**
 * Brings the images to the nodes on which the services will start.
 * @param createdFolders the folders that a restore brings back
 * @throws StepError (`refused`) if a service that runs now couldn't start there, or would meet another writer
 */
export async function prepareUsers(
  swarm: VolumeSwarm,
  handover: Handover,
  snapshot: SwarmSnapshot,
  createdFolders: readonly string[] = [],
): Promise<Relocation> {
  const subject = [...handover.volumes, ...(handover.folders ?? [])].join(', ');
  const starts = handover.stopping.flatMap((service): Start[] => {
    const spec = started(service.Spec);
    const { nodes = nodesWithDataOf(service, snapshot) } =
      handover.moving.find((one) => one.service.ID === service.ID) ?? {};
    const active = nodes.filter(takesTasks);
    if (active.length === 0 || startsNoTasks(spec)) return [];
    return [{ spec, nodes: active, stopsOn: nodesRunning(service, snapshot) }];
  });
  const plan = {
    swarm: snapshot,
    starts,
    essential: starts,
    createdFolders,
    spare: handover.stopping.map(({ Spec }) => Spec),
    names: stoppingServices(handover),
    registries: Object.fromEntries(
      stacksOf(swarm, handover).flatMap(({ registries = {} }) => Object.entries(registries)),
    ),
    work: { subject, step: 'preparing its services', outcome: 'none was stopped' },
  };
  await assertNoOtherWriters({ starts, swarm: snapshot }, plan.work, swarm, swarm.context);
  return Relocation.prepare(plan, swarm, swarm.context);
}

/**
 * Refuses if a container that won't be stopped uses a volume or folder, such as a job or a container started by hand. It
 * would lose its files while it works.
 * @param services names of the services that will be stopped
 */
export async function assertNoOtherUser(
  swarm: VolumeSwarm,
  node: ApiNode,
  { volume, services }: { volume: string; services: readonly string[] },
): Promise<void> {
  const { api, name } = await swarm.connect(node);
  const containers = await api.allContainers({}, { signal: swarm.context.signal });
  const other = containers.find(
    (one) => isUp(one) && hasMounted(one, volume) && !services.includes(one.Labels?.[SERVICE_LABEL] ?? ''),
  );
  if (!other) return;
  const cause = `it is used by the container ${other.Names[0]?.slice(1) ?? other.Id} on ${name}`;
  throw refusal(volume, cause, 'wait for that container to end, or stop it');
}

function stacksOf({ stacks }: VolumeSwarm, { stopping }: Handover): VolumeSwarm['stacks'] {
  return stacks.filter(({ name }) => stopping.some(({ Spec }) => stackOf(Spec) === name));
}

/** Pins the services to their present nodes, and stops them. A label keeps their number of replicas for the start. */
export async function stopUsers(
  { onManager, context }: VolumeSwarm,
  handover: Handover,
  snapshot: SwarmSnapshot,
): Promise<void> {
  const names = stoppingServices(handover);
  if (names.length === 0) return;
  context.info(`stopping ${names.join(', ')}`);
  await pinTemporarily(onManager, servicesNeedingPins(snapshot).filter(among(handover)), context);
  // A service that an interrupted run has stopped keeps the number in its label. A global service has no number: its 1
  // only marks it as stopped.
  await stopServices(onManager, names, context, (spec) =>
    withReplicasBeforeStop(stopped(spec), replicasBeforeStop(spec) ?? spec.Mode.Replicated?.Replicas ?? 1),
  );
}

/** Makes the new copy the live one. */
export async function switchCopies(
  swarm: VolumeSwarm,
  { moving, stopping, live, volumes }: Handover,
  target: ApiNode,
): Promise<void> {
  const { onManager, context } = swarm;
  await moveMarkers(swarm, live, target);
  // Nodes get the label of the live copy only if all its services are pinned for good. Swarm may move any other
  // service, and the label would then be wrong.
  const staysThere = stopping.every(({ Spec }) => pinOf(Spec)?.kind === 'pinned');
  const labels = [...live].map(([volume, nodes]) => [liveLabel(volume), staysThere ? nodes : []] as const);
  await labelNodes(onManager, new Map([...pinLabelsOf(moving), ...labels]), context);
  await pinTemporarily(onManager, moving, context);
  // The backups switch to the new copy now, not after the start: services may fail to start, and a job isn't started.
  await renewBackupNotes(await swarm.snapshot(), onManager, new NodeReader(swarm.machineOf, context.signal));
  await changeUnfinishedDeployment({ onManager, signal: context.signal, guest: swarm.guest }, (stored) =>
    withDataBack(stored, volumes),
  );
}

/**
 * Updates the swarm's record of a deployment that was refused for lack of one of these volumes: its error then says
 * that the volume is back. The step stays unfinished, as its stack still has to be deployed.
 */
function withDataBack(
  stored: UnfinishedDeployment | undefined,
  volumes: readonly string[],
): UnfinishedDeployment | undefined {
  const steps = stored?.steps.map((step) => {
    const volume = volumes.find((name) => step.missingVolumes?.includes(name));
    return volume
      ? {
          ...step,
          missingVolumes: undefined,
          error: `it was refused for lack of the volume ${volume}, which is back now`,
        }
      : step;
  });
  return stored && steps?.some((step) => !stored.steps.includes(step)) ? { ...stored, steps } : stored;
}

/** Writes the marker of the volumes on `target`, and removes it from the copies that are no longer live. */
async function moveMarkers(swarm: VolumeSwarm, live: Handover['live'], target: ApiNode): Promise<void> {
  for (const { node, volumes } of await swarm.volumesOn((await swarm.snapshot()).nodes)) {
    for (const copy of volumes.filter(({ Name }) => live.has(Name))) {
      const isTarget = node.ID === target.ID;
      if (!isTarget && live.get(copy.Name)?.some(({ ID }) => ID === node.ID)) continue;
      await runOnFiles(
        (await swarm.connect(node)).ssh,
        isTarget ? 'mark' : 'discard',
        [markerOf(copy)],
        swarm.context.signal,
      );
    }
  }
}

/**
 * Gives the services mounts for their data in unnamed volumes, which a stop would delete.
 * @returns true if a service was changed
 */
export function secureUsers(swarm: VolumeSwarm, { stopping }: Pick<Handover, 'stopping'>): Promise<boolean> {
  return guardServices((service) => stopping.some(({ ID }) => ID === service.ID), swarm, swarm.context);
}

async function recordUsers({ onManager, machineOf, context }: VolumeSwarm, { stopping }: Handover): Promise<void> {
  const reader = new NodeReader(machineOf, context.signal);
  for (const [stack, record] of await readRecords(onManager, context.signal))
    if (stopping.some(({ Spec }) => stackOf(Spec) === stack)) await recordData(record, {}, onManager, reader);
}

/** Starts the stopped services, and waits until they work. @throws StepError if they don't */
export async function startUsers(
  swarm: VolumeSwarm,
  handover: Handover,
  relocation: Relocation,
  step: Omit<Step, 'subject'> = { step: 'starting again', outcome: 'the previous data is kept, see above' },
): Promise<void> {
  const { onManager, context } = swarm;
  const names = stoppingServices(handover);
  if (names.length === 0) return;
  const before = new Set((await swarm.snapshot()).tasks.map(({ ID }) => ID));
  for (const { ID } of handover.stopping) await changeService(onManager, ID, context, started);
  // If several stacks share the volume, the one with the longest time limit counts.
  const [limits] = stacksOf(swarm, handover).toSorted((one, other) => startSecondsOf(other) - startSecondsOf(one));
  const work = { subject: names.join(', '), ...step };
  const services = await relocation.judge({ names, before, limits, work }, swarm, context);
  await recordUsers(swarm, handover);
  await removeTemporaryPins(onManager, among(handover), context);
  for (const { name, nodes } of services) {
    const isJob = handover.stopping.some(({ Spec }) => Spec.Name === name && isScheduled(Spec));
    const idle = isJob ? 'runs on its schedule again' : 'has no replicas, as before';
    context.info(`${name} ${nodes.length > 0 ? `runs on ${nodes.join(', ')}` : idle}`);
  }
}

/** Returns a spec as it was before {@link stopUsers}. */
function started(spec: ServiceSpec): ServiceSpec {
  const replicas = replicasBeforeStop(spec);
  if (replicas === undefined) return spec;
  const unmarked = withReplicasBeforeStop(spec, undefined);
  if (isScheduled(spec)) return resumed(unmarked);
  if (!isGlobal(spec.Mode)) return { ...unmarked, Mode: { Replicated: { Replicas: replicas } } };
  const Constraints = spec.TaskTemplate.Placement?.Constraints?.filter((constraint) => constraint !== NOWHERE);
  return withPlacement(unmarked, { Constraints });
}

function stoppingServices({ stopping }: Handover): string[] {
  return stopping.map(({ Spec }) => Spec.Name).sort();
}

function among({ stopping }: Handover): Selection {
  return ({ service }) => stopping.some(({ ID }) => ID === service.ID);
}
