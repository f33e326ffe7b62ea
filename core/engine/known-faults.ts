/** Versions of Docker with bugs that affect a swarm. */
import { isBefore, type Release, releaseOf } from './release';

interface Fault {
  /** First version with the bug; default: all before `until`. */
  since?: Release;
  /** First version without the bug. */
  until: Release;
  /** The version to advise, if not `until`. */
  take?: Release;
  /** What happens in the swarm. */
  effect: string;
  /** Minimum number of nodes for the bug to appear. Default 1. */
  nodes?: number;
}

/**
 * Sources, in this order: moby issue 50129 and pull request 50169; moby issue 51798 and pull request 51951; moby issue
 * 53141; swarmkit issue 3231 and pull request 3232. The last bug depends on the size of the swarm's state in bytes, which
 * can't be known in advance: 50 nodes with their services and networks can reach it.
 */
const FAULTS: readonly Fault[] = [
  { since: [28, 2], until: [28, 3], effect: 'DNS does not find some services of a swarm' },
  {
    since: [29, 0],
    until: [29, 2, 1],
    nodes: 2,
    effect: 'encrypted networks pass no traffic to nodes with a version before 29 or after 29.2.0, as in an upgrade',
  },
  {
    since: [29, 0],
    until: [29, 8],
    // It fixes two more bugs of service discovery, whose first versions are unknown (moby pull requests 53688, 53663).
    take: [29, 9],
    nodes: 2,
    effect: 'DNS can lose the services of a node that was cut off for some seconds, until they are restarted',
  },
  { until: [29, 5], nodes: 50, effect: 'managers of a large swarm can crash when they synchronize their state' },
];

/**
 * Returns a warning if a version of Docker has known bugs in a swarm. Returns undefined if it has none, or if the
 * version has no minor number, which a pinned version may leave out. Without a patch number, it means the newest patch.
 * @param version of the engine or its package, such as `5:28.2.2-1~debian.12~bookworm`
 */
export function faultOf(version: string, nodes: number): string | undefined {
  const { major, minor, patch = Infinity } = releaseOf(version) ?? {};
  if (major === undefined || minor === undefined) return undefined;
  const found = faultsOf([major, minor, patch], nodes);
  if (found.length === 0) return undefined;
  const effects = found.map(({ effect }) => effect).join(', and ');
  const next = nextGood([major, minor, patch], nodes);
  const last = newestOf(FAULTS.filter((fault) => nodes >= (fault.nodes ?? 1)));
  const advice = isBefore(next, last) ? `${next.join('.')}, or to ${last.join('.')}` : next.join('.');
  return `with Docker ${major}.${minor}, ${effects}: set engine.version to ${advice} or later`;
}

function faultsOf(release: Release, nodes: number): Fault[] {
  return FAULTS.filter(
    ({ since = [0, 0], until, nodes: least = 1 }) =>
      nodes >= least && !isBefore(release, since) && isBefore(release, until),
  );
}

/** Returns the first version to advise from this one on: the fix of one bug may be a version with another. */
function nextGood(release: Release, nodes: number): Release {
  const found = faultsOf(release, nodes);
  return found.length === 0 ? release : nextGood(newestOf(found), nodes);
}

function newestOf(faults: readonly Fault[]): Release {
  return faults.map(({ until, take = until }) => take).reduce((one, other) => (isBefore(one, other) ? other : one));
}

/**
 * True if `docker info` fails after a reload of an engine that has `default-address-pools` (moby pull request 53812).
 * @param version undefined if it is unknown
 */
export function losesPoolsOnReload(version: string | undefined): boolean {
  const { major = 29, minor = 0, patch } = releaseOf(version ?? '') ?? {};
  return major === 29 && isBefore([major, minor, patch], [29, 8, 2]);
}

/** True if ports of the routing mesh also answer over IPv6, through docker-proxy (moby pull request 53118). */
export function proxiesMeshPorts(version: string): boolean {
  const { major = 0, minor = 0 } = releaseOf(version) ?? {};
  return !isBefore([major, minor], [29, 8]);
}
