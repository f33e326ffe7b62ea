/** Finds the settings with which a service keeps its data through a reboot under docker compose, but not in a swarm. */
import { repositoryOf, withDigest } from '../../compose/image';
import { isBuiltOnNodes } from '../../registries';
import type { Cause } from '../cause';
import { commandOf } from '../services/tasks';
import { serviceNamed } from '../snapshot';
import { hasData, imageOf } from '../specs';
import { mountsKey, postgresFolder, unnamedAbove, useOf, type Workload } from './image-volumes';
import { type Inventory, mountedData } from './inventory';
import { isWithin, runsClient } from './paths';
import { mountAbove } from './places';
import { sourceLine } from './volumes/advice';

/** Returns undefined unless PostgreSQL has its rows in the container itself. */
export function describeUnmountedRows(workload: Workload, { record }: Inventory): Cause | undefined {
  const { spec } = workload;
  const folder = postgresFolder(workload);
  if (folder === undefined || mountAbove(spec, folder) || unnamedAbove(workload, folder)) return undefined;
  if (runsClient(commandOf(spec.TaskTemplate)) || useOf(workload, folder, record.policies) === 'disposable')
    return undefined;
  return {
    cause: `its PGDATA, ${folder}, is outside all mounts, so its next release, crash or reboot deletes its rows`,
    fix: `save a dump if it has rows, then mount a volume at ${folder}; if it needs none, set ${sourceLine(record.stack, mountsKey(spec, folder))}`,
  };
}

/** Returns undefined unless RabbitMQ names its folder after a host name that the next task won't have. */
export function describeChangingHostname(workload: Workload, inventory: Inventory): Cause | undefined {
  const { spec, image } = workload;
  const { Hostname, Env = [] } = spec.TaskTemplate.ContainerSpec ?? {};
  const hasNodeName = [...Env, ...(image?.variables ?? [])].some((variable) => /^RABBITMQ_NODENAME=.*@/.test(variable));
  const hasQueues = mountedData(workload, inventory.record.policies).some(({ path }) =>
    isWithin(path, '/var/lib/rabbitmq'),
  );
  if (Hostname || hasNodeName || !hasQueues) return undefined;
  const service = serviceNamed(spec.Name, inventory);
  const task = inventory.tasks.find(({ ServiceID, Status }) => ServiceID === service?.ID && Status.State === 'running');
  const present = task?.Status.ContainerStatus?.ContainerID?.slice(0, 12);
  if (present === undefined) return undefined;
  return {
    cause:
      'RabbitMQ names its folder after the host name, which is new for each task, so it starts empty after a release, crash or reboot',
    fix: `to keep its queues, give it \`hostname: '${present}'\` in the compose file; if it has none yet, set \`stableHostnames: true\` for the stack`,
  };
}

/**
 * Returns the image with the digest that a node has for it, if a service with data has only a tag. Swarm pulls a tag at
 * each start of a task.
 */
export function imageToHold({ spec, image }: Workload): string | undefined {
  const tag = imageOf(spec);
  if (tag.includes('@') || isBuiltOnNodes(tag) || !hasData(spec)) return undefined;
  const digest = image?.digests?.find((name) => repositoryOf(name) === repositoryOf(tag))?.split('@')[1];
  return digest && withDigest(tag, digest);
}
