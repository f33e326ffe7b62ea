/** Finds the services that swarm may restart during a backup. Docker suspends only the health check of a paused container. */
import { page } from '../../../core/command-line';
import { dependentsOf, failureInPause } from '../../../core/swarm/data/restore/dependents';
import { mounts } from '../../../core/swarm/data/volumes/local';
import { isAnyJob } from '../../../core/swarm/services/mode';
import type { SwarmSnapshot } from '../../../core/swarm/snapshot';
import type { Investigation } from '../../access/on-node';
import { containerOf } from '../../services/diagnose';
import { type DeclaredEnvironment } from '../declared';
import { type Finding } from '../findings';

export async function readPauseFindings(
  { stacks, pauses }: Pick<DeclaredEnvironment, 'stacks' | 'pauses'>,
  { services, tasks }: SwarmSnapshot,
  access: Investigation,
): Promise<Finding[]> {
  const specs = services.map(({ Spec }) => Spec);
  const risks = Object.entries(pauses ?? {}).flatMap(([volume, seconds]) => {
    const paused = specs.filter((spec) => mounts(spec, volume) && !isAnyJob(spec));
    return dependentsOf(paused, specs, stacks).map((spec) => ({ spec, volume, seconds }));
  });
  const findings = services.map(async ({ ID, Spec }): Promise<Finding[]> => {
    const risk = risks.find(({ spec }) => spec === Spec);
    const task = tasks.find(({ ServiceID, Status }) => ServiceID === ID && Status.State === 'running');
    if (!risk || !task) return [];
    // The container also has the settings of its image.
    const check =
      (await containerOf(task, access))?.Config?.Healthcheck ?? Spec.TaskTemplate.ContainerSpec?.Healthcheck;
    const failure = failureInPause(check, risk.seconds);
    if (!failure) return [];
    const message = `${Spec.Name}: a backup may restart it: the service of ${risk.volume} pauses for up to ${risk.seconds} s, and a health check that asks it fails after ${failure.seconds} s`;
    const fix = `set \`retries: ${failure.retries}\` under healthcheck of ${Spec.Name}, or see ${page('backups.md#pauses')}`;
    return [{ severity: 'warning', kind: 'backup', message, fix }];
  });
  return (await Promise.all(findings)).flat();
}
