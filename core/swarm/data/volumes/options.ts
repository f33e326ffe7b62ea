/**
 * Compares the volumes on the nodes with the `driver` and `driver_opts` in the compose file. Docker ignores both while
 * a node has a volume of that name, and would go on mounting the old NFS server, for example. So a deployment creates
 * such an "outdated copy" again, and refuses if a service would lose files by that.
 */
import type { StackModel } from '../../../compose/model';
import { mountsOf } from '../../../compose/swarm-spec/mounts';
import type { ApiListedContainer, ApiMount, ApiNode, ApiVolume, ServiceSpec } from '../../../docker/types';
import { mapValues } from '../../../records';
import { swarmActions, withoutEscapes } from '../../../text/templates';
import type { Cause } from '../../cause';
import { nameOf } from '../../nodes';
import { isInMemory, stackOf } from '../../specs';
import { boundFolder, contentOf, copiesOf, type Disk, type Disks, mayHaveFiles, type Place } from '../places';
import type { DataRecord } from '../record';
import { isLocal, mountsIn, policyOf } from './local';

/** A volume that a service of the stack mounts, and that isn't external. */
export interface DeclaredVolume {
  /** In the compose file. */
  key: string;
  /** In the swarm. It may be a template, such as `data-{{.Task.Slot}}`. */
  name: string;
  /** Any of its mounts. */
  mount: ApiMount;
}

export interface OutdatedCopy {
  declared: DeclaredVolume;
  node: ApiNode;
  copy: ApiVolume;
}

type Storage = Pick<ApiVolume, 'Driver' | 'Options'>;

export function declaredVolumes(stack: string, { services, volumes }: StackModel): DeclaredVolume[] {
  const declared = new Map<string, DeclaredVolume>();
  for (const one of Object.values(services).flatMap((service) => service.volumes)) {
    const { type, source: key } = one;
    if (type !== 'volume' || key === undefined || volumes[key]?.external) continue;
    for (const mount of mountsOf([one], { stack, volumes }))
      declared.set(key, { key, name: mount.Source ?? '', mount });
  }
  return [...declared.values()];
}

/** Returns the driver and options that a mount asks for. */
function storageFor({ VolumeOptions }: ApiMount): Storage {
  const { Name = 'local', Options = {} } = VolumeOptions?.DriverConfig ?? {};
  return { Driver: Name, Options };
}

/** True if a mount asks for more than a plain local volume. */
export function hasOptions(mount: ApiMount): boolean {
  const { Driver, Options } = storageFor(mount);
  return Driver !== 'local' || Object.keys(Options ?? {}).length > 0;
}

/** Lists the copies that have another driver or other options than are declared, on the nodes that were read. */
export function findOutdatedCopies(
  declaredList: readonly DeclaredVolume[],
  nodes: readonly ApiNode[],
  disks: Disks,
): OutdatedCopy[] {
  const outdated: OutdatedCopy[] = [];
  for (const node of nodes) {
    for (const declared of declaredList) {
      // The template `data-{{.Task.Slot}}` also matches `data-old`, which may be a volume of its own.
      const others = declaredList.map(({ name }) => name).filter((name) => name !== declared.name);
      const copies = copiesOf(declared.name, disks.get(node.ID)).filter(({ Name }) => !others.includes(Name));
      for (const copy of copies) if (isOutdated(copy, declared.mount)) outdated.push({ declared, node, copy });
    }
  }
  return outdated;
}

function isOutdated(copy: ApiVolume, mount: ApiMount): boolean {
  // A declaration without options accepts a volume that somebody else has prepared, as docker compose does.
  if (!hasOptions(mount) && stackOf(copy) !== stackOf(mount.VolumeOptions ?? {})) return false;
  const wanted = storageFor(mount);
  const withoutTag = (driver: string): string => driver.replace(/:latest$/, '');
  if (withoutTag(copy.Driver) !== withoutTag(wanted.Driver)) return true;
  // A node only knows the options of a plugin's volume if it has created that volume itself.
  if (copy.Driver !== 'local' && !copy.Options) return false;
  const keys = Object.keys({ ...copy.Options, ...wanted.Options });
  return keys.some((key) => !expandsTo(wanted.Options?.[key] ?? '', copy.Options?.[key] ?? ''));
}

/** True if swarm may make this text of a template. */
function expandsTo(template: string, text: string): boolean {
  const actions = swarmActions(template);
  if (actions.length === 0) return withoutEscapes(template) === text;
  // Only the text before the first action and after the last is certain, as there may be a condition in between.
  const [first = '', last = first] = [actions[0], actions.at(-1)];
  const start = template.slice(0, template.indexOf(first));
  const end = template.slice(template.lastIndexOf(last) + last.length);
  return text.startsWith(withoutEscapes(start)) && text.endsWith(withoutEscapes(end));
}

/** Returns the volume that replaces a copy; undefined if its options have templates, which only its task can expand. */
export function successorOf({ declared: { mount }, copy }: OutdatedCopy): Omit<ApiVolume, 'Mountpoint'> | undefined {
  const { Driver, Options } = storageFor(mount);
  if (Object.values(Options ?? {}).some((value) => swarmActions(value).length > 0)) return undefined;
  return {
    Name: copy.Name,
    Driver,
    Options: mapValues(Options ?? {}, withoutEscapes),
    // The old labels say who has created the volume.
    Labels: { ...copy.Labels, ...mapValues(mount.VolumeOptions?.Labels ?? {}, withoutEscapes) },
  };
}

/** Lists the places that {@link obstaclesToCopy} has to know: the old volume, and the folder that the new one stands for. */
export function placesToCompare({ declared, copy }: OutdatedCopy): [old: Place, folder?: Place] {
  const old: Place = { kind: 'volume', source: copy.Name };
  const folder = boundFolder(storageFor(declared.mount));
  return folder === undefined ? [old] : [old, { kind: 'folder', source: folder }];
}

/** Lists what keeps a copy from being created again. */
export function obstaclesToCopy(outdated: OutdatedCopy, disk: Disk | undefined, record: DataRecord): Cause[] {
  const { copy, node } = outdated;
  const isDisposable = policyOf(outdated.declared.name, record.policies) === 'disposable';
  const loss = isDisposable ? undefined : describeLoss(outdated, disk, record);
  const users = (disk?.containers ?? [])
    .filter((container) => !isOfTask(container) && container.Mounts?.some(({ Name }) => Name === copy.Name))
    .map(({ Names: [name = ''] }) => name.slice(1))
    .map((name) => ({
      cause: `the container ${name} on ${nameOf(node)} has the volume ${copy.Name}, which needs other options`,
      fix: `on ${nameOf(node)}: docker stop ${name} && docker rm ${name}`,
    }));
  return loss ? [loss] : users;
}

function describeLoss(outdated: OutdatedCopy, disk: Disk | undefined, { entries }: DataRecord): Cause | undefined {
  const { declared, copy, node } = outdated;
  const [old, folder] = placesToCompare(outdated);
  const volume = `the volume ${copy.Name} on ${nameOf(node)}`;
  // Docker deletes the files of a local volume with it, and a plugin may do so. A `device` is only unmounted.
  if (copy.Driver !== 'local' || (isLocal(copy) && mayHaveFiles(old, disk))) return describeOwnFiles(volume, declared);

  // The files stay where they are. But a service that has used them must not start without them.
  const recorded = entries.filter(
    ({ source, nodes }) => source === declared.name && nodes.some(({ id }) => id === node.ID),
  );
  const hasHadFiles = mayHaveFiles(old, disk) || recorded.some(({ hadFiles }) => hadFiles);
  if (recorded.length === 0 || !hasHadFiles || isInMemory(copy.Options)) return undefined;
  if (folder) {
    if (contentOf(folder, disk) === 'files') return undefined;
    return {
      cause: `${volume} would stand for ${folder.source}, where no files were found`,
      fix: `stop its services, copy its files to ${folder.source}, and run it again`,
    };
  }
  // Only a container can look into a share, so its options are trusted.
  const wanted = storageFor(declared.mount);
  if (!isLocal(wanted) && !isInMemory(wanted.Options)) return undefined;
  return { cause: `${volume} would be empty with its new options`, fix: renameFix(declared) };
}

/** @param volume such as `the volume shop_data on node2` */
export function describeOwnFiles(volume: string, declared: DeclaredVolume): Cause {
  return {
    cause: `${volume} has files of its own, so Docker can’t give it another driver or other driver_opts`,
    fix: renameFix(declared),
  };
}

function renameFix({ key, name }: DeclaredVolume): string {
  return `take the change back; or copy the files to the new storage, and write \`name: ${name}-2\` under volumes.${key}`;
}

export function isOfTask({ Labels }: Pick<ApiListedContainer, 'Labels'>): boolean {
  return Labels?.['com.docker.swarm.task.id'] !== undefined;
}

/** Returns a spec whose volumes have the driver and options that the same volumes have in `mounts`. */
export function withVolumeOptions(spec: ServiceSpec, mounts: readonly ApiMount[]): ServiceSpec {
  const { ContainerSpec } = spec.TaskTemplate;
  if (!ContainerSpec?.Mounts) return spec;
  const Mounts = mountsIn(spec).map((mount) => {
    const model = mounts.find(({ Type, Source }) => Type === 'volume' && Source && Source === mount.Source);
    if (!model || !mount.VolumeOptions) return mount;
    const { DriverConfig: _former, ...others } = mount.VolumeOptions;
    const DriverConfig = model.VolumeOptions?.DriverConfig;
    return { ...mount, VolumeOptions: DriverConfig ? { ...others, DriverConfig } : others };
  });
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: { ...ContainerSpec, Mounts } } };
}
