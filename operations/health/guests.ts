/**
 * Divides the health report between the owner of a swarm and its guests. A guest's failing service is only a warning
 * for the owner. A node's problem is only a warning for a guest, unless it harms the guest's services.
 */
import { commandLine } from '../../core/command-line';
import { grouped } from '../../core/records';
import { guestOf, type GuestRecord } from '../../core/swarm/guests';
import { compareNames } from '../../core/swarm/nodes';
import { currentRelease, type History } from '../../core/swarm/releases/history';
import { isHttpsStack } from '../../core/https/sites';
import { withServices, type SwarmSnapshot } from '../../core/swarm/snapshot';
import { align } from '../../core/text/columns';
import { printable } from '../../core/text/printable';
import { formatAge } from '../backup/snapshots';
import { type Finding, type FindingCode, isProblem, kindOf } from './findings';
import type { NodeHealth } from './nodes';
import { judgeServices, type ServiceHealth } from './workloads/services';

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

/** The findings that a guest never gets. They depend on the owner's settings, which a guest's state doesn't have. */
const OWNER_SETTINGS: readonly FindingCode[] = ['node-drained', 'port-unfiltered', 'no-backup', 'no-alarms'];

/**
 * Reduces a snapshot to the services of one guest, or of the owner, with their tasks. All nodes stay.
 * @param guest undefined for the owner
 */
export function ownedBy(snapshot: SwarmSnapshot, guest: string | undefined): SwarmSnapshot {
  return withServices(snapshot, (spec) => guestOf(spec) === guest);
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
    const services = judgeServices([], { snapshot: ownedBy(snapshot, guest), nodes, now: Date.now() });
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

/**
 * Adapts findings for a guest. Only the owner can repair a node, so a finding about a node refers to the owner, and
 * becomes a warning unless it names affected services. A service that suffers has a finding of its own.
 */
export function findingsOfGuest(
  findings: readonly Finding[],
  owner: string,
  services: readonly ServiceHealth[] = [],
): Finding[] {
  const fix = `the nodes belong to ${owner}: run \`status\` in that project`;
  const known = findings.filter(({ code }) => !OWNER_SETTINGS.includes(code));
  return known.map((finding) => {
    // A node was down, and has missed a change. Its fix stays, as the guest's own next `up` makes up for it.
    if (finding.code === 'change-pending') return { ...finding, severity: 'warning' };
    // Only the owner knows whether a drain is declared, and may end it.
    const isPaused = services.some(({ name, drainedNodes }) => name === finding.subject && drainedNodes);
    if (finding.code === 'service-drained' && isPaused) return { ...finding, severity: 'warning', fix };
    if (!['membership', 'node', 'machine'].includes(kindOf(finding))) return finding;
    const harmsServices = isProblem(finding) && finding.services !== undefined;
    return { ...finding, severity: harmsServices ? 'problem' : 'warning', fix, step: undefined };
  });
}
