/** Waits until services have converged. */
import { judgeConvergence, type Convergence } from '../../core/swarm/services/convergence';
import { Progress, type ProgressOptions } from '../../core/swarm/services/progress';
import { type ReplicaVerdict, type SwarmSnapshot } from '../../core/swarm/services/replicas';
import { TaskHistory } from '../../core/swarm/services/task-history';
import { type RunOnManager } from '../access/access';
import { readSwarm, viewStack } from '../access/services';
import { pollUntilDone, waitUntil, type Observation } from '../access/wait';
import { type StepContext } from '../context';

export interface ServicesToWaitFor extends ProgressOptions {
  /** Default: the services may belong to any stack. */
  stack?: string;
  /** Service names in the swarm. */
  services: ReadonlySet<string>;
  /** Previous versions of updated services, by service id. */
  touched: ReadonlyMap<string, number>;
}

/** Milliseconds between two reads of the tasks, as the Engine API has no events for them. */
const LOOK_INTERVAL = 400;

/** @returns the final state: all services have converged, or some have failed */
export async function waitForServices(
  { stack, services, touched, ...terms }: ServicesToWaitFor,
  onManager: RunOnManager,
  context: StepContext,
): Promise<Convergence> {
  const progress = new Progress(terms);
  const history = new TaskHistory();
  return pollUntilDone({ step: 'its services', intervalMs: LOOK_INTERVAL }, context, async () => {
    const view = await (stack === undefined
      ? readSwarm(onManager, context)
      : onManager(({ api }) => viewStack(api, stack, context.signal)));
    const wanted = view.services.filter(({ Spec }) => services.has(Spec.Name));
    const { before } = terms;
    return progress.judge(
      judgeConvergence(wanted, history.add(view.tasks), view.nodes, { before, touched }),
      Date.now(),
    );
  });
}

/** Milliseconds between two checks of all services and tasks. */
const REPLICAS_INTERVAL_MS = 500;

/** Waits until `judge` accepts the replicas of all services. */
export async function waitForReplicas(
  wait: { machine: string; step: string; limitSeconds: number; fix: string },
  onManager: RunOnManager,
  context: StepContext,
  judge: (seen: SwarmSnapshot) => ReplicaVerdict,
): Promise<void> {
  await waitUntil({ ...wait, intervalMs: REPLICAS_INTERVAL_MS }, context, async (): Promise<Observation<true>> => {
    const verdict = judge(await readSwarm(onManager, context));
    return verdict.done ? { done: true } : { pending: verdict.missing };
  });
}
