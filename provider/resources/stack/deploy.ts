/**
 * Takes a stack through the steps of a release, under the swarm's lock, and records the result.
 *
 * A stack may keep "interim" ports and services that it no longer declares, until the HTTPS proxies serve the sites
 * that replace them (hand-over/interim.ts). So the deployment of an HTTPS stack ends by removing them.
 */
import type { ServiceSpec } from '../../../core/docker/types';
import { StepError } from '../../../core/errors';
import { isOpenToAll, portName, servicePorts } from '../../../core/hosts/published-ports';
import { isInterimService, withoutInterimPorts } from '../../../core/https/interim';
import { isHttpsStack } from '../../../core/https/sites';
import { lostVolumeFix } from '../../../core/swarm/data/volumes/advice';
import { hasNodeLeft, reasonToWait } from '../../../core/swarm/data/volumes/location';
import type { Fingerprint } from '../../../core/swarm/releases/fingerprint';
import { filesOf } from '../../../core/swarm/releases/history';
import { nameInStack, stackOf, storageOf } from '../../../core/swarm/specs';
import type { SwarmTarget } from '../../../operations/access/access';
import type { DataAccess } from '../../../operations/data/reader';
import { execute, withSwarmForRelease } from '../../../operations/release';
import { endHandovers } from '../../../operations/release/data-images';
import { recordRelease } from '../../../operations/release/history';
import { removeUnused } from '../../../operations/release/removal';
import type { Passed } from '../../../operations/release/request';
import { findUnusedPorts } from '../../../operations/release/unused-ports';
import type { OperationContext } from '../../protocol/resource';
import { dataAccess } from '../../run/node-access';
import type { RunParts } from '../../run/run';
import { cleanUpNodes } from './clean-up';
import { reportData } from './data/guard';
import type { Deployment } from './deployment';
import { beginInterim, Interims } from './hand-over/interim';
import { removeAbandonedNetworks } from './remove';
import { StackReplacement } from './replace';
import type { DeploymentRequest, RequestingRun } from './request';
import { observeStack } from './state/observe';

type DeployingRun = RequestingRun & RunParts<'handOver' | 'state'>;

/**
 * Releases a stack, and removes what is no longer wanted. Every step can be repeated on another manager if one fails.
 * @returns the services as they run now
 * @throws StepError with the errors of the tasks and their last log lines if a service fails
 */
export async function deploy(
  deployment: Deployment,
  { run, swarm }: { run: DeployingRun; swarm: SwarmTarget },
  context: OperationContext,
): Promise<Record<string, Fingerprint>> {
  const access = { ...dataAccess(run, swarm, context), images: run.images };
  const deployed = await withSwarmForRelease(`a release of ${deployment.name}`, access, context, async (state) => {
    const { request, release } = await new StackReplacement(deployment, run, access, context).applyAndPlan(state);
    await deployment.onTouched?.(release.seen.touched);
    const passed = await execute(release, access, context, new Interims(run, access, context)).finally(() => {
      if (release.guard?.recorded) deployment.onRecord(release.guard.recorded.record);
    });
    return record(deployment, request, passed, run, access, context);
  });
  if (isHttpsStack(deployment.name)) {
    const canEndNow = (spec: ServiceSpec): boolean => {
      const stack = stackOf(spec) ?? '';
      // Each application has its own HTTPS stack, which ends only that application's interim ports and services.
      if (run.firstContact.isOfOtherApplication(stack, deployment.name)) return false;
      // A stack that is changing now keeps its interim ports, until Pulumi deletes their Claim resources.
      return isInterimService(spec) || !run.handOver.isChanging(stack);
    };
    await new Interims(run, access, context).end(canEndNow);
  }
  return deployed;
}

/** Records the release, and cleans up after it. */
async function record(
  deployment: Deployment,
  request: DeploymentRequest,
  passed: Passed,
  run: DeployingRun,
  access: DataAccess,
  context: OperationContext,
): Promise<Record<string, Fingerprint>> {
  const { name, model, portRules } = deployment;
  const { waves, objects, interim } = request;
  const { specs, found: before, inventory, workingUrls, excusedTasks } = passed;
  const { onManager } = access;
  const { signal } = context;
  const unusedPorts = await findUnusedPorts(request, passed, access, context);
  await beginInterim(name, interim, onManager, context);
  const privatePorts = servicePorts(name, model)
    .filter((port) => !isOpenToAll(port, portRules))
    .map(portName);
  const storage = specs.flatMap(({ TaskTemplate }) => storageOf(TaskTemplate));
  const released = {
    commit: await deployment.commit,
    waves: waves.map((wave) => [...wave]),
    services: specs.map(withoutInterimPorts),
    workingUrls,
    privatePorts,
    unusedPorts,
    ...(excusedTasks.length > 0 && { excusedTasks }),
  };
  const { deployed, kept, dropped } = await onManager(async (manager) => {
    const history = await recordRelease(manager, name, released, context);
    // A removed stack leaves a record of the images that wrote its data. Removes those for this release's data.
    await endHandovers(manager.api, storage, signal);
    await removeUnused(manager, deployment, [...objects, ...history.kept.flatMap(filesOf)], context);
    return { ...history, deployed: await observeStack(manager.api, deployment, signal, { asDeclared: true }) };
  });
  if (inventory) reportData(inventory, context);
  await removeAbandonedNetworks(name, before.services, run, onManager, context);
  // `kept` has the stack's releases, including this one. After the first release, there is no earlier one to clean up.
  if (kept.length > 1)
    await cleanUpNodes(
      { stack: name, dropped, tasks: before.tasks, policies: deployment.data.policies },
      run,
      onManager,
      context,
    );
  assertNoneLost(name, passed, access.environment);
  return deployed;
}

/**
 * Fails the deployment if a service is pinned to a node that has left the swarm. This check comes last, so that the
 * other changes get through, such as a constraint that a restore needs.
 * @throws StepError
 */
function assertNoneLost(stack: string, { pins }: Passed, environment: string): void {
  const lost = pins.filter(hasNodeLeft);
  const volume = lost[0]?.volumes[0];
  if (volume === undefined) return;
  throw new StepError({
    subject: `stack ${stack}`,
    step: 'starting its services',
    cause: lost.map((pin) => `${nameInStack(stack, pin.spec)} ${reasonToWait(pin.spec, pin) ?? ''}`).join('; '),
    fix: lostVolumeFix(environment, volume),
  });
}
