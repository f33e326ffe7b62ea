/** Deletes the volumes and images of a temporary guest from a node (core/swarm/data/guest-leftovers.ts). */
import { repositoryOf } from '../../core/compose/image';
import type { ApiListedContainer, ApiNode, ApiService } from '../../core/docker/types';
import {
  isLeftContainer,
  isLeftVolume,
  leftImages,
  leftLabels,
  type Leftovers,
} from '../../core/swarm/data/guest-leftovers';
import { isUp } from '../../core/swarm/data/unnamed';
import type { ConnectedMachine, RunOnManager } from '../access/access';
import { DEFAULT_CONVERGE_SECONDS } from '../access/limits';
import { changeNode } from '../access/nodes';
import { ignoreNotFound } from '../access/services';
import { type Observation, waitUntil } from '../access/wait';
import type { StepContext } from '../context';
import { keptFolders, runOnFiles } from '../data/files';
import { removeContexts } from '../images/context';
import { ignoreGoneOrInUse } from '../release/clean-up';
import { endHandovers } from '../release/data-images';

interface NodeToClean {
  node: ApiNode;
  machine: ConnectedMachine;
  /** All services that the swarm still has. */
  services: readonly ApiService[];
}

/** Deletes the guest's volumes, with their node labels and kept copies. A volume that a container mounts stays. */
export async function deleteVolumes(
  { node, machine, services }: NodeToClean,
  leftovers: Leftovers,
  onManager: RunOnManager,
  context: StepContext,
): Promise<void> {
  const { signal } = context;
  const { api, ssh } = machine;
  const containers = await removeContainers(machine, leftovers, context);
  const volumes = await api.volumes({ signal });
  const deleted: string[] = [];
  for (const { Name } of volumes.filter((volume) => isLeftVolume(volume, leftovers))) {
    const user = containers.find(({ Mounts }) => Mounts?.some((mount) => mount.Name === Name));
    if (user) context.warn(`the volume ${Name} stays on ${machine.name}, as the container ${nameOf(user)} uses it`);
    else deleted.push(Name);
  }

  // The volumes go last, as a repeated removal needs them to find the records and folders that belong to them.
  const storage = deleted.map((name) => `volume ${name}`);
  await onManager((manager) => endHandovers(manager.api, storage, signal));
  const kept = volumes.map(({ Name }) => Name).filter((name) => !deleted.includes(name));
  await removeLabels(node, leftLabels(node, leftovers, kept, services), onManager, context);
  if (deleted.length === 0) return;
  for (const { volume, path } of await keptFolders(machine, signal))
    if (deleted.includes(volume)) await runOnFiles(ssh, 'discard', [path], signal);
  for (const name of deleted) {
    await api.volumeRemove(name, { signal, timeoutSeconds: Infinity }).catch(ignoreNotFound);
    context.info(`deleted the volume ${name} on ${machine.name}`);
  }
}

/**
 * Waits until the containers of the removed stacks have stopped, and removes them. A container may still be stopping
 * when the managers have forgotten its task.
 * @returns the node's other containers
 */
function removeContainers(
  { name, api }: ConnectedMachine,
  leftovers: Leftovers,
  context: StepContext,
): Promise<ApiListedContainer[]> {
  const { signal } = context;
  const wait = {
    machine: name,
    step: 'the containers of removed stacks to end',
    limitSeconds: DEFAULT_CONVERGE_SECONDS,
    fix: 'remove them with `docker rm --force`',
  };
  return waitUntil(wait, context, async (): Promise<Observation<ApiListedContainer[]>> => {
    const containers = await api.allContainers({}, { signal });
    const left = containers.filter((container) => isLeftContainer(container, leftovers));
    if (left.length === 0) return { done: containers };
    for (const { Id } of left.filter((container) => !isUp(container)))
      await api.containerRemove(Id, { signal, withVolumes: true }).catch(ignoreGoneOrInUse);
    return { pending: left.map(nameOf).join(', ') };
  });
}

function nameOf({ Names: [name = ''] }: ApiListedContainer): string {
  return name.slice(1);
}

async function removeLabels(
  { ID }: ApiNode,
  keys: readonly string[],
  onManager: RunOnManager,
  context: StepContext,
): Promise<void> {
  if (keys.length === 0) return;
  await changeNode(onManager, ID, context, (spec) => {
    const others = Object.entries(spec.Labels ?? {}).filter(([key]) => !keys.includes(key));
    return { ...spec, Labels: Object.fromEntries(others) };
  });
}

/** @param needed the images of all services and kept releases */
export async function deleteImages(
  { api, ssh }: ConnectedMachine,
  leftovers: Leftovers,
  needed: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  for (const image of leftImages(await api.images({}, { signal }), leftovers, needed))
    await api.imageRemove(image, { signal }).catch(ignoreGoneOrInUse);
  const shared = needed.map(repositoryOf);
  const unshared = leftovers.repositories.filter((repository) => !shared.includes(repository));
  await removeContexts(ssh, unshared, signal);
}
