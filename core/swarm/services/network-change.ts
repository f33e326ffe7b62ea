/**
 * Plans the replacement of networks in a running swarm after `cluster.encryptNetworks` has changed. Docker can't change
 * a network, so the provider pauses the services on it, removes it, creates it again, and resumes the services.
 */
import type { NetworkRequest } from '../../docker/requests';
import type { ApiNetwork, ApiService, ApiTask, SwarmSpec } from '../../docker/types';
import { type Cause } from '../cause';
import { differsFromSetting, usesNetwork } from '../encryption';
import { isReady, nameOf } from '../nodes';
import { jobStateOf } from '../schedules/marks';
import type { SwarmSnapshot } from '../snapshot';
import { stackOf } from '../specs';
import { isInFirstAttempt } from './jobs';
import { isJob } from './mode';
import { isEnded } from './tasks';

const RECORD_LABEL = 'pulumi-swarm.network-change';

/**
 * The data that a later run needs to finish an interrupted change. It is stored in a label of the swarm before the
 * first step, and removed after the last.
 */
export interface ChangeRecord {
  /** The new networks. */
  networks: NetworkRequest[];
  /** Ids of the paused services that were fully replicated. */
  replicated: string[];
}

export function recordOf({ Labels }: SwarmSpec): ChangeRecord | undefined {
  const text = Labels?.[RECORD_LABEL];
  return text === undefined ? undefined : (JSON.parse(text) as ChangeRecord);
}

export function withRecord(spec: SwarmSpec, record: ChangeRecord | undefined): SwarmSpec {
  const { [RECORD_LABEL]: _former, ...otherLabels } = spec.Labels ?? {};
  return { ...spec, Labels: record ? { ...otherLabels, [RECORD_LABEL]: JSON.stringify(record) } : otherLabels };
}

/** Returns the ingress network and the networks of these stacks, if their encryption differs from `isEncrypted`. */
export function networksToReplace(
  networks: readonly ApiNetwork[],
  isEncrypted: boolean,
  stacks: readonly string[],
): ApiNetwork[] {
  return networks.filter(
    (network) => (network.Ingress || isOfStacks(network, stacks)) && differsFromSetting(network, isEncrypted),
  );
}

export function isOfStacks(object: Parameters<typeof stackOf>[0], stacks: readonly string[]): boolean {
  return stacks.includes(stackOf(object) ?? '');
}

export function servicesOn(networks: readonly ApiNetwork[], services: readonly ApiService[]): ApiService[] {
  return services.filter((service) => networks.some((network) => usesNetwork(service, network)));
}

/**
 * Lists what keeps these networks from being replaced now: services and containers on them that don't belong to the
 * environment, nodes that aren't Ready, and running jobs.
 * @param stacks names of the environment's stacks; no other services are paused
 * @param attachments the tasks by which swarm connects containers of `docker run` to networks
 */
export function obstaclesTo(
  networks: readonly ApiNetwork[],
  { services, tasks, nodes }: SwarmSnapshot,
  stacks: readonly string[],
  attachments: readonly ApiTask[],
): Cause[] {
  const foreign = services.filter(({ Spec }) => !isOfStacks(Spec, stacks));
  const foreignUsers = networks.flatMap((network): Cause[] => [
    ...servicesOn([network], foreign).map(({ Spec: { Name } }) => ({
      cause: `the service ${Name} uses the network ${network.Name}, and is in no stack of this environment`,
      fix: network.Ingress
        ? `take the ports from ${Name} until the change is done: docker service update --publish-rm <target port> ${Name}`
        : `disconnect ${Name} until the change is done: docker service update --network-rm ${network.Name} ${Name}`,
    })),
    ...nodes
      .filter(({ ID }) => attachments.some((task) => task.NodeID === ID && isAttachedTo(task, network)))
      .map((node) => ({
        cause: `a container on ${nameOf(node)} is attached to the network ${network.Name}`,
        fix: `stop it until the change is done; on ${nameOf(node)}: docker ps --filter network=${network.Name}`,
      })),
  ]);
  // All nodes have to be Ready: a node that comes back with tasks on the old ingress network can't create the new one.
  const down = nodes
    .filter((node) => !isReady(node))
    .map((node) => ({
      cause: `the node ${nameOf(node)} is ${node.Status.State}`,
      fix: `bring ${nameOf(node)} back, or remove it from the swarm in a run without this change`,
    }));
  const running = servicesOn(networks, services)
    .filter((job) => (isJob(job.Spec.Mode) ? isInFirstAttempt(job, tasks) : jobStateOf(job.Spec).isRunning))
    .map(({ Spec: { Name } }) => ({ cause: `the job ${Name} is running`, fix: `wait until ${Name} has ended` }));
  return [...foreignUsers, ...down, ...running];
}

function isAttachedTo(task: ApiTask, { Id }: ApiNetwork): boolean {
  return !isEnded(task) && (task.Spec.Networks ?? []).some(({ Target }) => Target === Id);
}
