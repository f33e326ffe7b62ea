/** Shares the verdict between the owner of a swarm and its guests: each is healthy if its own services are. */
import { commandLine } from '../../core/command-line';
import { grouped } from '../../core/records';
import { guestOf, type GuestRecord } from '../../core/swarm/guests';
import { compareNames } from '../../core/swarm/nodes';
import { currentRelease, type History } from '../../core/swarm/releases/history';
import { isHttpsStack } from '../../core/https/sites';
import { partOf, type SwarmSnapshot } from '../../core/swarm/snapshot';
import { align } from '../../core/text/columns';
import { printable } from '../../core/text/printable';
import { formatAge } from '../backup/snapshots';
import { type Finding, type FindingCode, isProblem, kindOf } from './findings';
import type { NodeHealth } from './nodes';
import { judgeServices } from './workloads/services';

/** A guest, as `guests --json` and `status --json` print it. */
export interface ListedGuest {
  /** Project and environment, such as `shop/pr-12`. */
  name: string;
  stacks: string[];
  sites: string[];
  temporary: boolean;
  /** Time of its newest release, in the format of RFC 3339. Absent if it has none. */
  releasedAt?: string;
}

/** A guest's state doesn't say how the owner has set these up. */
const OWNER_SETTINGS: readonly FindingCode[] = ['node-drained', 'port-unfiltered', 'no-backup', 'no-alarms'];

/** Returns the services that a verdict is about, with their tasks, and all nodes. @param guest undefined for the owner */
export function heldBy(snapshot: SwarmSnapshot, guest: string | undefined): SwarmSnapshot {
  return partOf(snapshot, (spec) => guestOf(spec) === guest);
}

/** @param histories by stack */
export function listGuests(records: readonly GuestRecord[], histories: ReadonlyMap<string, History>): ListedGuest[] {
  const guests = [...grouped(records, ({ guest }) => guest)].map(([name, applications]): ListedGuest => {
    const stacks = applications.flatMap((application) => application.stacks);
    const times = stacks.flatMap((stack) => currentRelease(histories.get(stack) ?? { releases: [] })?.time ?? []);
    return {
      name,
      stacks: stacks.filter((stack) => !isHttpsStack(stack)).sort(),
      sites: applications.flatMap(({ hostNames }) => hostNames).sort(),
      temporary: applications.every(({ isTemporary }) => isTemporary),
      releasedAt: times.sort().at(-1),
    };
  });
  return guests.sort((one, other) => compareNames(one.name, other.name));
}

/** @param now milliseconds since 1970 */
export function guestsTable(guests: readonly ListedGuest[], now = Date.now()): string {
  const rows = guests.map(({ name, stacks, sites, temporary, releasedAt }) => [
    printable(name),
    printable(stacks.join(' ')) || '-',
    printable(sites.join(' ')) || '-',
    temporary ? 'yes' : 'no',
    releasedAt === undefined ? 'none' : formatAge((now - Date.parse(releasedAt)) / 1000),
  ]);
  return align([['GUEST', 'STACKS', 'SITES', 'TEMPORARY', 'LAST RELEASE'], ...rows]);
}

/** Returns the owner's warnings about the services of its guests. */
export function guestFindings(environment: string, snapshot: SwarmSnapshot, nodes: readonly NodeHealth[]): Finding[] {
  const guests = new Set(snapshot.services.flatMap(({ Spec }) => guestOf(Spec) ?? []));
  return [...guests].sort(compareNames).flatMap((guest) => {
    const services = judgeServices([], { snapshot: heldBy(snapshot, guest), nodes, now: Date.now() });
    const unhealthy = services.filter(({ problems }) => problems.length > 0);
    return unhealthy.map(({ name, problems: [cause = '', ...details] }): Finding => ({
      severity: 'warning',
      code: 'guest-unhealthy',
      subject: `${name} of the guest ${printable(guest)}`,
      cause,
      details,
      fix: `run \`status\` in the guest’s project, or see why: ${commandLine('tasks', environment, name)}`,
    }));
  });
}

/** Returns the findings of a guest. Only the owner can repair a node; a service that suffers has a finding of its own. */
export function findingsOfGuest(findings: readonly Finding[], owner: string): Finding[] {
  const known = findings.filter(({ code }) => !OWNER_SETTINGS.includes(code));
  return known.map((finding) => {
    if (finding.code === 'change-pending') return { ...finding, severity: 'warning' };
    if (!['membership', 'node', 'machine'].includes(kindOf(finding))) return finding;
    const harmsServices = isProblem(finding) && finding.services !== undefined;
    const fix = `the nodes belong to ${owner}: run \`status\` in that project`;
    return { ...finding, severity: harmsServices ? 'problem' : 'warning', fix, step: undefined };
  });
}
