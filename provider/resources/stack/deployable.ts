/**
 * Checks a stack against the whole swarm before its deployment, and refuses a stack that can't work, as when its port
 * is taken. Pulumi updates stacks at the same time, so the check waits if another stack of this run may still give up
 * that port, volume or network.
 *
 * "Interim" ports and services are no longer declared, and only stay until the HTTPS proxies replace them
 * (hand-over/interim.ts).
 */
import type { StackModel } from '../../../core/compose/model';
import type { Cursor } from '../../../core/compose/yaml/cursor';
import { formatProblem } from '../../../core/compose/yaml/source';
import type { ApiService } from '../../../core/docker/types';
import { StepError } from '../../../core/errors';
import type { ServicePort } from '../../../core/hosts/published-ports';
import { withDeclaredPorts } from '../../../core/https/interim';
import { environmentOf } from '../../../core/state/urn';
import { assertNotStopped } from '../../../core/swarm/data/volumes/handover';
import { mounts } from '../../../core/swarm/data/volumes/local';
import { outlineOf, volumesIn } from '../../../core/swarm/data/volumes/outline';
import { guestOf } from '../../../core/swarm/guests';
import { refusalsOf, type StackRefusal } from '../../../core/swarm/releases/refusals';
import { nameInStack, stackOf } from '../../../core/swarm/specs';
import type { SwarmTarget } from '../../../operations/access/access';
import { readContents } from '../../../operations/access/services';
import { waitUntil, type Observation } from '../../../operations/access/wait';
import type { OperationContext } from '../../protocol/resource';
import { warnAboutDownNodes } from '../../run/outages/down-nodes';
import type { RunParts } from '../../run/run';
import { cutsOffSite, goLast } from './hand-over/go-last';
import { Predecessors, type Successor } from './hand-over/predecessors';
import { assertFiltered } from './ports';

export interface Surveyed {
  name: string;
  model: StackModel;
  /** The compose file, to find line numbers for messages. */
  root: Cursor;
  /** Timeout in seconds for another stack to release a port or volume, if this run changes or removes that stack. */
  limitSeconds: number;
  /** The ports that the stack newly binds to loopback. Default: none. */
  loopbackPorts?: readonly ServicePort[];
}

interface Target {
  run: RunParts<
    'access' | 'checked' | 'environment' | 'failures' | 'guests' | 'handOver' | 'notices' | 'stacks' | 'state'
  >;
  swarm: SwarmTarget & Pick<Successor, 'claims' | 'round'>;
}

/**
 * @returns the names of other stacks' services that have left the program, and that the release has to remove
 * @throws StepError with all causes
 */
export async function assertDeployable(
  { name, model, root, limitSeconds, loopbackPorts = [] }: Surveyed,
  { run, swarm }: Target,
  context: OperationContext,
): Promise<string[]> {
  const wait = {
    machine: `stack ${name}`,
    step: 'another stack to release a port, volume or network that this stack needs',
    limitSeconds,
    fix: 'run it again after changing that stack',
    intervalMs: 1000,
  };
  const work = { subject: `stack ${name}`, step: 'deploying it', outcome: 'nothing was changed' };
  const volumes = volumesIn(outlineOf(name, model));
  // True for the stack's own services, and for any service that mounts one of its volumes. A move or restore of a
  // volume may have stopped such a service, which refuses the deployment.
  const isAffected = ({ Spec }: ApiService): boolean =>
    Object.hasOwn(model.services, nameInStack(name, Spec)) || volumes.some((volume) => mounts(Spec, volume));
  const predecessors = new Predecessors({ ...swarm, name }, run, context);
  // True for a service from which the release may take ports and volumes: it belongs to this environment and not to
  // another guest or the owner, and no other release is changing its stack.
  const mayTakeFrom = ({ Spec }: ApiService): boolean =>
    guestOf(Spec) === run.access.guest && !run.handOver.isChanging(stackOf(Spec) ?? '');
  let leaving: ApiService[] = [];
  const refusals = await waitUntil(wait, context, async (): Promise<Observation<StackRefusal[]>> => {
    const contents = await run.access.onManager(swarm, context, (manager) => readContents(manager, context));
    warnAboutDownNodes(run, contents.nodes, context);
    assertFiltered(name, loopbackPorts, contents.nodes, run);
    for (const { Spec } of contents.services.filter(isAffected))
      assertNotStopped(Spec, environmentOf(context.urn), work);
    leaving = await predecessors.among(contents.services.filter(mayTakeFrom));
    // The swarm as it will be once the release has removed the leaving services, and freed the interim ports.
    const services = contents.services
      .filter((service) => !leaving.includes(service))
      .map((service) => (mayTakeFrom(service) ? withDeclaredPorts(service) : service));
    const conflicts = refusalsOf(model, name, { ...contents, services });
    const conflictToWaitFor = conflicts.find(
      ({ holder }) => holder !== undefined && run.handOver.canWaitFor(holder, name),
    );
    if (conflicts.length === 0 && cutsOffSite(leaving, contents.services)) await goLast(name, run, context);
    if (!conflictToWaitFor) return { done: conflicts };
    run.failures.abandonWaitIfEnding(wait, context);
    return { pending: conflictToWaitFor.message };
  });
  if (refusals.length === 0) return leaving.map(({ Spec }) => Spec.Name);
  throw new StepError({
    ...work,
    cause: refusals.map(({ path, message }) => formatProblem(root.source.problemAt(path, message))).join('\n'),
  });
}
