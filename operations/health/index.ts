/**
 * Reads the health of an environment, as `status` prints it and `up` checks it at its end. `askManagers` reads the
 * swarm. `examine` then runs the checks on the machines, and lets verdict.ts turn all results into findings. Each other
 * file of this folder has one subject, such as nodes or backups.
 */
import { STACK_LABEL } from '../../core/compose/objects';
import { historiesAmong, type History } from '../../core/swarm/releases/history';
import { type UnfinishedDeployment, stillUnfinished } from '../../core/swarm/releases/unfinished';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import type { SwarmAccess } from '../access/access';
import { readGuestRecords } from '../guests/records';
import { readUnfinishedDeployment } from '../release/unfinished';
import { viewServices } from '../services/view';
import { adviceOn } from './advice';
import { type AskMachines, askMachines, type HealthAccess } from './answers';
import { restoreFinding } from './backups';
import { currentReleasesOf } from './current-releases';
import { Deadline } from './deadline';
import { type DeclaredEnvironment, type DeclaredService, declaredServices, type RunningChange } from './declared';
import { type ReleaseNotice, releaseNotices } from './deployments';
import { guestFindings, ownedBy, type ListedGuest, listGuests } from './guests';
import { maintenanceFindings } from './network/maintenance';
import { portStatuses } from './network/ports';
import { readSplitFindings } from './network/split-encryption';
import { judgeNodes, quorumAmong } from './nodes';
import { readJobHealth, readSnapshot, withDiagnoses } from './read';
import { declaredDuring, readRunningChange } from './running-change';
import { type Health, type Observations, verdictOn } from './verdict';
import { readPauseFindings } from './workloads/backup-pauses';
import { readDataFindings } from './workloads/data';
import { readMissingImages } from './workloads/images';
import { pendingChanges } from './workloads/pending';
import { judgeServices } from './workloads/services';

/** What the swarm's own records say about the deployments. */
export interface Deployments {
  /** The services that should be there. */
  services: DeclaredService[];
  releases: ReleaseNotice[];
  /** By stack. */
  histories: ReadonlyMap<string, History>;
  unfinished?: UnfinishedDeployment;
  /** The swarm's guests; empty for a guest, which isn't told of the other guests. Default: none. */
  guests?: ListedGuest[];
  /**
   * The change that is running now. Problems of the services that it changes are only warnings. So it is absent when a
   * command checks its own work.
   */
  running?: RunningChange;
}

/** What the managers say. */
export interface SwarmReading {
  snapshot: SwarmSnapshot;
  deployments: Deployments;
}

/** Reads the health without an overall time limit. status.ts does the same with a limit. @throws NoManager */
export async function readHealth(declared: DeclaredEnvironment, access: HealthAccess): Promise<Health> {
  const { snapshot, deployments } = await askManagers(declared, access);
  return examine(declared, deployments, snapshot, access);
}

/** @throws NoManager */
export async function askManagers(declared: DeclaredEnvironment, access: HealthAccess): Promise<SwarmReading> {
  const [snapshot, deployments] = await Promise.all([readSnapshot(access), readDeployments(declared, access)]);
  const owned = ownedBy(snapshot, declared.guest);
  const running = (await readRunningChange(owned, deployments.services, access)) ?? declared.runningHere;
  return {
    snapshot,
    deployments: { ...deployments, services: declaredDuring(running, deployments.services), running },
  };
}

export async function readDeployments(declared: DeclaredEnvironment, access: SwarmAccess): Promise<Deployments> {
  const [configs, recorded, { networkNames }, guests] = await Promise.all([
    access.onManager(({ api }) => api.configs({ label: [STACK_LABEL] })),
    readUnfinishedDeployment(access),
    access.onManager(({ api }) => viewServices(api, undefined, access.signal)),
    declared.guest === undefined ? readGuestRecords(access) : [],
  ]);
  const unfinished = stillUnfinished(recorded, declared.wasDeployedSince);
  const histories = historiesAmong(configs);
  return {
    services: declared.stacks.flatMap((stack) =>
      declaredServices(stack, histories.get(stack.name), [...histories.values()], networkNames),
    ),
    releases: releaseNotices(declared.stacks, histories, unfinished?.steps),
    histories,
    unfinished,
    guests: listGuests(guests, histories),
  };
}

/**
 * Judges nodes and services from a snapshot, without contacting any machine.
 * @param now milliseconds since 1970
 */
export function judgeSnapshot(
  snapshot: SwarmSnapshot,
  declared: { nodes: Parameters<typeof judgeNodes>[1]; services: readonly DeclaredService[] },
  now = Date.now(),
): Observations {
  const nodes = judgeNodes(snapshot.nodes, declared.nodes);
  return {
    managers: quorumAmong(snapshot.nodes),
    nodes,
    services: judgeServices(declared.services, { snapshot, nodes, now }),
  };
}

/** Asks all machines at the same time for what a snapshot of the swarm doesn't show, and returns the verdict. */
export async function examine(
  declared: DeclaredEnvironment,
  { services: wanted, histories, releases, unfinished, running, guests = [] }: Deployments,
  whole: SwarmSnapshot,
  access: HealthAccess,
  ask: AskMachines = askMachines,
  deadline = new Deadline(),
): Promise<Health> {
  const snapshot = ownedBy(whole, declared.guest);
  const swarm = judgeSnapshot(snapshot, { nodes: declared.nodes, services: wanted });
  const names = new Set(wanted.map(({ name }) => name));
  const [{ nodes, ...answers }, services, missingImages, jobs, data, pauses, splits] = await Promise.all([
    ask({ declared, histories, snapshot: whole }, access),
    deadline.meet('the causes of failed tasks', withDiagnoses(swarm.services, snapshot, access), swarm.services),
    deadline.meet(
      'the images',
      readMissingImages(snapshot, access, (name) => names.has(name)),
      [],
    ),
    deadline.meet('the jobs', readJobHealth(snapshot, access), []),
    deadline.meet('the volumes', readDataFindings(declared, whole, access), []),
    deadline.meet('the backups', readPauseFindings(declared, snapshot, access), []),
    deadline.meet('the encrypted networks', readSplitFindings(snapshot, access), []),
  ]);
  const lists = {
    currentReleases: currentReleasesOf(declared.stacks, histories),
    releases,
    pending: pendingChanges(snapshot, declared.nodes, declared.pending),
    missingImages,
    paused: answers.paused,
    ports: portStatuses(snapshot, declared.exposures, declared.localPorts),
    reachability: answers.reachability,
    filterProblems: answers.filterProblems,
    jobs,
    backups: answers.backups,
    certificates: answers.certificates,
    routes: answers.routes,
    siteErrors: answers.siteErrors,
    guests,
  } satisfies Partial<Observations>;
  const nonEmptyLists = Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0));
  const specs = snapshot.services.map(({ Spec }) => Spec).filter(({ Name }) => names.has(Name));
  const logDefaults = nodes.flatMap(({ usage }) => usage?.logDefault ?? []);
  const advice = adviceOn(declared, specs, logDefaults);
  return verdictOn(declared, { ...swarm, nodes, services, unfinished, running, splits, ...nonEmptyLists }, [
    ...(declared.isRestoring ? [restoreFinding(declared.name)] : []),
    ...data,
    ...pauses,
    ...maintenanceFindings(snapshot),
    ...(declared.guest === undefined ? guestFindings(declared.name, whole, nodes) : []),
    ...advice,
    ...deadline.findings(),
  ]);
}
