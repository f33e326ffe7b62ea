/**
 * Gives a release's safeguards to tasks that start again outside a release: in a drain, or in the move or restore of a
 * volume. Before any task stops, `prepare` brings the images to the nodes, and notes how the services answer.
 * Afterwards, `judge` checks that the new tasks keep running, and answer as before.
 */
import { hasDigest } from '../../core/compose/image';
import { type ServiceSpec } from '../../core/docker/types';
import { changeRefusal, type Step, StepError } from '../../core/errors';
import { isWithin } from '../../core/swarm/data/paths';
import { lastTasksAmong, servicesToJudge, startsOfDrain, waitsForRoom } from '../../core/swarm/membership/drain';
import type { ImageNeeds } from '../../core/swarm/releases/images';
import { refusalOfObstacles } from '../../core/swarm/releases/locate';
import { type Obstacle, obstaclesOf, type Start } from '../../core/swarm/releases/starts';
import { isJob } from '../../core/swarm/services/mode';
import { type ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import { isEnded } from '../../core/swarm/services/tasks';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import { type Limits, type StackLimits, startSecondsOf } from '../access/limits';
import { waitEmpty } from '../access/nodes';
import { type Logins, loginsFor } from '../access/registry-logins';
import { readSwarm } from '../access/services';
import { type StepContext } from '../context';
import { type DataAccess } from '../data/reader';
import { explainFailures } from '../release/failures';
import { provideImages } from '../release/images';
import { asBefore, type Baseline, judgeTasks, readBaseline } from '../release/judge';
import { readMissingPaths } from '../release/observe';

/**
 * A pull that fails for lack of a login doesn't refuse the work if the image has a digest. Swarm stores a login with
 * each service that can't be read back, so the service's tasks may still be able to pull the image.
 */
const NEEDS_LOGIN = /denied|unauthorized|authentication required|no basic auth|forbidden/i;

interface RelocationPlan extends Pick<ImageNeeds, 'swarm' | 'starts' | 'spare'> {
  /** Names the work in a refusal. */
  work: Step;
  /** The starts for which it is checked that their nodes have room, and have the paths that the service mounts. */
  essential: readonly Start[];
  /** The folders that the work creates, so the nodes needn't have them yet. Default: none. */
  createdFolders?: readonly string[];
  /** Names of the services that may be judged afterwards. */
  names: readonly string[];
  /** Logins to registries. Default: those of the user on the manager. */
  registries?: Logins;
}

export class Relocation {
  private constructor(
    private readonly baseline: Baseline,
    private readonly logins: Logins,
  ) {}

  /** Changes no service. @throws StepError (`refused`) if a task would stop whose successor can't start */
  static async prepare(plan: RelocationPlan, access: DataAccess, context: StepContext): Promise<Relocation> {
    const { swarm, starts, essential, names, work, createdFolders = [], registries = {} } = plan;
    const nodeAccess = { machineOf: access.machineOf, signal: context.signal };
    // Only an obstacle for a service whose running tasks would be stopped refuses the work.
    const refuse = (obstacles: readonly Obstacle[]): void => {
      const stopping = starts.filter(({ stopsOn }) => stopsOn.length > 0).map(({ spec }) => spec.Name);
      const certain = obstacles.filter(({ image, cause }) => !(image && hasDigest(image) && NEEDS_LOGIN.test(cause)));
      const blocking = certain.filter(({ service }) => stopping.includes(service));
      if (blocking.length > 0) throw changeRefusal(refusalOfObstacles(blocking, { attempted: work }));
    };
    const staysMissing = (path: string): boolean => !createdFolders.some((folder) => isWithin(path, folder));
    const missing = [...(await readMissingPaths(essential, nodeAccess))];
    refuse(obstaclesOf(essential, swarm, [], new Map(missing.map(([id, paths]) => [id, paths.filter(staysMissing)]))));
    const logins =
      starts.length > 0 ? await access.onManager((manager) => loginsFor(manager, registries, context)) : {};
    refuse(await provideImages(plan, { logins }, access, context));
    return new Relocation(await readBaseline(names, swarm, nodeAccess), logins);
  }

  /**
   * Waits until services keep running, and answer as they did before.
   * @param terms `before`: ids of the tasks that don't count. `limits`: default: those of a release
   * @throws StepError (`not-relocated`) with the errors of the tasks and their last log lines
   */
  async judge(
    {
      names,
      before,
      limits,
      work,
    }: { names: readonly string[]; before: ReadonlySet<string>; limits?: StackLimits; work: Step },
    access: DataAccess,
    context: StepContext,
  ): Promise<readonly ServiceConvergence[]> {
    if (names.length === 0) return [];
    const { environment, agreements, onManager, machineOf } = access;
    const investigation = {
      environment,
      agreements,
      onManager,
      machineOf,
      logins: this.logins,
      signal: context.signal,
    };
    const limitSeconds = startSecondsOf(limits);
    const wait = { services: new Set(names), before, touched: new Map(), limitSeconds, lasting: true, investigation };
    const { services } = await judgeTasks(wait, asBefore(this.baseline, limits), access, context);
    const failing = services.filter(({ failed }) => failed);
    if (failing.length === 0) return services;
    const { cause, fix } = (await explainFailures({}, failing, investigation)).parts;
    throw new StepError({ code: 'not-relocated', ...work, cause, fix });
  }
}

interface Drain {
  nodeId: string;
  machine: string;
  limits: Limits;
  /** Ids of the further nodes that get no more tasks. Default: none. */
  leaving?: readonly string[];
  /** True if the node takes tasks again before they are judged. Default: false. */
  isTemporary?: boolean;
}

/**
 * Brings the images to the nodes that will get the drained node's tasks. Also copies the built images of all other
 * services, as the drained node may have the last copy of one.
 * @returns a function to call after the drain, which checks that the moved services work
 * @throws StepError (`refused`)
 */
export async function prepareDrain(
  drain: Drain,
  access: DataAccess,
  context: StepContext,
): Promise<() => Promise<void>> {
  const { nodeId, machine, limits, leaving = [], isTemporary = false } = drain;
  const swarm = await readSwarm(access.onManager, context);
  const starts = startsOfDrain(swarm, nodeId, leaving);
  const names = servicesToJudge(swarm, nodeId, leaving, isTemporary);
  const work = { subject: machine, step: 'draining it', outcome: 'it keeps its tasks' };
  const essential = lastTasksAmong(starts, swarm, isTemporary);
  const plan = { swarm, starts, essential, spare: lastingSpecs(swarm), names, work };
  const relocation = await Relocation.prepare(plan, access, context);
  return async () => {
    if (names.length === 0) return;
    if (!isTemporary) await waitEmpty(access.onManager, nodeId, machine, context, limits.drainSeconds);
    const now = await readSwarm(access.onManager, context);
    // The tasks from before the drain don't count. After a temporary drain, neither do those that have ended so far:
    // they may have crashed while their database was waiting for the node.
    const past = [...swarm.tasks, ...(isTemporary ? now.tasks.filter(isEnded) : [])];
    const terms = {
      names: names.filter((name) => !waitsForRoom(name, now)),
      before: new Set(past.map(({ ID }) => ID)),
      limits: { convergeTimeoutSeconds: limits.drainSeconds },
      work: { subject: machine, step: 'starting its tasks again' },
    };
    await relocation.judge(terms, access, context).catch((error: unknown) => {
      if (!(error instanceof StepError) || error.code !== 'not-relocated') throw error;
      const [cause = '', fix] = [error.parts.cause, error.parts.fix].map((text) =>
        text?.replaceAll(STACK_LIMIT, 'limits.drainSeconds'),
      );
      throw new StepError({ ...error.parts, cause, fix });
    });
  };
}

/** The stack settings that the judge's messages name. A drain uses `limits.drainSeconds`, so they are replaced. */
const STACK_LIMIT = /(start|answer)TimeoutSeconds/g;

/** Copies the built images back that nodes have lost, as by a prune while they were drained. Refuses nothing. */
export async function restockNodes(access: DataAccess, context: StepContext): Promise<void> {
  const swarm = await readSwarm(access.onManager, context);
  await provideImages({ starts: [], spare: lastingSpecs(swarm), swarm }, { logins: {} }, access, context);
}

/** Returns the specs of all services but the jobs without a schedule, which only run in a release. */
function lastingSpecs({ services }: SwarmSnapshot): ServiceSpec[] {
  return services.map(({ Spec }) => Spec).filter(({ Mode }) => !isJob(Mode));
}
