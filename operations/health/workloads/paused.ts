/** Finds tasks whose container is paused. Swarm counts them as running, and the kernel still takes their connections. */
import { commandLine } from '../../../core/command-line';
import { isReady, nameOf } from '../../../core/swarm/nodes';
import type { SwarmSnapshot } from '../../../core/swarm/snapshot';
import type { NodeAccess } from '../../access/on-node';
import { type BackupHealth } from '../backups';
import { type Finding } from '../findings';

export interface PausedTask {
  service: string;
  node: string;
  /** Name of its container. */
  container: string;
}

/** Skips nodes that don't answer, as another finding reports them. */
export async function readPausedTasks(
  { nodes, tasks, services }: SwarmSnapshot,
  { machineOf, signal }: NodeAccess,
): Promise<PausedTask[]> {
  const byNode = nodes.filter(isReady).map(async (node) => {
    const own = tasks.filter(({ NodeID, Status }) => NodeID === node.ID && Status.State === 'running');
    const machine = own.length > 0 ? await machineOf(node) : undefined;
    const names = (await machine?.api.containerNames({ status: ['paused'] }, { signal })) ?? [];
    return names.flatMap((container) => {
      // Swarm ends the name of a container with the id of its task.
      const task = own.find(({ ID }) => container.endsWith(`.${ID}`));
      const service = services.find(({ ID }) => ID === task?.ServiceID)?.Spec.Name;
      return service === undefined ? [] : { service, node: machine?.name ?? nameOf(node), container };
    });
  });
  return (await Promise.all(byNode.map((paused) => paused.catch(() => [])))).flat();
}

export function pausedFindings(
  environment: string,
  paused: readonly PausedTask[],
  backups: readonly BackupHealth[],
): Finding[] {
  return paused.map(({ service, node, container }): Finding => {
    const finding = { code: 'service-paused', subject: service, cause: `its container on ${node} is paused` } as const;
    if (backups.some((backup) => backup.node === node && backup.isRunning))
      return { ...finding, severity: 'intended', cause: `${finding.cause} for its backup` };
    const fix = commandLine('docker', environment, '--node', node, '--', 'unpause', container);
    return { ...finding, severity: 'problem', services: [service], fix };
  });
}
