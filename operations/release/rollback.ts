/** Returns a stack to one of its releases. */
import { subcommandLine } from '../../core/command-line';
import type { ApiNode } from '../../core/docker/types';
import { routesAmong } from '../../core/https/route-labels';
import { HTTPS_STACK } from '../../core/https/sites';
import { keptMounts, withKeptMounts } from '../../core/swarm/data/volumes/kept-mounts';
import { reasonToWait } from '../../core/swarm/data/volumes/location';
import { rollbackWork } from '../../core/swarm/lock';
import { withoutMissingImageConstraint } from '../../core/swarm/missing-images';
import { currentRelease, historiesAmong, type History, type Release } from '../../core/swarm/releases/history';
import {
  planRollback,
  type RollbackLimits,
  type RollbackPlan,
  type RunningStack,
} from '../../core/swarm/releases/rollback';
import { crashingServices } from '../../core/swarm/services/rollout/crash-loops';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import type { ConnectedMachine } from '../access/access';
import type { NodeAccess } from '../access/on-node';
import { type Logins, loginsFor } from '../access/registry-logins';
import { stackFilter } from '../access/services';
import type { StepContext } from '../context';
import { DataGuard, type GuardedChange } from '../data/guard';
import type { DataAccess } from '../data/reader';
import { blankRecord, readRecords } from '../data/record';
import { readStack, viewServices } from '../services/view';
import type { ReleaseAccess } from '.';
import { findDowngrades } from './downgrades';
import { markRolledBack } from './history';
import { release } from './index';
import { placeDuringOutage } from './outage';
import { unpinServices, pinServicesWithData } from './pins';
import type { ReleasePlan } from './plan';

export async function readRunningStack(
  { api }: ConnectedMachine,
  stack: string,
  signal: AbortSignal,
): Promise<RunningStack> {
  const [view, configs, secrets, proxies] = await Promise.all([
    viewServices(api, stack, signal),
    api.configs({}, { signal }),
    api.secrets({}, { signal }),
    api.services(stackFilter(HTTPS_STACK), { signal }),
  ]);
  // The constraint that avoids nodes without the image must not count as a difference between releases.
  const services = view.services.map((service) => ({ ...service, Spec: withoutMissingImageConstraint(service.Spec) }));
  const released = historiesAmong(configs).get(stack)?.releases[0]?.services ?? [];
  return { ...view, services, configs, secrets, released, routes: routesAmong(proxies) };
}

export interface Rollback extends RollbackLimits, Pick<ReleasePlan, 'limits'> {
  stack: string;
  history: History;
  to: Release;
  /** If empty, those of the user on the manager are used. */
  registries: Logins;
  /** Returns true if the last `up` has brought a built image to a node. Default: unknown. */
  hasGot?: (node: ApiNode, image: string) => boolean;
}

/**
 * Applies the rule for going back (core/swarm/releases/downgrades.ts) to a rollback.
 * @param unready names of the services that the last deployment has left running, although they have failed
 * @returns as `downgraded`, which needs an agreement: the unready services, or all if nothing else would change
 */
export async function limitDowngrades(
  { specs, removed }: RollbackPlan,
  swarm: SwarmSnapshot,
  access: NodeAccess,
  unready: readonly string[] = [],
): Promise<Record<'staying' | 'downgraded', string[]>> {
  const failed = crashingServices(swarm, Date.now()).map(({ name }) => name);
  const running = swarm.services.map(({ Spec }) => Spec);
  const working = (await findDowngrades(running, specs, swarm, access)).filter((name) => !failed.includes(name));
  const hasOtherChanges = specs.length + removed.length > working.length;
  const staying = hasOtherChanges ? working.filter((name) => !unready.includes(name)) : [];
  return { staying, downgraded: working.filter((name) => !staying.includes(name)) };
}

/** @throws StepError if a service fails; the stack then runs what it ran before */
export async function rollBackStack(rollback: Rollback, access: ReleaseAccess, context: StepContext): Promise<void> {
  const { stack, history, to } = rollback;
  let marked = history.rolledBackTo;
  const mark = async (number: number | undefined): Promise<void> => {
    if (number === marked) return;
    marked = number;
    await access.onManager((manager) => markRolledBack(manager, stack, number, context));
  };
  // Mark the stack before the first change, as swarm continues an update even if this command is interrupted.
  const begin = (): Promise<void> => mark(to === history.releases[0] ? undefined : to.number);
  await release(rollbackWork(stack), () => planOf(rollback, begin, access, context), access, context).catch(
    async (error: unknown) => {
      if (!context.signal.aborted) await mark(history.rolledBackTo);
      throw error;
    },
  );
}

async function planOf(
  rollback: Rollback,
  begin: () => Promise<void>,
  access: DataAccess,
  context: StepContext,
): Promise<ReleasePlan<void>> {
  const { stack, history, to, registries, limits, hasGot } = rollback;
  const { environment, onManager } = access;
  const plan = async (): Promise<RollbackPlan> =>
    planRollback(to, await onManager((manager) => readRunningStack(manager, stack, context.signal)), rollback);
  const [logins, { specs, removed }] = await Promise.all([
    onManager((manager) => loginsFor(manager, registries, context)),
    plan(),
  ]);
  const names = specs.map(({ Name }) => Name);
  const attempted = {
    machine: `stack ${stack}`,
    step: 'rolling it back (no service was changed)',
    command: subcommandLine('rollback', environment, stack, '--to', String(to.number)),
    withoutEdit: 'to keep the data, take your other changes back in the files, and run up',
  };
  const change = { stack, specs, logins, attempted, touched: new Set([...names, ...removed]) };
  return {
    ...change,
    limits,
    current: currentRelease(history),
    optionalPorts: to.unusedPorts,
    waves: to.waves.filter((wave) => names.some((name) => wave.includes(name))),
    isUnwanted: ({ Spec }) => removed.includes(Spec.Name),
    // A node that was a member at the time of the release has got either the image or the label then.
    mayLack: (node, image) => Date.parse(node.CreatedAt) > Date.parse(to.time) && !hasGot?.(node, image),
    checkData: () => checkData(change, access, context),
    place: async (guard) => {
      await guard?.secure();
      const waiting = new Set<string>();
      for (const stateful of await pinServicesWithData(names, guard, onManager, context)) {
        const { Spec } = stateful.service;
        const reason = reasonToWait(Spec, stateful);
        if (reason === undefined) continue;
        context.warn(`${Spec.Name} ${reason}`);
        waiting.add(Spec.Name);
      }
      // Plan again, as the pins have changed the specs.
      const [pinned, found] = await Promise.all([plan(), readStack(stack, onManager, context)]);
      const kept = pinned.specs.map((spec) =>
        withKeptMounts(spec, keptMounts(guard?.plan.specs.find(({ Name }) => Name === spec.Name) ?? spec)),
      );
      const placed = await placeDuringOutage(
        { environment, stack, specs: kept, nodes: found.nodes },
        onManager,
        context,
      );
      await begin();
      return { specs: placed.specs, waiting, found };
    },
    record: () => unpinServices(names, onManager, context),
  };
}

/** @throws DataRefusal if a service of the release would start without its data */
async function checkData(
  change: Omit<GuardedChange, 'record' | 'snapshot'> & { stack: string },
  access: DataAccess,
  context: StepContext,
): Promise<DataGuard> {
  const { stack, specs, touched } = change;
  const [snapshot, records] = await Promise.all([
    readStack(stack, access.onManager, context),
    readRecords(access.onManager, context.signal),
  ]);
  const staying = snapshot.services.map(({ Spec }) => Spec).filter(({ Name }) => !touched.has(Name));
  const record = records.get(stack) ?? blankRecord(stack, snapshot);
  return DataGuard.check({ ...change, record, snapshot, specs: [...specs, ...staying] }, access, context);
}
