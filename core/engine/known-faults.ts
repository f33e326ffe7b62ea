/** Versions of Docker with bugs that affect a swarm. */
import { isBefore, type Release, releaseOf } from './release';

interface Fault {
  /** First version with the bug; default: all before `until`. */
  since?: Release;
  /** First version without the bug. */
  until: Release;
  /** What happens in the swarm. */
  effect: string;
  /** Minimum number of nodes for the bug to appear. Default 1. */
  nodes?: number;
}

/**
 * Sources, in this order: moby issue 50129 and pull request 50169; moby issue 51798 and pull request 51951; swarmkit
 * issue 3231 and pull request 3232. The last bug depends on the size of the swarm's state in bytes, which can't be known
 * in advance: 50 nodes with their services and networks can reach it.
 */
const FAULTS: readonly Fault[] = [
  { since: [28, 2], until: [28, 3], effect: 'DNS does not find some services of a swarm' },
  {
    since: [29, 0],
    until: [29, 2, 1],
    nodes: 2,
    effect: 'encrypted networks pass no traffic to nodes with a version before 29 or after 29.2.0, as in an upgrade',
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
  const release: Release = [major, minor, patch];
  const found = FAULTS.filter(
    ({ since = [0, 0], until, nodes: least = 1 }) =>
      nodes >= least && !isBefore(release, since) && isBefore(release, until),
  );
  const [newest] = found.map(({ until }) => until).sort((one, other) => (isBefore(one, other) ? 1 : -1));
  if (!newest) return undefined;
  const effects = found.map(({ effect }) => effect).join(', and ');
  return `with Docker ${major}.${minor}, ${effects}: set engine.version to ${newest.join('.')} or later`;
}
