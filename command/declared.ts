/** Collects from an environment's state what its deployments have declared, for the verdict on its health. */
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

/** @param isPendingInState true if the state shows a run that hasn't ended @throws Error if the environment has no nodes */
export function declaredIn(running: RunningEnvironment, isPendingInState = false): DeclaredEnvironment {
  const { environment, resources, nodes, copies } = running;
  const stacks = stacksAmong(resources);
  const backupNodes = backupNodesAmong(resources);
  const lastRun = unfinishedKind(running);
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
    backedUpFolders: backupNodes.flatMap(({ backup }) => Object.keys(backup.folders ?? {})),
    isRestoring: readRestoreRecord(running) !== undefined,
    pauses: pausesOf(backupNodes),
    filteringNodes: filteringNodesAmong(resources),
    https: httpsAmong(resources),
    pending: pendingAmong(resources),
    isOff: lastRun === 'off',
    hasUnrecordedFailure: lastRun === 'unrecorded failure',
    hasPendingRun: isPendingInState || hasPendingRun(running),
    runningHere: runningDeployment(running),
    isReplacingFilters: () =>
      (hasOldFilters ??= encryptedResourcesOf(running).some(
        ({ type, delete: isOld }) => type === 'swarm:index:PortFilter' && isOld,
      )),
    wasDeployedSince: (time) => hasSucceededSince(running, Date.parse(time)),
  };
}
