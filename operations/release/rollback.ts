/** Returns a stack to one of its releases. */
import { commandLine } from '../../core/command-line';
import type { ApiNode } from '../../core/docker/types';
import { routesAmong } from '../../core/https/route-labels';
import { recordsAmong } from '../../core/swarm/data/record';
import { rollbackWork } from '../../core/swarm/lock';
import { withoutMissingImageConstraint } from '../../core/swarm/missing-images';
import { type History, historyOfStack, type Release } from '../../core/swarm/releases/history';
import {
  planRollback,
  type RollbackLimits,
  type RollbackPlan,
  type RunningStack,
} from '../../core/swarm/releases/rollback';
import { crashingServices } from '../../core/swarm/services/rollout/crash-loops';
import { stackIn, type SwarmSnapshot } from '../../core/swarm/snapshot';
import { imageOf } from '../../core/swarm/specs';
import type { ConnectedMachine } from '../access/access';
import type { NodeAccess } from '../access/on-node';
import { type Logins, loginsFor } from '../access/registry-logins';
import { readSwarmState, type SwarmState } from '../access/services';
import type { StepContext } from '../context';
import { blankRecord } from '../data/record';
import { execute, planOrRefuse, withSwarmForRelease } from '.';
import { findDowngrades } from './downgrades';
import { markRolledBack } from './history';
import { unpinServices } from './pins';
import type { ReleaseAccess, ReleaseRequest } from './request';

export async function readRunningStack(
  manager: ConnectedMachine,
  stack: string,
  signal: AbortSignal,
): Promise<RunningStack> {
  return runningStackIn(await readSwarmState(manager, { signal }), stack);
}

function runningStackIn(swarm: SwarmState, stack: string): RunningStack {
  const { networkNames, configs, secrets } = swarm;
  // The constraint that avoids nodes without the image must not count as a difference between releases.
  const services = stackIn(swarm, stack).services.map((service) => ({
    ...service,
    Spec: withoutMissingImageConstraint(service.Spec),
  }));
  const released = historyOfStack(stack, configs).releases[0]?.services ?? [];
  const routes = routesAmong(swarm.services);
  return { services, networkNames, configs, secrets, released, routes };
}

export interface Rollback extends RollbackLimits, Pick<ReleaseRequest, 'limits'> {
  stack: string;
  history: History;
  to: Release;
  /** True if the stack's last deployment has failed, so that its files differ from all releases. Default: false. */
  hasFailed?: boolean;
  /** If empty, those of the user on the manager are used. */
  registries: Logins;
  /** Returns true if the last `up` has brought a built image to a node. Default: unknown. */
  hasGot?: (node: ApiNode, image: string) => boolean;
}

/**
 * Finds the services with data that a rollback would downgrade, as from `postgres:18` to `postgres:17`, and decides
 * what becomes of them (core/swarm/releases/downgrades.ts). A service that keeps crashing just goes back, and is in
 * neither list.
 * @param unready names of the services that the last deployment has left running, although they have failed
 * @returns
 * - `staying`: the services that keep their current image while the rest of the stack goes back
 * - `downgraded`: the services that go back if the user agrees. These are the unready ones, or all of them if the
 *   rollback would change nothing else
 */
export async function limitDowngrades(
  { specs, removed }: RollbackPlan,
  swarm: SwarmSnapshot,
  access: NodeAccess,
  unready: readonly string[] = [],
): Promise<Record<'staying' | 'downgraded', string[]>> {
  const crashing = crashingServices(swarm, Date.now()).map(({ name }) => name);
  const running = swarm.services.map(({ Spec }) => Spec);
  const working = (await findDowngrades(running, specs, swarm, access)).filter((name) => !crashing.includes(name));
  const hasOtherChanges = specs.length + removed.length > working.length;
  const staying = hasOtherChanges ? working.filter((name) => !unready.includes(name)) : [];
  return { staying, downgraded: working.filter((name) => !staying.includes(name)) };
}

/** @throws StepError if a service fails; the stack then runs what it ran before */
export async function rollBackStack(rollback: Rollback, access: ReleaseAccess, context: StepContext): Promise<void> {
  const { stack, history, to, hasFailed, registries } = rollback;
  const { onManager } = access;
  const mark = (number: number | undefined): Promise<void> =>
    onManager((manager) => markRolledBack(manager, stack, number, context));
  await withSwarmForRelease(rollbackWork(stack), access, context, async (swarm) => {
    const logins = await onManager((manager) => loginsFor(manager, registries, context));
    const release = await planOrRefuse(requestOf(rollback, swarm, logins, access), swarm, access, context);
    try {
      // Marks the stack as rolled back before the first change, as swarm continues an update even if this command is
      // interrupted. A return to the newest release clears the mark, unless the last deployment has failed.
      await mark(to === history.releases[0] && !hasFailed ? undefined : to.number);
      await unpinServices(await execute(release, access, context), onManager, context);
    } catch (error) {
      if (!context.signal.aborted) await mark(history.rolledBackTo);
      throw error;
    }
  });
}

function requestOf(
  rollback: Rollback,
  swarm: SwarmState,
  logins: Logins,
  { environment, agreements }: ReleaseAccess,
): ReleaseRequest {
  const { stack, history, to, limits } = rollback;
  const { specs, removed } = planRollback(to, runningStackIn(swarm, stack), rollback);
  const mayLack = new Map(specs.map(imageOf).map((image) => [image, nodesThatMayLack(image, swarm.nodes, rollback)]));
  return {
    purpose: { kind: 'rollback', mayLack },
    environment,
    agreements,
    stack,
    attempted: {
      subject: `stack ${stack}`,
      step: 'rolling it back',
      outcome: 'no service was changed',
      command: commandLine('rollback', environment, stack, '--to', String(to.number)),
      withoutEdit: 'to keep the data, take your other changes back in the files, and run up',
    },
    specs,
    waves: to.waves.filter((wave) => specs.some(({ Name }) => wave.includes(Name))),
    unwanted: removed,
    restarted: [],
    logins,
    limits,
    history,
    record: recordsAmong(swarm.configs).get(stack) ?? blankRecord(stack, swarm),
    optionalPorts: to.unusedPorts,
  };
}

/**
 * Returns the ids of the nodes that may lack a built image without having a label that says so: those that have joined
 * after the release, unless the last `up` has brought them the image. A node that was a member at the time of the
 * release has got either the image or the label then.
 */
function nodesThatMayLack(image: string, nodes: readonly ApiNode[], { to, hasGot }: Rollback): string[] {
  const later = nodes.filter(({ CreatedAt }) => Date.parse(CreatedAt) > Date.parse(to.time));
  return later.filter((node) => hasGot?.(node, image) !== true).map(({ ID }) => ID);
}
