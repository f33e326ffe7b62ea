/** Brings the services of a stack to new specs in the order of their dependencies, and back if one fails. */
import { type Cursor } from '../../core/compose/yaml/cursor';
import { type ApiService } from '../../core/docker/types';
import { StepError } from '../../core/errors';
import { excludes } from '../../core/swarm/services/change';
import { type Convergence } from '../../core/swarm/services/rollout/convergence';
import { TaskHistory } from '../../core/swarm/services/rollout/task-history';
import { type RunOnManager } from '../access/access';
import { type StackView, viewStack } from '../access/services';
import { type StepContext } from '../context';
import { restockImages } from '../images/restock';
import { type Investigation } from '../services/diagnose';
import { forgetHalt } from '../services/halt';
import { waitForServices } from '../services/wait';
import { explainFailures } from './failures';
import { watchingJobs } from './jobs';
import { progressOfWave } from './progress';
import {
  applyServices,
  assertUnchanged,
  ConcurrentChangeError,
  newWave,
  pruneServices,
  removePredecessors,
  type WantedServices,
  type Wave,
} from './services';
import { undoDeployment } from './undo';
import { nameInStack } from './view';

export interface WavePlan extends Omit<WantedServices, 'forced'>, Pick<Investigation, 'machineOf'> {
  /** Names of services. Each wave starts when the earlier ones have converged. */
  waves: readonly (readonly string[])[];
  /** True for a service that the caller removes afterwards. It goes earlier if a new one can't run beside it. */
  isUnwanted: (service: ApiService) => boolean;
  /** Returns the new values of `ForceUpdate`, by service name. Default: no service is restarted without a change. */
  forcedIn?: (found: StackView) => WantedServices['forced'];
  /** Names of other stacks' services that are removed before a wave gets their volumes. Default: none. */
  predecessors?: readonly string[];
  /** The compose file, to find line numbers for messages. Default: none. */
  root?: Cursor;
}

/**
 * Deploys the waves, and checks that all services keep running.
 * @param found the stack before any change
 * @throws StepError with the errors of the tasks and their last log lines, after the changes have been undone
 */
export async function deployWaves(
  plan: WavePlan,
  found: StackView,
  onManager: RunOnManager,
  context: StepContext,
): Promise<void> {
  // The running versions too, as a failed deployment returns to them.
  const running = found.services.map(({ Spec }) => Spec);
  await restockImages([...plan.specs, ...running], found.nodes, plan.machineOf, context);
  await deployOrUndo(plan, found, onManager, context).catch(async (error: unknown) => {
    if (!(error instanceof EarlyTasksError)) throw error;
    context.info(
      'retrying: tasks started on a node before their network was ready there, or their configs and secrets',
    );
    const now = await onManager(({ api }) => viewStack(api, plan.stack, context.signal));
    await deployOrUndo(plan, now, onManager, context);
  });
}

/** A failure that a second attempt may fix. */
class EarlyTasksError extends StepError {}

/** Services haven't converged. */
export class ServicesFailed extends StepError {
  constructor(
    { parts }: Pick<StepError, 'parts'>,
    readonly services: Convergence['services'],
  ) {
    super(parts);
  }
}

async function deployOrUndo(
  plan: WavePlan,
  found: StackView,
  onManager: RunOnManager,
  context: StepContext,
): Promise<void> {
  const all = newWave({ ...plan, forced: plan.forcedIn?.(found) ?? new Map() });
  try {
    await deployInOrder(plan, all, found, onManager, context);
  } catch (error) {
    context.signal.throwIfAborted();
    const mayUndo = error instanceof StepError && ['failed', 'time-limit'].includes(error.kind);
    if (!mayUndo || error instanceof ConcurrentChangeError) throw error;
    const failed = error instanceof ServicesFailed ? error.services : [];
    const label = `roll back ${plan.stack}`;
    context.report?.({ state: 'running', label });
    const outcome = await undoDeployment(all, found, new Set(failed.map(({ id }) => id)), onManager, context);
    // The error says what has become of each service.
    context.report?.({ state: 'abandoned', label });
    const { cause, report = [`${error.parts.machine}: ${error.parts.step} failed: ${cause}`] } = error.parts;
    const parts = { ...error.parts, cause: [cause, ...outcome].join('; '), report: [...report, ...outcome] };
    if (failed.length > 0 && failed.every(({ early }) => early)) throw new EarlyTasksError(parts);
    if (failed.length > 0) throw new ServicesFailed({ parts }, failed);
    throw outcome.length > 0 ? new StepError(parts) : error;
  }
  await onManager((manager) => assertUnchanged(manager, all, context));
  for (const id of all.halted) await forgetHalt(onManager, id, context);
}

async function deployInOrder(
  { environment, stack, waves, limitSeconds, isUnwanted, predecessors = [], logins, root, machineOf }: WavePlan,
  all: Wave,
  found: StackView,
  onManager: RunOnManager,
  context: StepContext,
): Promise<void> {
  const before = new Set(found.tasks.map(({ ID }) => ID));
  const services = new Set<string>();
  const history = new TaskHistory();
  const investigation = { environment, onManager, machineOf, logins, signal: context.signal };
  for (const [index, names] of waves.entries()) {
    const inWave = new Set(names);
    const specs = all.specs.filter(({ Name }) => inWave.has(Name));
    const isInTheWay = (service: ApiService): boolean =>
      isUnwanted(service) && specs.some((spec) => excludes(spec, service.Spec));
    await onManager((manager) => pruneServices(manager, stack, isInTheWay, context, all.removed));
    if (predecessors.length > 0)
      await onManager((manager) => removePredecessors(manager, predecessors, { ...all, specs }, context));
    await watchingJobs({ ...all, specs }, onManager, context, async () => {
      await onManager((manager) => applyServices(manager, { ...all, specs }, context));
      for (const spec of specs) if (!all.waiting.has(nameInStack(stack, spec))) services.add(spec.Name);
      const terms = { before, limitSeconds, lasting: index === waves.length - 1 };
      const report = (state: Convergence, isFinal = false): void => {
        for (const progress of progressOfWave({ ...all, specs }, state, found.tasks, isFinal))
          context.report?.(progress);
      };
      const convergence = await waitForServices(
        { stack, services, touched: all.previousVersions, history, investigation, onRead: report, ...terms },
        onManager,
        context,
      );
      report(convergence, true);
      if (!convergence.failed) return;
      const failing = convergence.services.filter(({ failed }) => failed);
      throw new ServicesFailed(await explainFailures({ stack, root }, failing, investigation), failing);
    });
  }
}
