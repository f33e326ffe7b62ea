/**
 * Adds kept mounts to a service's spec, and takes them out again; ../image-volumes.ts decides which it needs. A label
 * says what was changed, so that the service can still be compared with its compose file.
 */
import type { ApiMount, ServiceSpec } from '../../../docker/types';
import { isDatabaseFolder, isWithin } from '../paths';
import { mountsIn } from './local';

const LABEL = 'pulumi-swarm.kept-mounts';
const ORDERS = ['UpdateConfig', 'RollbackConfig'] as const;

/** The content of the label. */
interface Changes {
  /** The paths of the kept mounts in the container. */
  targets: string[];
  /** The targets that the compose file lists as volumes without a name. */
  unnamed: string[];
  /** The settings whose order was changed from start-first to stop-first. */
  orders: (typeof ORDERS)[number][];
}

function changesOf({ Labels }: ServiceSpec): Changes | undefined {
  const text = Labels?.[LABEL];
  return text === undefined ? undefined : (JSON.parse(text) as Changes);
}

export function keptMounts(spec: ServiceSpec): ApiMount[] {
  const { targets = [] } = changesOf(spec) ?? {};
  return mountsIn(spec).filter(({ Target }) => targets.includes(Target));
}

/**
 * Replaces the kept mounts of a service. A mount is left out if the compose file mounts anything but an unnamed volume
 * at its path.
 *
 * With a kept mount, the old and the new task of an update have the same files, so start-first becomes stop-first. The
 * order only stays if each kept mount is inside a declared mount, which both tasks share anyway, and is no database's
 * folder.
 */
export function withKeptMounts(service: ServiceSpec, mounts: readonly ApiMount[]): ServiceSpec {
  const spec = withoutKeptMounts(service);
  const declared = mountsIn(spec);
  const isFree = ({ Target }: ApiMount): boolean =>
    declared.every((mount) => mount.Target !== Target || (mount.Type === 'volume' && !mount.Source));
  const added = mounts.filter(isFree).sort((one, other) => (one.Target < other.Target ? -1 : 1));
  if (added.length === 0) return spec;
  const targets = added.map(({ Target }) => Target);
  const mayShare = (target: string): boolean =>
    declared.some(({ Source, Target }) => Source && isWithin(target, Target)) &&
    !isDatabaseFolder(target, spec.TaskTemplate.ContainerSpec?.Image ?? '');
  const changes: Changes = {
    targets,
    unnamed: targets.filter((target) => declared.some(({ Target }) => Target === target)),
    orders: targets.every(mayShare) ? [] : ORDERS.filter((key) => spec[key]?.Order === 'start-first'),
  };
  const labelled = { ...spec, Labels: { ...spec.Labels, [LABEL]: JSON.stringify(changes) } };
  return withMountsAndOrder(labelled, changes, added, 'stop-first');
}

/** Undoes {@link withKeptMounts}: the spec gets its declared unnamed volumes and its order back. */
export function withoutKeptMounts(spec: ServiceSpec): ServiceSpec {
  const changes = changesOf(spec);
  if (!changes) return spec;
  const Labels = Object.fromEntries(Object.entries(spec.Labels ?? {}).filter(([key]) => key !== LABEL));
  const unnamed = changes.unnamed.map((Target) => ({ Type: 'volume', Target }));
  return withMountsAndOrder({ ...spec, Labels }, changes, unnamed, 'start-first');
}

/** Replaces the mounts at `targets` by `mounts`, and gives the settings in `orders` this order. */
function withMountsAndOrder(
  spec: ServiceSpec,
  { targets, orders }: Changes,
  mounts: ApiMount[],
  Order: string,
): ServiceSpec {
  const { ContainerSpec } = spec.TaskTemplate;
  const Mounts = [...mountsIn(spec).filter(({ Target }) => !targets.includes(Target)), ...mounts];
  return {
    ...spec,
    ...Object.fromEntries(orders.map((key) => [key, { ...spec[key], Order }])),
    TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: ContainerSpec && { ...ContainerSpec, Mounts } },
  };
}
