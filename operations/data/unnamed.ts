/**
 * Keeps swarm from deleting the files in unnamed volumes, which it removes with their task, and when Docker restarts.
 * There are two means:
 * - An anchor is a second container that mounts the volume and never starts. Docker deletes no volume of a container.
 * - A rescue moves the files to a named volume. The data guard (./guard.ts) does that before a task is ended.
 */
import {
  type ApiListedContainer,
  type ApiMount,
  type ApiNode,
  type ApiService,
  type ApiVolume,
  type ServiceSpec,
} from '../../core/docker/types';
import { type Carry } from '../../core/swarm/data/carry';
import { ownMount, useOf } from '../../core/swarm/data/image-volumes';
import { type Inventory, rescuePlace, unnamedOf, workloadOf } from '../../core/swarm/data/inventory';
import { contentOf, copiesOf, mayHaveFiles } from '../../core/swarm/data/places';
import { ANCHOR_LABEL, isUnnamed, unnamedOn, type UnnamedVolume } from '../../core/swarm/data/unnamed';
import { nameOf } from '../../core/swarm/nodes';
import { type ConnectedMachine } from '../access/access';
import { ignoreNotFound } from '../access/services';
import { type StepContext } from '../context';
import { inspectPaths, keptFolders, runOnFiles } from './files';
import { type NodeReader } from './reader';

/** Gives each unnamed volume in the record an anchor, and removes the stack's other anchors with their volumes. */
export async function anchorUnnamed({ record, nodes, disks }: Inventory, reader: NodeReader): Promise<void> {
  const { signal } = reader;
  for (const node of nodes) {
    const disk = disks.get(node.ID);
    const anchors = disk?.containers.filter(({ Labels }) => Labels?.[ANCHOR_LABEL] === record.stack) ?? [];
    const unwanted = new Set(anchors);
    for (const { kind, source, path, image } of record.entries) {
      if (kind !== 'unnamed' || copiesOf(source, disk).length === 0) continue;
      const anchor = anchors.find(({ Mounts }) => Mounts?.some(({ Name }) => Name === source));
      if (anchor) unwanted.delete(anchor);
      else {
        const mount = { Type: 'volume', Source: source, Target: path };
        await (
          await reader.connect(node)
        ).api.containerCreate(image, [mount], { [ANCHOR_LABEL]: record.stack }, { signal });
      }
    }
    for (const { Id } of unwanted)
      await (await reader.connect(node)).api.containerRemove(Id, { signal, withVolumes: true }).catch(ignoreNotFound);
  }
}

/**
 * Rescues the files that a service has written to unnamed volumes on a node. The files of each carry move into a named
 * volume. The files of all other tasks are kept in folders beside the named volume. Running tasks go on writing to the
 * moved folders.
 */
export async function rescueUnnamed(
  { service, carries }: { service: ApiService; carries: readonly Carry[] },
  node: ApiNode,
  inventory: Inventory,
  reader: NodeReader,
  context: StepContext,
): Promise<void> {
  const { Spec } = service;
  const { signal } = context;
  const disk = inventory.disks.get(node.ID);
  const carried = carries.filter((carry) => carry.node.ID === node.ID);
  const tell = (path: string, folder: string): void => {
    if (folder) context.info(`earlier files of ${Spec.Name} at ${path} are kept in ${folder} on ${nameOf(node)}`);
  };
  for (const volume of unnamedOf(service, node, inventory)) {
    const { path, folder, source } = volume;
    const isDisposable = useOf(workloadOf(Spec, inventory), path, inventory.record.policies) === 'disposable';
    if (isDisposable || contentOf(volume, disk) !== 'files' || carried.some((one) => one.source === source)) continue;
    const machine = await reader.connect(node);
    const beside = await createVolume(machine, ownMount(Spec, path), signal);
    tell(path, await runOnFiles(machine.ssh, 'set_aside', [folder, beside.Mountpoint], signal));
  }
  for (const carry of carried) {
    const { source, mount, place } = carry;
    const [current] = copiesOf(source, disk);
    if (!current) continue;
    // An interrupted run has moved the files already, and has left an empty folder in the unnamed volume.
    const isMovedAlready =
      !mayHaveFiles({ kind: 'unnamed', source }, disk) &&
      mayHaveFiles(rescuePlace(Spec, mount.Target, place.replica), disk);
    if (isMovedAlready) continue;
    const machine = await reader.connect(node);
    const to = await createVolume(machine, rescueMount(Spec, carry), signal);
    tell(mount.Target, await runOnFiles(machine.ssh, 'take', [current.Mountpoint, to.Mountpoint, ''], signal));
  }
}

/** Returns a mount of the named volume to which the files of a carry move first. */
export function rescueMount(spec: ServiceSpec, { mount: { Target }, place }: Carry): ApiMount {
  return { ...ownMount(spec, Target), Source: rescuePlace(spec, Target, place.replica).source };
}

/** Removes a volume whose files have moved on, unless older files are kept beside it. */
export async function removeEmptied(machine: ConnectedMachine, name: string, signal: AbortSignal): Promise<void> {
  const hasOlderFiles = (await keptFolders(machine, signal)).some(({ volume }) => volume === name);
  if (!hasOlderFiles) await machine.api.volumeRemove(name, { signal });
}

/** Lists the unnamed volumes of these containers that may have other files than those of their image. */
export async function writtenVolumes(
  { api, ssh }: ConnectedMachine,
  containers: readonly ApiListedContainer[],
  signal: AbortSignal,
): Promise<UnnamedVolume[]> {
  if (!containers.some(({ Mounts }) => Mounts?.some(({ Name = '' }) => isUnnamed(Name)))) return [];
  const disk = { containers, volumes: await api.volumes({ signal }) };
  const unnamed = unnamedOn(disk);
  const paths = await inspectPaths(ssh, new Map(unnamed.map(({ folder, startFile }) => [folder, startFile])), signal);
  return unnamed.filter((volume) => mayHaveFiles(volume, { ...disk, paths }));
}

/** Creates the volume of a mount as a task would. A volume that exists is returned unchanged. */
export function createVolume(
  { api }: ConnectedMachine,
  { Source = '', VolumeOptions }: ApiMount,
  signal: AbortSignal,
): Promise<ApiVolume> {
  const { Name: Driver = 'local', Options = null } = VolumeOptions?.DriverConfig ?? {};
  return api.volumeCreate({ Name: Source, Driver, Options, Labels: VolumeOptions?.Labels ?? null }, { signal });
}
