/**
 * Plans a "fresh container": a new container with the settings of a service, in which the user runs one command, as
 * with `docker compose run`. This file builds its spec, and chooses its node.
 *
 * The container is the task of a temporary service, because only tasks get secrets and can join networks that aren't
 * attachable. The task itself only waits, and the command is executed inside it: swarm can neither delay a task until
 * its output is read, nor close a task's input.
 */
import type { ApiMount, ApiNode, ApiService, ApiTask, ServiceSpec } from '../../docker/types';
import { Failure } from '../../errors';
import { hasPlatform } from '../data/volumes/choose-nodes';
import { localNames, volumeMounts, volumesText } from '../data/volumes/local';
import { liveNodes, nodesText, nodesWithDataOf, reasonToWait } from '../data/volumes/location';
import { disposableOf, ownConstraints, pinOf } from '../data/volumes/marks';
import { lacksImageOf } from '../missing-images';
import { compareNames, nameOf, takesTasks } from '../nodes';
import { matchesConstraints } from '../services/constraints';
import { isAnyJob } from '../services/mode';
import { aliasesOf, isWanted } from '../services/tasks';
import type { SwarmSnapshot } from '../snapshot';
import { stackOf } from '../specs';

/** Label of the temporary service and of its container. Its value is the stack of the original service. */
export const FRESH_LABEL = 'pulumi-swarm.fresh';

export function isFresh({ Spec }: ApiService): boolean {
  return Spec.Labels?.[FRESH_LABEL] !== undefined;
}

/** True if the task of a temporary service has ended. Until then, somebody's command may be running in it. */
export function isStale({ ID }: ApiService, tasks: readonly ApiTask[]): boolean {
  const serviceTasks = tasks.filter(({ ServiceID }) => ServiceID === ID);
  return serviceTasks.length > 0 && !serviceTasks.some(isWanted);
}

/** The shell that waits in the container, and the mounts that it needs. */
export interface WaitingShell {
  command: string[];
  mounts: ApiMount[];
}

export const IMAGE_SHELL: WaitingShell = { command: ['/bin/sh'], mounts: [] };

/** Where the container has the node's shell and its libraries. */
const SHELL_FOLDER = '/.pulumi-swarm';

/**
 * For an image without a shell: mounts the node's shell and its libraries read-only, and starts it with their loader.
 * @param program the path of the shell on the node
 * @param libraries the output of `ldd` for that shell
 */
export function nodeShell(program: string, libraries: string): WaitingShell {
  const inside = (file: string): string => `${SHELL_FOLDER}/${file.slice(file.lastIndexOf('/') + 1)}`;
  // The lines of ldd end like `/lib/libc.so.6 (0x7f…)`. The loader has a name such as `ld-linux-x86-64.so.2`.
  const files = [...libraries.matchAll(/(\/\S+) \(0x/g)].map(([, file = '']) => file);
  const loader = files.find((file) => /\/ld[-\d.][^/]*$/.test(file));
  return {
    command: [...(loader ? [inside(loader), '--library-path', SHELL_FOLDER] : []), inside(program)],
    mounts: [program, ...files].map((file) => ({ Type: 'bind', Source: file, Target: inside(file), ReadOnly: true })),
  };
}

/** Waits on an input that never ends. At the stop, passes SIGTERM on to all processes, and waits for them. */
const WAIT = `trap 'kill -TERM -1; while kill -0 -1; do sleep 0.1 || read -r -t 0.1 _; done; exit 0' TERM
while :; do read -r _; done`;

/** Returns `shop_web-fresh-<suffix>`, shortened to the 63 characters that swarm allows. */
export function freshName({ Name }: ServiceSpec, suffix: string): string {
  return `${Name.slice(0, 56 - suffix.length)}-fresh-${suffix}`;
}

export interface FreshSettings {
  name: string;
  node: ApiNode;
  shell: WaitingShell;
  /** Default: the service's. */
  user?: string;
}

/**
 * Returns the service for a fresh container. Nothing leads requests to it: it has no port, alias or host name of the
 * original, and none of its labels, by which proxies and stacks find their services.
 */
export function freshSpec(original: ServiceSpec, { name, node, shell, user }: FreshSettings): ServiceSpec {
  const { ContainerSpec: container = { Image: '' }, Networks, Resources } = original.TaskTemplate;
  const Labels = { [FRESH_LABEL]: stackOf(original) ?? '' };
  // These hosts entries are dropped, as the service's name has to lead to its real tasks, not to this container.
  const linesToItself = aliasesOf(original.TaskTemplate).map((alias) => `127.0.0.1 ${alias}`);
  return {
    Name: name,
    Labels,
    Mode: { Replicated: { Replicas: 1 } },
    EndpointSpec: { Mode: 'dnsrr' },
    TaskTemplate: {
      ContainerSpec: {
        ...container,
        Labels,
        Command: [...shell.command, '-c', WAIT],
        Args: undefined,
        Env: container.Env?.map((pair) => pair.replaceAll(/\{\{\s*\.Service\.Name\s*\}\}/g, original.Name)),
        User: user ?? container.User,
        Mounts: [...(container.Mounts ?? []), ...shell.mounts],
        Hostname: undefined,
        Hosts: container.Hosts?.filter((line) => !linesToItself.includes(line)),
        Healthcheck: { Test: ['NONE'] },
        Init: false,
        TTY: false,
        OpenStdin: true,
        StopSignal: 'SIGTERM',
      },
      Networks: Networks?.map(({ Target }) => ({ Target })),
      // Without reserved memory and processors, it also fits on a node that is full.
      Resources: { ...Resources, Reservations: { GenericResources: Resources?.Reservations?.GenericResources } },
      Placement: { Constraints: [`node.id==${node.ID}`] },
      RestartPolicy: { Condition: 'none' },
      LogDriver: { Name: 'none' },
    },
  };
}

/** Returns the service's entrypoint, or else the image's. It gets the user's command as its arguments. */
export function entrypointOf({ TaskTemplate }: ServiceSpec, ofImage: readonly string[]): string[] {
  const words = TaskTemplate.ContainerSpec?.Command ?? ofImage;
  // In Docker, `['']` means no entrypoint.
  return words.join('') === '' ? [] : [...words];
}

/** The nodes on which a fresh container may run. */
export interface FreshNodes {
  /** In order of preference: nodes that run the service, then nodes that ran it, as both have its image. */
  nodes: ApiNode[];
  /** Volumes whose node the swarm doesn't know. The caller has to check that the chosen node has them. */
  unlocated: string[];
}

/**
 * Returns the nodes on which a fresh container may run. A service with local volumes needs a node that has its data; if
 * that node is unknown, the user has to name it. Any node must also be active, and fit the service's constraints,
 * platform and image.
 * @param named the node that the user has chosen with --node
 * @throws Failure if no node qualifies
 */
export function freshNodes(service: ApiService, snapshot: SwarmSnapshot, named?: ApiNode): FreshNodes {
  const { ID, Spec } = service;
  const volumes = localNames(volumeMounts(Spec)).filter((volume) => !disposableOf(Spec).includes(volume));
  const homes = volumes.length === 0 ? snapshot.nodes : nodesWithVolumes(service, volumes, snapshot);
  const isUnlocated = homes.length === 0 && !pinOf(Spec);
  const refuse = (cause: string, fix: string): Error =>
    new Failure({ cause: `no fresh container of ${Spec.Name} can start: ${cause}`, fix });
  const templated = volumes.find((volume) => volume.includes('{{'));
  if (templated) throw refuse(`each task has its own volume ${templated}`, 'run the command in a task');
  if (isUnlocated && !named) {
    const fix = 'name it with --node; the command volumes lists all copies';
    throw refuse(`it is unknown which node has its ${volumesText(volumes)}`, fix);
  }
  if (named && homes.length > 0 && !homes.includes(named)) {
    throw refuse(`${nameOf(named)} does not have its data`, `use ${nodesText(homes)}, with ${volumesText(volumes)}`);
  }
  // A pinned service whose node is gone has no homes, and naming another node doesn't help.
  const mayChoose = isUnlocated || homes.length > 0;
  const allowed = named && mayChoose ? [named] : homes;
  const fits = (node: ApiNode): boolean =>
    takesTasks(node) &&
    matchesConstraints(node, ownConstraints(Spec)) &&
    hasPlatform(node, Spec) &&
    !lacksImageOf(node, Spec);
  if (!allowed.some(fits)) {
    const waiting = reasonToWait(Spec, { volumes, nodes: [...homes] });
    const unfit = `it needs an active node that meets its constraints, and ${nodesText(allowed)} won't do`;
    throw refuse(waiting ? `it ${waiting}` : unfit, 'the command status shows the nodes');
  }
  const rankOf = (node: ApiNode): number => {
    const tasks = snapshot.tasks.filter(({ ServiceID, NodeID }) => ServiceID === ID && NodeID === node.ID);
    if (tasks.some(isWanted)) return 0;
    return tasks.length > 0 ? 1 : 2;
  };
  const nodes = allowed
    .filter(fits)
    .sort((one, other) => rankOf(one) - rankOf(other) || compareNames(nameOf(one), nameOf(other)));
  return { nodes, unlocated: isUnlocated ? volumes : [] };
}

/**
 * Returns the nodes with a service's data: normally its homes. For an unpinned service without a home, and for an
 * unpinned job, the live copies decide if a node has them all, as a volume may have moved since a job's last run.
 */
function nodesWithVolumes(service: ApiService, volumes: readonly string[], snapshot: SwarmSnapshot): ApiNode[] {
  const homes = nodesWithDataOf(service, snapshot);
  if (pinOf(service.Spec)) return homes;
  if (homes.length > 0 && !isAnyJob(service.Spec)) return homes;
  const live = snapshot.nodes.filter((node) => volumes.every((volume) => liveNodes(volume, snapshot).includes(node)));
  return live.length > 0 ? live : homes;
}
