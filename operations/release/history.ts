/**
 * Reads and writes the history of a stack, which is a set of configs in its swarm:
 * - one for each kept release,
 * - a mark that the stack's first deployment has begun,
 * - a mark that the stack is rolled back, with the number of that release, and
 * - a record of the new databases that are still setting themselves up (set-up-watch.ts).
 */
import { ApiError } from '../../core/docker/engine-api';
import type { ApiSwarmFile } from '../../core/docker/types';
import type { RecordConfig } from '../../core/swarm/record-configs';
import {
  begunConfig,
  hasSetUps,
  type History,
  historyOf,
  isOfHistory,
  type Release,
  releaseConfig,
  ROLLBACK_LABEL,
  rollbackConfig,
  type SetUp,
  setUpsConfig,
  withRelease,
} from '../../core/swarm/releases/history';
import { withoutRuns } from '../../core/swarm/schedules/marks';
import { judgeConvergence } from '../../core/swarm/services/rollout/convergence';
import type { ConnectedMachine } from '../access/access';
import { ignoreConflict, ignoreNotFound, stackFilter, type StackView } from '../access/services';
import type { StepContext } from '../context';
import { viewServices } from '../services/view';

type Context = Pick<StepContext, 'signal'>;

export async function readHistory(manager: ConnectedMachine, stack: string, context: Context): Promise<History> {
  return historyOf(await historyConfigs(manager, stack, context));
}

/** True if the stack's services are those of a first deployment that has failed or was killed. */
export async function isOnlyBegun(manager: ConnectedMachine, stack: string, context: Context): Promise<boolean> {
  const [first, ...others] = (await historyConfigs(manager, stack, context)).filter((config) => !hasSetUps(config));
  return first?.Spec.Name === begunConfig(stack).name && others.length === 0;
}

/**
 * Called before a deployment changes a service.
 * - A stack without services gets the mark that it is begun. If the deployment fails, the next run then takes its
 *   services neither for a release nor for somebody else's.
 * - A stack that runs well but has no history, as after `docker stack deploy`, is recorded as release 1, so that a
 *   rollback can return to it.
 */
export async function beginHistory(
  manager: ConnectedMachine,
  stack: string,
  { services, tasks, nodes }: StackView,
  context: StepContext,
): Promise<void> {
  if (services.length === 0) return create(manager, begunConfig(stack), context);
  if (!judgeConvergence(services, tasks, nodes).converged) return;
  if ((await historyConfigs(manager, stack, context)).length > 0) return;
  const { networkNames } = await viewServices(manager.api, stack, context.signal);
  const specs = services.map(({ Spec }) => {
    const { TaskTemplate, ...spec } = withoutRuns(Spec);
    const Networks = TaskTemplate.Networks?.map((one) => ({ ...one, Target: networkNames[one.Target] ?? one.Target }));
    return { ...spec, TaskTemplate: { ...TaskTemplate, Networks } };
  });
  const time = new Date(Math.max(...services.map(({ UpdatedAt }) => Date.parse(UpdatedAt)))).toISOString();
  await store(manager, stack, { number: 1, time, waves: [specs.map(({ Name }) => Name)], services: specs }, context);
}

/**
 * Records the databases that are setting themselves up, so that the next run waits for them if this run ends first. The
 * record is removed when a release is recorded.
 */
export async function recordSetUps(
  manager: ConnectedMachine,
  stack: string,
  setUps: readonly SetUp[],
  context: Context,
): Promise<void> {
  const old = (await historyConfigs(manager, stack, context)).filter(hasSetUps);
  if (setUps.length > 0) await create(manager, setUpsConfig(stack, setUps), context);
  await removeAll(manager, old, context);
}

/**
 * Records a successful deployment as a release, and ends a rollback.
 * @returns the kept releases, and the old releases that were dropped
 */
export async function recordRelease(
  manager: ConnectedMachine,
  stack: string,
  deployed: Omit<Release, 'number' | 'previous' | 'time'>,
  context: StepContext,
): Promise<{ kept: Release[]; dropped: Release[] }> {
  const configs = await historyConfigs(manager, stack, context);
  const history = historyOf(configs);
  const kept = withRelease(history, { ...deployed, time: new Date().toISOString() });
  for (const added of kept.filter((release) => !history.releases.includes(release)))
    await store(manager, stack, added, context);
  const names = new Set(kept.map((release) => releaseConfig(stack, release).name));
  await removeAll(
    manager,
    configs.filter(({ Spec }) => !names.has(Spec.Name)),
    context,
  );
  return { kept, dropped: history.releases.filter((release) => !kept.includes(release)) };
}

/**
 * Sets or removes the mark that the stack is rolled back.
 * @param number of the release that the stack returns to; undefined removes the mark
 */
export async function markRolledBack(
  manager: ConnectedMachine,
  stack: string,
  number: number | undefined,
  context: Context,
): Promise<void> {
  const mark = number === undefined ? undefined : rollbackConfig(stack, number);
  if (mark) await create(manager, mark, context);
  const configs = await historyConfigs(manager, stack, context);
  const old = configs.filter(({ Spec }) => Spec.Labels?.[ROLLBACK_LABEL] !== undefined && Spec.Name !== mark?.name);
  await removeAll(manager, old, context);
}

/** @returns the releases that the stack had */
export async function removeHistory(manager: ConnectedMachine, stack: string, context: Context): Promise<Release[]> {
  const configs = await historyConfigs(manager, stack, context);
  await removeAll(manager, configs, context);
  return historyOf(configs).releases;
}

async function historyConfigs({ api }: ConnectedMachine, stack: string, { signal }: Context): Promise<ApiSwarmFile[]> {
  return (await api.configs(stackFilter(stack), { signal })).filter(isOfHistory);
}

/** Only warns if the release is too large for a swarm config, so that the deployment still succeeds. */
async function store(manager: ConnectedMachine, stack: string, release: Release, context: StepContext): Promise<void> {
  await create(manager, releaseConfig(stack, release), context).catch((error: unknown) => {
    if (!(error instanceof ApiError && error.status === 400)) throw error;
    context.warn(
      `rollback can’t return to release ${release.number}, as swarm refuses its record: ${error.parts.cause}`,
    );
  });
}

async function create(
  { api }: ConnectedMachine,
  { name, data, labels }: RecordConfig,
  { signal }: Context,
): Promise<void> {
  await api.configCreate(name, data, labels, { signal }).catch(ignoreConflict);
}

async function removeAll(
  { api }: ConnectedMachine,
  configs: readonly ApiSwarmFile[],
  { signal }: Context,
): Promise<void> {
  await Promise.all(configs.map(({ ID }) => api.configRemove(ID, { signal }).catch(ignoreNotFound)));
}
