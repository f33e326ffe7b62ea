/**
 * Does the machine reach the managers (TCP 2377) and its peers, the other nodes (TCP 7946)? In the second round of the
 * examination, `followUp` lets the machine try these connections, and `judge` reads which have failed.
 *
 * Docker's gossip protocol contacts the peers all the time, so a machine only tries if it has lost a peer, or its node
 * isn't Ready. The overlay networks' data port isn't tested here, but with the published ports and the sites.
 */
import { grouped } from '../../../records';
import { quote } from '../../../ssh/shell';
import { listFirst } from '../../../text/list-first';
import { type Check, type Evidence, hasWorkingEngine, valuesOf } from '../evidence';

const MANAGER_PORT = 2377;
const GOSSIP_PORT = 7946;

/** A machine tries at most this many lost peers, which is enough to show that it is cut off. */
const MAX_PEERS = 10;

/** Linux resends a SYN after 1 s (RFC 6298), so a connection survives a lost packet. */
const CONNECT_SECONDS = 2;

/** Defines `try <address> <port>`, which prints `closed=<address> <port>` if the connection times out or fails. */
const TRY = `
try() {
  error=$(LC_ALL=C timeout ${CONNECT_SECONDS} bash --norc -c ': <>"/dev/tcp/$1/$2"' try "$1" "$2" 2>&1)
  case $?:$error in 124:* | 1:*connect:*) echo "closed=$1 $2" ;; esac
}`;

interface ClosedPort {
  from: Evidence;
  to: Evidence;
  port: number;
}

export const connections: Check = {
  followUp(machine, { machines }) {
    if (!isInDoubt(machine, machines)) return undefined;
    const managers = machines.filter((other) => other !== machine && other.isManager && hasWorkingEngine(other));
    const calls = [
      ...managers.map(({ address }) => `try ${quote(address)} ${MANAGER_PORT} &`),
      ...lostPeers(machine, machines).map(({ address }) => `try ${quote(address)} ${GOSSIP_PORT} &`),
    ];
    return calls.length > 0 ? [TRY, ...calls, 'wait'].join('\n') : undefined;
  },
  judge(machine, { machines }) {
    const closedPorts = closedAmong(machines).get(machine.name);
    if (!closedPorts) return undefined;
    const ports = [...new Set(closedPorts.map(({ port }) => port))].sort((one, other) => one - other);
    const otherEnds = [...new Set(closedPorts.map(({ from, to }) => (from === machine ? to.name : from.name)))].sort();
    const wanted = ports.map((port) => (port === GOSSIP_PORT ? `TCP and UDP port ${port}` : `TCP port ${port}`));
    return {
      cause: `no connection passes between ${machine.name} and ${listFirst(otherEnds, MAX_PEERS)} on TCP port ${ports.join(' and ')}`,
      fix: `check that ${machine.name} still has the address ${machine.address}, and let ${wanted.join(' and ')} pass between the nodes, in their firewalls and at their hoster`,
      isFinal: true,
    };
  },
};

/** True if the engine works, but the managers or gossip don't confirm that the node is a member. */
export function isInDoubt(machine: Evidence, machines: readonly Evidence[]): boolean {
  if (!hasWorkingEngine(machine)) return false;
  return machine.inSwarm !== 'ready' || !machine.answers.engine?.peers || lostPeers(machine, machines).length > 0;
}

/** Returns the nodes that take part in gossip, and that the machine doesn't know of. */
export function lostPeers(machine: Evidence, machines: readonly Evidence[]): Evidence[] {
  const known = new Set(machine.answers.engine?.peers);
  const isLost = (other: Evidence): boolean => other.answers.engine?.peers !== undefined && !known.has(other.address);
  return machines.filter((other) => other !== machine && isLost(other)).slice(0, MAX_PEERS);
}

/**
 * Groups the failed connections by the machine to blame: of the two ends, the one with more failures, or in a tie the
 * one that tried. If node3 is cut off from node1 and node2, all failures are node3's, and the other two have no fault.
 */
function closedAmong(machines: readonly Evidence[]): Map<string, ClosedPort[]> {
  const closed = machines.flatMap((from) => closedFrom(from, machines));
  const counts = grouped(
    closed.flatMap(({ from, to }) => [from.name, to.name]),
    String,
  );
  const countOf = ({ name }: Evidence): number => counts.get(name)?.length ?? 0;
  return grouped(closed, ({ from, to }) => (countOf(to) > countOf(from) ? to.name : from.name));
}

function closedFrom(from: Evidence, machines: readonly Evidence[]): ClosedPort[] {
  return valuesOf(from.answers, 'closed').flatMap((value) => {
    const [address, port] = value.split(' ');
    const to = machines.find((machine) => machine.address === address);
    // A failure doesn't count if the target isn't an active member of the swarm, as its engine doesn't listen then. A
    // target that hasn't told its state counts as active.
    const state = to?.answers.engine?.swarm?.LocalNodeState ?? 'active';
    return to && state === 'active' ? { from, to, port: Number(port) } : [];
  });
}
