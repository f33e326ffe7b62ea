/**
 * Finds the services that swarm may restart during a backup. A backup pauses the containers of a volume, and Docker
 * suspends their health checks, but not those of their clients. For example, shop_db is paused, the health check of
 * shop_web queries it, and swarm replaces shop_web as unhealthy.
 */
import { page } from '../../../core/command-line';
import { dependentsOf, failureInPause } from '../../../core/swarm/data/restore/dependents';
import { mounts } from '../../../core/swarm/data/volumes/local';
import { isAnyJob } from '../../../core/swarm/services/mode';
import type { SwarmSnapshot } from '../../../core/swarm/snapshot';
import type { Investigation } from '../../access/on-node';
import { readRecords } from '../../data/record';
import { containerOf } from '../../services/diagnose';
import { type DeclaredEnvironment } from '../declared';
import { type Finding } from '../findings';

export async function readPauseFindings(
  { stacks, pauses }: Pick<DeclaredEnvironment, 'stacks' | 'pauses'>,
  { services, tasks }: SwarmSnapshot,
  access: Investigation,
): Promise<Finding[]> {
  if (!pauses) return [];
  const { seconds, listed, exempt } = pauses;
  const specs = services.map(({ Spec }) => Spec);
  const records = await readRecords(access.onManager, access.signal);
  // Only volumes with files count, as an empty volume is saved without a pause. A volume on a network share is assumed
  // to have files, as the record doesn't know.
  const withFiles = [...records.values()]
    .flatMap(({ entries }) => entries)
    .filter(({ kind, hadFiles, isRemote }) => kind !== 'unnamed' && (hadFiles ?? isRemote));
  const volumes = [...listed, ...withFiles.map(({ source }) => source)].filter((name) => !exempt.includes(name));
  const risks = [...new Set(volumes)].flatMap((volume) => {
    const paused = specs.filter((spec) => mounts(spec, volume) && !isAnyJob(spec));
    return dependentsOf(paused, specs, stacks).map((spec) => ({ spec, volume }));
  });
  const findings = services.map(async ({ ID, Spec }): Promise<Finding[]> => {
    const risk = risks.find(({ spec }) => spec === Spec);
    const task = tasks.find(({ ServiceID, Status }) => ServiceID === ID && Status.State === 'running');
    if (!risk || !task) return [];
    // The container's health check is preferred to the spec's, as it includes the settings of the image.
    const check =
      (await containerOf(task, access))?.Config?.Healthcheck ?? Spec.TaskTemplate.ContainerSpec?.Healthcheck;
    const failure = failureInPause(check, seconds);
    if (!failure) return [];
    const cause = `a backup may restart it: the service of ${risk.volume} pauses for up to ${seconds} s, and a health check that asks it fails after ${failure.seconds} s`;
    const fix = `set \`retries: ${failure.retries}\` under healthcheck of ${Spec.Name}, or see ${page('backups.md#pauses')}`;
    return [{ severity: 'warning', code: 'backup-warning', subject: Spec.Name, cause, fix }];
  });
  return (await Promise.all(findings)).flat();
}
