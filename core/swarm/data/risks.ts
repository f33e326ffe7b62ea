/** Finds the settings with which a service keeps its data under docker compose, but loses or damages it in a swarm. */
import { hasDigest, repositoryOf, withDigest } from '../../compose/image';
import { isBuiltOnNodes } from '../../registries';
import type { Cause } from '../cause';
import { hostnameOf } from '../services/hostnames';
import { isAnyJob, isGlobal } from '../services/mode';
import { commandOf } from '../services/tasks';
import { serviceNamed } from '../snapshot';
import { hasData, imageOf } from '../specs';
import { isDatabaseAt, mountsKey, postgresFolder, unnamedAbove, useOf, type Workload } from './image-volumes';
import { dataOf, type Inventory, mountedData, workloadOf } from './inventory';
import { isWithin, runsClient, savesNothing } from './paths';
import { isTemplate, mountAbove } from './places';
import type { DataEntry } from './record';
import { sourceLine } from './volumes/advice';
import { nodesNeeded, replicasOf } from './volumes/choose-nodes';
import { mountsIn, type VolumePolicies } from './volumes/local';
import { pinOf } from './volumes/marks';
import { isForEachReplica } from './volumes/replicas';

/**
 * Describes the risk that two servers of a database get the same files: as replicas, or during an update in the order
 * start-first. Returns undefined if there is no such risk.
 */
export function describeSecondWriter(workload: Workload, policies: VolumePolicies | undefined): Cause | undefined {
  const { spec } = workload;
  const folders = databaseFolders(workload, policies);
  const replicas = replicasOf(spec);
  const isSharedByReplicas = (folder: DataEntry): boolean => {
    // With a template, each replica has a volume of its own.
    if (isTemplate(folder) || isForEachReplica(mountAbove(spec, folder.path))) return false;
    // A network share is the same on all nodes. A local volume has one copy on each of the service's nodes.
    const copies = folder.isRemote ? 1 : nodesNeeded(spec);
    return replicas > copies;
  };
  const shared = folders.find(isSharedByReplicas);
  if (shared) {
    return {
      cause: `the ${replicas} replicas of ${spec.Name} share the database files in ${shared.path}, which fails on their lock, or damages them`,
      fix: 'set `replicas: 1`, or give each replica its own volume',
    };
  }
  const [folder] = folders;
  const startsFirst = [spec.UpdateConfig, spec.RollbackConfig].some((config) => config?.Order === 'start-first');
  if (!folder || !startsFirst) return undefined;
  return {
    cause: `with start-first, the old and the new task of ${spec.Name} share the database files in ${folder.path}, which fails on their lock, or damages them`,
    fix: 'take `order: start-first` out of its update_config and rollback_config, and run up',
  };
}

/**
 * Describes the risk that a replica starts on another node than its own volume: swarm can't tie a replica to one of
 * several nodes. Returns undefined if there is no such risk.
 */
export function describeStrayReplicas({ spec }: Workload, { record }: Inventory): Cause | undefined {
  const mount = mountsIn(spec).find(isForEachReplica);
  const nodes = pinOf(spec)?.hostnames.length ?? nodesNeeded(spec);
  if (!mount || nodes <= 1) return undefined;
  return {
    cause: `the replicas of ${spec.Name} each have files in ${mount.Target}, and swarm may start one without them on another of its ${nodes} nodes`,
    fix: `set \`max_replicas_per_node: 1\`, which gives each node one copy; or, if they need no files there, set ${sourceLine(record.stack, mountsKey(spec, mount.Target))}`,
  };
}

/** Lists the mounted folders in which a service runs a database server. */
function databaseFolders(workload: Workload, policies: VolumePolicies | undefined): DataEntry[] {
  const command = commandOf(workload.spec.TaskTemplate);
  if (isAnyJob(workload.spec) || runsClient(command) || savesNothing(command)) return [];
  return mountedData(workload, policies).filter(({ path }) => isDatabaseAt(workload, path));
}

/**
 * Describes the risk that PostgreSQL writes to the container's own file system, as `PGDATA` is in no mount and no
 * `VOLUME`. Returns undefined if there is no such risk.
 */
export function describeUnmountedRows(workload: Workload, { record }: Inventory): Cause | undefined {
  const { spec } = workload;
  const folder = postgresFolder(workload);
  if (folder === undefined || mountAbove(spec, folder) || unnamedAbove(workload, folder)) return undefined;
  if (runsClient(commandOf(spec.TaskTemplate)) || useOf(workload, folder, record.policies) === 'disposable')
    return undefined;
  return {
    cause: `the PGDATA of ${spec.Name}, ${folder}, is outside all mounts, so each release, crash or reboot deletes its rows`,
    fix: `save a dump if it has rows, then mount a volume at ${folder}; if it needs none, set ${sourceLine(record.stack, mountsKey(spec, folder))}`,
  };
}

/**
 * Describes the risk that a running RabbitMQ loses its queues: their folder is named after the host name, and its next
 * task gets another host name. Returns undefined if there is no such risk, as with a host in `RABBITMQ_NODENAME`.
 * @param next the host name of the next task; undefined if Docker will use the id of its container
 */
export function describeChangingHostname(
  name: string,
  next: string | undefined,
  inventory: Inventory,
): Cause | undefined {
  const service = serviceNamed(name, inventory);
  if (!service || !dataOf(name, inventory).some(({ path }) => isWithin(path, '/var/lib/rabbitmq'))) return undefined;
  const { spec, image } = workloadOf(service.Spec, inventory);
  const variables = [...(spec.TaskTemplate.ContainerSpec?.Env ?? []), ...(image?.variables ?? [])];
  if (variables.some((variable) => /^RABBITMQ_NODENAME=.*@/.test(variable))) return undefined;

  const present = hostnameOf(spec) ?? onlyContainerOf(name, inventory);
  if (present === undefined) return undefined;
  // RabbitMQ cuts the host name at its first dot, unless it is told to use long names (rabbit_env.erl).
  const usesLongName = variables.includes('RABBITMQ_USE_LONGNAME=true');
  const folderFor = (hostname = ''): string => (usesLongName ? hostname : hostname.replace(/\..*/, ''));
  if (folderFor(present) === folderFor(next)) return undefined;
  return {
    cause: `${name} starts without its queues in its next task, as RabbitMQ names its folder after the host name, which changes`,
    fix: `to keep them, give it \`hostname: '${present}'\` in the compose file; with any other \`hostname\`, it starts empty once`,
  };
}

/** Returns the short id of a service's running container; undefined if it has none, or may have several. */
function onlyContainerOf(name: string, inventory: Inventory): string | undefined {
  const service = serviceNamed(name, inventory);
  if (!service || isGlobal(service.Spec.Mode) || replicasOf(service.Spec) > 1) return undefined;
  const task = inventory.tasks.find(
    ({ ServiceID, DesiredState, Status }) =>
      ServiceID === service.ID && DesiredState === 'running' && Status.State === 'running',
  );
  return task?.Status.ContainerStatus?.ContainerID?.slice(0, 12);
}

/**
 * Returns the image with a fixed digest for a service with data that names only a tag, such as `postgres:latest`. Swarm
 * pulls a tag at each start of a task, so a crash could upgrade the database. The digest is that of the image on a
 * node. Returns undefined if the service needs no digest, or none is known.
 */
export function imageWithFixedDigest({ spec, image }: Workload): string | undefined {
  const tag = imageOf(spec);
  if (hasDigest(tag) || isBuiltOnNodes(tag) || !hasData(spec)) return undefined;
  const digest = image?.digests?.find((name) => repositoryOf(name) === repositoryOf(tag))?.split('@')[1];
  return digest && withDigest(tag, digest);
}
