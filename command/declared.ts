/**
 * Collects what an environment should be running, from Pulumi's state and this checkout's run records. The health check
 * of `status`, `up` and other commands (operations/health/) compares the swarm with it.
 */
import type { DeclaredEnvironment } from '../operations/health/declared';
import { backupNodesAmong, pausesOf } from './data/backup-nodes';
import { readRestoreRecord } from './data/restore-record';
import type { RunningEnvironment } from './open';
import { encryptedResourcesOf } from './project/pulumi/state';
import { hasSucceededSince } from './project/state/history';
import { hasPendingRun, runningDeployment, unfinishedKind } from './project/state/unfinished';
import {
  exposuresOf,
  filteringNodesAmong,
  guestAmong,
  httpsAmong,
  localPortsAmong,
  pendingAmong,
  stacksAmong,
} from './stored';

/**
 * @param isPendingInState true if the state shows a run that hasn't ended
 * @throws Error if the environment has no nodes
 */
export function declaredIn(running: RunningEnvironment, isPendingInState = false): DeclaredEnvironment {
  const { environment, resources, nodes, copies } = running;
  const stacks = stacksAmong(resources);
  const backupNodes = backupNodesAmong(resources);
  const unfinishedRun = unfinishedKind(running);
  let hasOldFilters: boolean | undefined;
  return {
    name: environment,
    guest: running.guest,
    guestOf: guestAmong(resources)?.owner,
    nodes,
    stacks: stacks.map((stack) => ({ ...stack, readDeployed: () => copies.deployedOf(stack.name) })),
    recordCopies: copies.recordOf,
    exposures: exposuresOf(stacks),
    localPorts: localPortsAmong(resources),
    backupNodes,
    isRestoring: readRestoreRecord(running) !== undefined,
    pauses: pausesOf(backupNodes),
    filteringNodes: filteringNodesAmong(resources),
    https: httpsAmong(resources),
    pending: pendingAmong(resources),
    isOff: unfinishedRun === 'off',
    hasUnrecordedFailure: unfinishedRun === 'unrecorded failure',
    hasPendingRun: isPendingInState || hasPendingRun(running),
    runningHere: runningDeployment(running),
    // During a replacement, Pulumi keeps the old resource in the state, marked with `delete`.
    isReplacingFilters: () =>
      (hasOldFilters ??= encryptedResourcesOf(running).some(
        ({ type, delete: isOld }) => type === 'swarm:index:PortFilter' && isOld,
      )),
    wasDeployedSince: (time) => hasSucceededSince(running, Date.parse(time)),
  };
}
