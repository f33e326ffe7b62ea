/**
 * Does the machine reach the managers and its peers? Gossip tries the peers all the time, so connections are only tried
 * if it has lost one, or the node isn't Ready. The data port is tried with the published ports and the sites.
 */
import { grouped } from '../../../records';
import { quote } from '../../../ssh/shell';
import { listFirst } from '../../../text/list-first';
import { type Check, type Evidence, hasWorkingEngine, valuesOf } from '../evidence';

const MANAGER_PORT = 2377;
const GOSSIP_PORT = 7946;

/** A node that is cut off from ten peers is cut off. */
const MAX_PEERS = 10;

/** Linux resends a SYN after 1 s (RFC 6298), so a connection survives a lost packet. */
const CONNECT_SECONDS = 2;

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
    const own = closedAmong(machines).get(machine.name);
    if (!own) return undefined;
    const ports = [...new Set(own.map(({ port }) => port))].sort((one, other) => one - other);
    const others = [...new Set(own.map(({ from, to }) => (from === machine ? to.name : from.name)))].sort();
    const wanted = ports.map((port) => (port === GOSSIP_PORT ? `TCP and UDP port ${port}` : `TCP port ${port}`));
    return {
      cause: `no connection passes between ${machine.name} and ${listFirst(others, MAX_PEERS)} on TCP port ${ports.join(' and ')}`,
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

/** Gives each closed port to the end that has more of them: a node that is cut off has all, and each other node few. */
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
    // An engine listens only while its membership is active.
    const state = to?.answers.engine?.swarm?.LocalNodeState ?? 'active';
    return to && state === 'active' ? { from, to, port: Number(port) } : [];
  });
}
