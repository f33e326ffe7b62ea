/** Gives a running service mounts for the data that it has in unnamed volumes, and prepares such mounts for new tasks. */
import { type ApiMount, type ApiNode, type ApiService, type ServiceSpec } from '../../core/docker/types';
import { withFix } from '../../core/errors';
import { type Carry } from '../../core/swarm/data/carry';
import { placeText } from '../../core/swarm/data/describe';
import { placeOfMount } from '../../core/swarm/data/image-volumes';
import { type Inventory, rescuePlace } from '../../core/swarm/data/inventory';
import { boundFolder, canTakeFiles, contentOf, type Disk, mountAbove, type Place } from '../../core/swarm/data/places';
import { planSecuring } from '../../core/swarm/data/secure';
import { useCopyCommand } from '../../core/swarm/data/volumes/advice';
import { keptMounts, withoutKeptMounts } from '../../core/swarm/data/volumes/kept-mounts';
import { nodesText } from '../../core/swarm/data/volumes/location';
import { mountOfReplica } from '../../core/swarm/data/volumes/replicas';
import { imageOf } from '../../core/swarm/specs';
import { type ConnectedMachine } from '../access/access';
import { type Logins } from '../access/registry-logins';
import { ignoreNotFound } from '../access/services';
import { type StepContext } from '../context';
import { pullImage } from '../images/supply';
import { stopForUpdate } from '../services/stop-for-update';
import { finishCopy, type Folder, startCopy } from './copy';
import { inspectPaths, runOnFiles } from './files';
import { type DataAccess, type NodeReader } from './reader';
import { pin } from './temporary-pins';
import { createVolume, removeEmptied, rescueMount } from './unnamed';

/**
 * The data guard calls this after `rescueUnnamed` (./unnamed.ts) has moved the files of each unnamed volume to a named
 * volume, the "rescue volume". It stops the service, moves the files on to the places of their mounts, and adds those
 * mounts and a pin to the spec that was running. So a failed release returns to a spec that finds the data. The service
 * stays stopped, also after an interruption.
 */
export async function secureService(
  { service, carries }: { service: ApiService; carries: readonly Carry[] },
  inventory: Inventory,
  { environment, onManager, reader }: DataAccess & { reader: NodeReader },
  context: StepContext,
): Promise<void> {
  const { Spec } = service;
  const copies: ReplicaCopy[] = [];
  for (const carry of carries.filter(({ node, home }) => node !== home))
    copies.push(await startReplicaCopy(Spec, carry, reader, context));
  await stopForUpdate(onManager, service, context, { purpose: 'to move its files out of an unnamed volume' });
  try {
    for (const carry of carries.filter(({ node, home }) => node === home))
      await moveIntoPlace(Spec, carry, await reader.connect(carry.node), context);
    for (const copy of copies) await finishReplicaCopy(Spec, copy, context);
  } catch (error) {
    context.warn(`${Spec.Name} stays stopped, with all its files, until you run this again`);
    throw error;
  }
  const securing = planSecuring(service, carries, inventory);
  const added = new Map(carries.map(({ mount }) => [mount.Target, mountOfReplica(mount)]));
  // Warns if the new mount is the rescue volume, and nodes outside the pin have files in their copies of it.
  for (const { Target, Source } of added.values()) {
    const saved = rescuePlace(Spec, Target);
    const otherNodesWithFiles = inventory.nodes.filter(
      (node) => !securing.nodes.includes(node) && contentOf(saved, inventory.disks.get(node.ID)) === 'files',
    );
    if (otherNodesWithFiles.length === 0 || saved.source !== Source) continue;
    const problem = `${Spec.Name} doesn’t get the files that its earlier tasks wrote to ${Target}, which are in ${placeText(saved)} on ${nodesText(otherNodesWithFiles)}`;
    context.warn(
      withFix(problem, `copy what you need, or return to them: ${useCopyCommand(environment, saved.source)}`),
    );
  }
  await pin(onManager, service, securing, context);
}

/** Moves the files from the rescue volume to the carry's place, unless that volume is the place itself. */
async function moveIntoPlace(
  spec: ServiceSpec,
  carry: Carry,
  machine: ConnectedMachine,
  context: StepContext,
): Promise<void> {
  const { signal } = context;
  const { mount, place } = carry;
  const { Name, Mountpoint } = await createVolume(machine, rescueMount(spec, carry), signal);
  if (place.source !== Name) {
    const isEmpty =
      (await inspectPaths(machine.ssh, new Map([[Mountpoint, '']]), signal)).get(Mountpoint)?.content === 'empty';
    // `take` replaces the files in the place, and `seed` doesn't. An empty rescue volume must not replace the files
    // that an interrupted run has moved there already.
    const kept = await runOnFiles(
      machine.ssh,
      isEmpty ? 'seed' : 'take',
      [Mountpoint, await rootOf(place, mount, machine, signal), place.subpath ?? ''],
      signal,
    );
    if (kept) context.info(`the previous content of ${placeText(place)} is kept in ${kept} on ${machine.name}`);
    await removeEmptied(machine, Name, signal);
  }
  context.info(`moved the files of ${spec.Name} at ${mount.Target} to ${placeText(place)} on ${machine.name}`);
}

/** The unfinished copy of a replica's rescue volume on the node of the other replicas. */
interface ReplicaCopy {
  mount: ApiMount;
  receiver: ConnectedMachine;
  /** The receiver's folder with the copy and its lists of files. */
  stage: string;
  from: Folder;
  to: Folder;
}

/** Copies a replica's files while it runs, so that a large volume or a full disk doesn't keep the service stopped. */
async function startReplicaCopy(
  spec: ServiceSpec,
  carry: Carry,
  reader: NodeReader,
  context: StepContext,
): Promise<ReplicaCopy> {
  const { signal } = context;
  const [sender, receiver] = await Promise.all([reader.connect(carry.node), reader.connect(carry.home)]);
  const mount = rescueMount(spec, carry);
  const { Name, Mountpoint } = await createVolume(sender, mount, signal);
  // Beside the volumes, so that putting the complete copy in place is a rename.
  const stage = `${(await receiver.api.info({ signal })).DockerRootDir}/moving-${Name}`;
  const from = { ssh: sender.ssh, path: Mountpoint };
  const to = { ssh: receiver.ssh, path: `${stage}/files` };
  await runOnFiles(receiver.ssh, 'prepare', [stage], signal);
  await startCopy(from, to, context).catch(async (error: unknown) => {
    // Frees the disk. If that fails too, the next run empties the folder.
    await runOnFiles(receiver.ssh, 'discard', [stage], signal).catch(() => undefined);
    throw error;
  });
  return { mount, receiver, stage, from, to };
}

/** Completes the copy once the replica has stopped. The original stays, as after a move. */
async function finishReplicaCopy(
  spec: ServiceSpec,
  { mount, receiver, stage, from, to }: ReplicaCopy,
  context: StepContext,
): Promise<void> {
  const { signal } = context;
  await finishCopy(from, to, context);
  const { Name, Mountpoint } = await createVolume(receiver, mount, signal);
  const kept = await runOnFiles(receiver.ssh, 'place', [to.path, Mountpoint], signal);
  await runOnFiles(receiver.ssh, 'discard', [stage], signal);
  const volume = `the volume ${Name} on ${receiver.name}`;
  if (kept) context.info(`the previous content of ${volume} is kept in ${kept}`);
  context.info(
    `copied the files of ${spec.Name} at ${mount.Target} to ${volume}; the old copy stays on ${from.ssh.machine}`,
  );
}

/** Returns the node's folder for a place, without its subfolder. Creates the volume if it is missing. */
async function rootOf(place: Place, mount: ApiMount, machine: ConnectedMachine, signal: AbortSignal): Promise<string> {
  if (place.kind === 'folder') return place.source;
  const volume = await createVolume(machine, mount, signal);
  return boundFolder(volume) ?? volume.Mountpoint;
}

/**
 * Creates the subfolders that a service's kept mounts need on these nodes, as Docker doesn't. For example, a service
 * mounts a volume at `/app`, its image has `VOLUME /app/data`, and the kept mount is the subfolder `data` of that
 * volume. A container that never starts lets Docker fill both volumes with the image's files and owners. The folder of
 * the unnamed volume then becomes the subfolder.
 */
export async function createSubfolders(
  spec: ServiceSpec,
  nodes: readonly ApiNode[],
  reader: NodeReader,
  logins: Logins,
  context: StepContext,
): Promise<void> {
  const { signal } = context;
  const image = imageOf(spec);
  for (const mount of keptMounts(spec)) {
    const place = placeOfMount(spec, mount);
    const above = mountAbove(withoutKeptMounts(spec), mount.Target);
    if (place?.subpath === undefined || !above) continue;
    await reader.readDisks(nodes, [place]);
    for (const node of nodes.filter(({ ID }) => needsSubfolder(place, reader.disks.get(ID)))) {
      const machine = await reader.connect(node);
      await withIdleContainer(machine, { image, mount: above, logins }, mount.Target, context, async (folder) =>
        runOnFiles(
          machine.ssh,
          'seed',
          [folder, await rootOf(place, mount, machine, signal), place.subpath ?? ''],
          signal,
        ),
      );
    }
  }
}

/**
 * Creates a container that never starts, and calls `work` with the node's folder for the container's volume at `path`.
 * Removes the container afterwards.
 * @returns the result of `work`; undefined if the container has no volume at `path`
 */
export async function withIdleContainer(
  machine: ConnectedMachine,
  { image, mount, logins }: { image: string; mount: ApiMount; logins: Logins },
  path: string,
  context: StepContext,
  work: (folder: string, container: string) => Promise<string>,
): Promise<string | undefined> {
  const { api } = machine;
  const { signal } = context;
  if (!(await api.image(image, { signal }).catch(ignoreNotFound))) await pullImage(machine, image, logins, context);
  const id = await api.containerCreate(image, [mount], {}, { signal });
  try {
    const { Source } =
      (await api.container(id, { signal })).Mounts?.find(({ Destination }) => Destination === path) ?? {};
    return Source && (await work(Source, id));
  } finally {
    await api.containerRemove(id, { withVolumes: true });
  }
}

function needsSubfolder(place: Place, disk: Disk | undefined): boolean {
  return canTakeFiles(place, disk) && contentOf(place, disk) === 'missing';
}
