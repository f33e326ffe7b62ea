/**
 * Stops the services of a volume, and starts them on its new copy. Each step is recorded in the swarm: after an
 * interruption, a service is stopped or runs on a complete copy, and any computer can continue.
 */
import { type ApiNode, type ServiceSpec } from '../../core/docker/types';
import { StepError } from '../../core/errors';
import { markerOf } from '../../core/swarm/data/places';
import { isScheduled, resumed } from '../../core/swarm/schedules/marks';
import { isGlobal } from '../../core/swarm/services/mode';
import { stackOf } from '../../core/swarm/services/refusals';
import { type SwarmSnapshot } from '../../core/swarm/services/replicas';
import { type Handover } from '../../core/swarm/volumes/handover';
import {
  liveLabel,
  pinOf,
  replicasBeforeStop,
  withPlacement,
  withReplicasBeforeStop,
} from '../../core/swarm/volumes/marks';
import { DEFAULT_CONVERGE_SECONDS } from '../access/limits';
import { changeService } from '../access/services';
import { guardServices } from '../data/guard';
import { NodeReader } from '../data/reader';
import { readRecords, recordData } from '../data/record';
import { NOWHERE, stopped, stopServices } from '../services/stop';
import { waitForServices } from '../services/wait';
import { runOnFiles } from './files';
import { hold, pinLabelsOf, release, type Selection, servicesToHold } from './holds';
import { labelNodes } from './labels';
import { type VolumeSwarm } from './swarm';

export async function stopUsers(
  { onManager, context }: VolumeSwarm,
  handover: Handover,
  snapshot: SwarmSnapshot,
): Promise<void> {
  const names = stoppingServices(handover);
  if (names.length === 0) return;
  context.info(`stopping ${names.join(', ')}`);
  await hold(onManager, servicesToHold(snapshot).filter(among(handover)), context);
  await stopServices(onManager, names, context, (spec) =>
    withReplicasBeforeStop(stopped(spec), replicasBeforeStop(spec) ?? spec.Mode.Replicated?.Replicas ?? 1),
  );
}

/** Makes the new copy the live one. */
export async function switchCopies(
  swarm: VolumeSwarm,
  { moving, stopping, live }: Handover,
  target: ApiNode,
): Promise<void> {
  const { onManager, context } = swarm;
  await moveMarkers(swarm, live, target);
  // Swarm may move a service that isn't pinned, and then the label would be wrong.
  const staysThere = stopping.every(({ Spec }) => pinOf(Spec)?.kind === 'pinned');
  const labels = [...live].map(([volume, nodes]) => [liveLabel(volume), staysThere ? nodes : []] as const);
  await labelNodes(onManager, new Map([...pinLabelsOf(moving), ...labels]), context);
  await hold(onManager, moving, context);
}

/** Marks the volumes on `target` as the ones with the data, and takes the marker from their old copies. */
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

/** Gives the services mounts for their data in unnamed volumes, which a stop would delete. @returns true if any has changed */
export function secureUsers(swarm: VolumeSwarm, { stopping }: Handover): Promise<boolean> {
  return guardServices((service) => stopping.some(({ ID }) => ID === service.ID), swarm, swarm.context);
}

async function recordUsers({ onManager, machineOf, context }: VolumeSwarm, { stopping }: Handover): Promise<void> {
  const reader = new NodeReader(machineOf, context.signal);
  for (const [stack, record] of await readRecords(onManager, context.signal))
    if (stopping.some(({ Spec }) => stackOf(Spec) === stack)) await recordData(record, {}, onManager, reader);
}

/** Starts the stopped services, and waits until they keep running. @throws StepError if they don't */
export async function startUsers(swarm: VolumeSwarm, handover: Handover): Promise<void> {
  const { onManager, context } = swarm;
  const services = new Set(stoppingServices(handover));
  if (services.size === 0) return;
  const before = new Set((await swarm.snapshot()).tasks.map(({ ID }) => ID));
  for (const { ID } of handover.stopping) await changeService(onManager, ID, context, started);
  const wait = { services, before, touched: new Map(), limitSeconds: DEFAULT_CONVERGE_SECONDS, lasting: true };
  const convergence = await waitForServices(wait, onManager, context);
  const failed = convergence.services.filter((service) => service.failed);
  if (convergence.failed) {
    throw new StepError({
      machine: failed.map(({ name }) => name).join(', '),
      step: 'starting again',
      cause: failed.flatMap(({ line, errors }) => [line, ...errors]).join('; '),
      fix: 'find the cause with the command `logs`; the previous data is kept, see above',
    });
  }
  await recordUsers(swarm, handover);
  await release(onManager, among(handover), context);
  for (const { name, nodes } of convergence.services) {
    const isJob = handover.stopping.some(({ Spec }) => Spec.Name === name && isScheduled(Spec));
    const idle = isJob ? 'runs on its schedule again' : 'has no replicas, as before';
    context.info(`${name} ${nodes.length > 0 ? `runs on ${nodes.join(', ')}` : idle}`);
  }
}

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
