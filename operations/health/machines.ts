/** Reads facts from the machines that swarm doesn't report: disk usage, clocks, and why a node is down. */
import { EngineApi } from '../../core/docker/engine-api';
import { firstLineOf } from '../../core/errors';
import { isNearlyFull, type Usage } from '../../core/hosts/usage';
import { canonicalAddress } from '../../core/ip-addresses';
import { type Cause } from '../../core/swarm/cause';
import { fullDisk, invalidCertificate, LOCKED, STOPPED_DOCKER } from '../../core/swarm/causes/node';
import { type NodeEndpoint } from '../../core/swarm/endpoints';
import { clockFindings } from '../../core/swarm/preflight/together';
import { within } from '../../core/time-limit';
import { type SwarmAccess } from '../access/access';
import { readUsage } from '../services/usage';
import { type NodeHealth } from './nodes';

/** A node that is down is usually off, and a login would only wait for its timeout. */
const DOWN_SECONDS = 3;

/** Returns the nodes with their usage, and with the problems that only their machines show. */
export async function withMachines(
  nodes: readonly NodeHealth[],
  machines: readonly NodeEndpoint[],
  access: SwarmAccess,
): Promise<NodeHealth[]> {
  const asked = nodes.map(async (node): Promise<NodeHealth> => {
    const machine = machines.find(({ address }) => canonicalAddress(address) === node.address);
    if (!machine || node.isMissing) return node;
    if (node.state !== 'ready') return withEngineProblem(node, machine, access).catch(() => node);
    try {
      return { ...node, usage: await readUsage(await access.logIn(machine), access.signal) };
    } catch (error) {
      return { ...node, warning: `its disk and clock are unknown: ${firstLineOf(error)}` };
    }
  });
  return withUsageProblems(await Promise.all(asked));
}

/** Looks up why a node is down, if its machine still answers over SSH. */
async function withEngineProblem(node: NodeHealth, machine: NodeEndpoint, access: SwarmAccess): Promise<NodeHealth> {
  const { signal } = access;
  const ssh = await within({ signal, seconds: DOWN_SECONDS }, () => access.logIn(machine));
  const usage = await readUsage(ssh, signal);
  if (usage.isDockerStopped) return { ...node, usage };
  const { LocalNodeState: state, Error: error } = (await new EngineApi(ssh).info({ signal })).Swarm;
  if (state === 'locked') return withCauses({ ...node, usage }, [LOCKED]);
  if (state === 'inactive' && !node.isUndeclared)
    return { ...node, usage, isMissing: true, problem: 'has left the swarm' };
  if (!error) return { ...node, usage };
  const fix = 'correct that, and restart Docker there; `journalctl -u docker` has more';
  const cause = invalidCertificate(error, node.role) ?? { cause: `its engine says: ${error}`, fix };
  return withCauses({ ...node, usage }, [cause]);
}

/** Judges clocks as preflight does. */
function withUsageProblems(nodes: readonly NodeHealth[]): NodeHealth[] {
  const usages = new Map(nodes.flatMap(({ name, usage }): [string, Usage][] => (usage ? [[name, usage]] : [])));
  const wrongClocks = clockFindings(usages).filter(({ severity }) => severity === 'error');
  return nodes.map((node) => {
    const disk = node.usage?.disk;
    const clocks = wrongClocks.filter(({ subject }) => node.usage && subject === node.name);
    return withCauses(node, [
      ...(node.usage?.isDockerStopped ? [STOPPED_DOCKER] : []),
      ...(disk && isNearlyFull(disk) ? [fullDisk(node.name, disk)] : []),
      ...clocks.map(({ cause, fix }) => ({ cause, fix })),
    ]);
  });
}

function withCauses(node: NodeHealth, causes: readonly Cause[]): NodeHealth {
  if (causes.length === 0) return node;
  return {
    ...node,
    problem: [node.problem ?? [], causes.map(({ cause }) => cause)].flat().join('; '),
    fix: [node.fix ?? [], causes.map(({ fix }) => fix)].flat().join('; '),
  };
}
