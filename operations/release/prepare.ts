/** Makes the changes that come before a release's first update: it secures data, pins services, and creates what they need. */
import { contentBytes } from '../../core/compose/objects/content';
import type { ServiceSpec } from '../../core/docker/types';
import { changeRefusal, StepError } from '../../core/errors';
import { withFileIds } from '../../core/swarm/releases/file-ids';
import { isOutdated, placeServices, type StackPlacement } from '../../core/swarm/releases/placement';
import type { DeploymentPurpose } from '../../core/swarm/releases/wanted';
import { stackIn, type SwarmSnapshot } from '../../core/swarm/snapshot';
import type { ConnectedMachine } from '../access/access';
import { ignoreConflict, readSwarm, type StackView } from '../access/services';
import { type StepContext, tell } from '../context';
import { labelNodes, VOLUME_LABELS } from '../data/labels';
import { pinTemporarily } from '../data/temporary-pins';
import { markImageMissing } from '../images/labels';
import { beginHistory } from './history';
import { createNetworks } from './networks';
import { type PlannedRelease, readCopies } from './observe';
import type { ReleaseAccess, ReleaseRequest } from './request';

export interface Prepared extends Pick<StackPlacement, 'specs' | 'pins' | 'waiting'> {
  /** The stack before its services change. */
  found: StackView;
}

/**
 * Prepares a planned release, and returns the specs to apply. The plan's "placement" says on which nodes the services
 * with data will run. It is decided again if securing the data has changed a service, or if a node has changed.
 */
export async function prepare(release: PlannedRelease, access: ReleaseAccess, context: StepContext): Promise<Prepared> {
  const { request, plan, guard } = release;
  const { purpose, stack } = request;
  const { onManager } = access;
  // Securing stops a service, and normally starts it again. In a restart, the release's own update starts it.
  const isSecured = (await guard?.secure({ leavesStopped: purpose.kind === 'restart' })) === true;
  // One stack at a time, as other stacks of the run may be choosing nodes for the same volumes.
  const { swarm, placement } = await access.mutexes.get(VOLUME_LABELS).run(context.signal, async () => {
    const now = await readSwarm(onManager, context);
    const isCurrent = !isSecured && !isOutdated(plan.placement, now.nodes);
    const chosen = isCurrent ? plan.placement : await placeAgain(release, now, isSecured, access, context);
    tell(chosen.notices, context);
    // The `held` services get a temporary pin, as swarm could start their new tasks on a node without their data.
    await pinTemporarily(onManager, chosen.held, context);
    await labelNodes(onManager, chosen.labels, context);
    return { swarm: now, placement: chosen };
  });
  for (const [service, nodes] of placement.homes) await guard?.prepare(service, nodes);
  const { specs, pins, waiting } = placement;
  const stackBefore = stackIn(swarm, stack);
  if (purpose.kind !== 'deployment') return { specs, pins, waiting, found: stackBefore };
  await prepareDeployment(request, purpose, stackBefore, access, context);
  const specsWithIds = await onManager((manager) => createObjects(manager, request, specs, context));
  return { specs: guard?.withOwners(specsWithIds) ?? specsWithIds, pins, waiting, found: stackBefore };
}

/** Asks the planner again, as the nodes have changed since it has decided. */
async function placeAgain(
  { request, seen }: PlannedRelease,
  swarm: SwarmSnapshot,
  isSecured: boolean,
  { machineOf }: ReleaseAccess,
  context: StepContext,
): Promise<StackPlacement> {
  const { networkNames, data } = seen;
  const now = { swarm, networkNames, data };
  const listed = await readCopies(request, now, { machineOf, signal: context.signal });
  const decision = placeServices(request, { ...now, ...listed });
  if (decision.kind === 'placed') return decision.placement;
  tell(decision.notices, context);
  // Once securing has changed a service, the error can't be a refusal, which promises that nothing was changed.
  if (isSecured)
    throw new StepError({ ...decision.refusal, step: 'choosing nodes for its services', outcome: undefined });
  throw changeRefusal(decision.refusal);
}

/**
 * The steps that only a deployment needs, and no rollback or restart: keeps new built images off the nodes that are
 * leaving, begins the stack's history, and creates its networks.
 */
async function prepareDeployment(
  { stack: name = '', environment, networks }: ReleaseRequest,
  { leaving }: DeploymentPurpose,
  found: StackView,
  { onManager }: ReleaseAccess,
  context: StepContext,
): Promise<void> {
  for (const node of found.nodes.filter(({ ID }) => leaving.nodeIds.includes(ID)))
    for (const image of leaving.images) await markImageMissing(onManager, node, image, context);
  await onManager((manager) => beginHistory(manager, name, found, context));
  if (!networks) return;
  await onManager((manager) => createNetworks(manager, networks, environment, context));
}

/** Creates the new configs and secrets. @returns the specs with their ids */
async function createObjects(
  { api }: ConnectedMachine,
  { newObjects = [] }: ReleaseRequest,
  specs: ServiceSpec[],
  context: StepContext,
): Promise<ServiceSpec[]> {
  if (newObjects.length === 0) return specs;
  const { signal } = context;
  for (const { kind, name, labels, data, template } of newObjects) {
    context.status(`creating the ${kind} ${name}`);
    const bytes = contentBytes(data);
    const made =
      kind === 'config'
        ? api.configCreate(name, bytes, labels, { signal, template })
        : api.secretCreate(name, bytes, labels, { signal, template });
    await made.catch(ignoreConflict);
  }
  const [configs, secrets] = await Promise.all([api.configs({}, { signal }), api.secrets({}, { signal })]);
  return specs.map((spec) => withFileIds(spec, { configs, secrets }));
}
