/**
 * `exec --fresh` runs its command in a "fresh container": a temporary one with the settings of a service, which works
 * even if the service has no running task. This file chooses its node, logs in there, and has the container created.
 */
import { constants } from 'node:os';
import type { ApiNode } from '../../core/docker/types';
import { Failure, isConnectionFailure, usageError } from '../../core/errors';
import { volumesText } from '../../core/swarm/data/volumes/local';
import { entrypointOf, freshNodes } from '../../core/swarm/exec/fresh';
import { isAt, nameOf } from '../../core/swarm/nodes';
import { stackOf } from '../../core/swarm/specs';
import type { ConnectedMachine, RunOnManager } from '../../operations/access/access';
import { readSwarm } from '../../operations/access/services';
import { withFreshContainer } from '../../operations/services/fresh';
import type { RunningEnvironment } from '../open';
import { stacksAmong } from '../stored';
import { ProgramFailure } from '../terminal/process';
import type { ReachedTask } from './reach-task';
import { noSuchService, reachableBy } from './services';

export interface ReachedFresh extends ReachedTask {
  entrypoint: string[];
  hasShell: boolean;
}

/** Runs `work` with a fresh container, and then removes the container. @throws ProgramFailure after an interruption */
export async function inFreshContainer(
  running: RunningEnvironment,
  name: string,
  choice: { node?: string; user?: string },
  work: (reached: ReachedFresh) => Promise<void>,
): Promise<void> {
  const { signal } = running;
  const snapshot = await readSwarm(running.onManager, running);
  const services = reachableBy(snapshot.services, running.guest);
  const service = services.find(({ Spec }) => Spec.Name === name);
  if (!service) throw noSuchService(`service '${name}'`, services.map(({ Spec }) => Spec.Name).sort());
  const original = service.Spec;
  const named = choice.node === undefined ? undefined : nodeNamed(running, choice.node, snapshot.nodes);
  const { nodes, unlocated } = freshNodes(service, snapshot, named);
  const { node, machine } = await firstReachable(running, nodes);
  // The swarm doesn't know which nodes have the `unlocated` volumes, so the chosen node is asked.
  await requireVolumes(machine, unlocated);
  const logins = stacksAmong(running.resources).find((stack) => stack.name === stackOf(original))?.registries ?? {};
  const warn = (message: string): void => {
    console.error(`warning: ${message}`);
  };
  // This signal is never aborted, as the container has to be removed through a manager even after Ctrl-C.
  const onManager: RunOnManager = running.onManagerUntil(new AbortController().signal);
  const request = { original, node, machine, logins, user: choice.user };
  await withFreshContainer(onManager, request, { signal, status: console.error, warn }, async ({ id, hasShell }) => {
    const { Config } = await machine.api.image((await machine.api.container(id)).Image);
    const entrypoint = entrypointOf(original, Config?.Entrypoint ?? []);
    await work({ machine, container: id, location: `fresh container on ${machine.name}`, entrypoint, hasShell });
  }).catch((error: unknown) => {
    throw signal.aborted ? new ProgramFailure(128 + constants.signals.SIGINT) : error;
  });
}

function nodeNamed({ nodes }: RunningEnvironment, name: string, members: readonly ApiNode[]): ApiNode {
  const found = members.find((member) => nodes.some((node) => node.name === name && isAt(member, node)));
  if (found) return found;
  const names = nodes.map((node) => node.name).join(', ');
  throw usageError(`the swarm has no node '${name}'`, `use one of: ${names}`);
}

async function firstReachable(
  { environment, nodes, connect }: RunningEnvironment,
  candidates: readonly ApiNode[],
): Promise<{ node: ApiNode; machine: ConnectedMachine }> {
  const failures: Error[] = [];
  for (const node of candidates) {
    const stored = nodes.find((one) => isAt(node, one));
    try {
      if (stored) return { node, machine: await connect(stored) };
      failures.push(new Error(`${nameOf(node)} is not in ${environment}, so there is no login for it`));
    } catch (error) {
      // Swarm takes a while to notice that a machine is off. A wrong key or login is never skipped.
      if (!isConnectionFailure(error) || error.code !== 'unreachable') throw error;
      failures.push(error);
    }
  }
  throw failures[0] ?? new Error('no node can run the fresh container');
}

/** Throws if the node lacks one of the volumes, as Docker would create an empty volume in its location. */
async function requireVolumes({ name, api }: ConnectedMachine, volumes: readonly string[]): Promise<void> {
  if (volumes.length === 0) return;
  const present = await api.volumes();
  const missing = volumes.filter((volume) => !present.some(({ Name }) => Name === volume));
  if (missing.length === 0) return;
  throw new Failure({
    cause: `${name} does not have the ${volumesText(missing)}`,
    fix: 'run the subcommand `volumes` to see which nodes have a copy',
  });
}
