/** The backups that an environment file declares. */
import type { BackupSettings } from '../components/backups';
import { isDeferred } from '../components/deferred';
import type { VolumeBackup } from '../components/resources';
import { Agreements } from '../core/agreements';
import { checkBackup } from '../core/hosts/backup-rules';
import type { Problem } from '../core/problem';
import { restoreRequest } from '../core/restore-request';
import type { EnvironmentFile } from './schema';
import { type ApplicationEntry } from './schema/application';

/**
 * Checks the section `backup`. A missing section is a problem only in a run that restores backups, unless the user
 * allows empty volumes.
 * @param environment name of the environment
 */
export function backupProblems({ backup, nodes }: EnvironmentFile, environment: string): Problem[] {
  if (!backup) {
    const message =
      'missing, but this run restores backups; add this section with the repository and password of the backups';
    if (!restoreRequest(environment)) return [];
    const allowsEmptyVolumes = new Agreements(environment, process.env).has('SWARM_ALLOW_EMPTY_VOLUMES');
    return allowsEmptyVolumes ? [] : [{ path: 'backup', message }];
  }
  const names = new Set(nodes.map(({ name }) => name));
  const unknownNodes = Object.entries(backup.folders).flatMap(([path, { nodes: wanted = [] }]) => {
    return wanted.filter((name) => !names.has(name)).map((name) => ({ path, name }));
  });
  // Settings that are outputs are left out here. The provider checks them once they are known.
  const knownSettings = Object.fromEntries(
    Object.entries({ ...backup, volumes: listedVolumes(backup) }).filter(([, value]) => !isDeferred(value)),
  );
  return [
    ...checkBackup(knownSettings, 'backup.'),
    ...unknownNodes.map(({ path, name }) => ({
      path: `backup.folders["${path}"].nodes`,
      message: `there is no node ${name}; name one of ${[...names].join(', ')}`,
    })),
  ];
}

/**
 * Returns the settings for the backups of the nodes. A volume with the value `false` moves from `volumes` to
 * `excludedVolumes`.
 * @param environment name of the environment
 */
export function backupSettings({ backup }: EnvironmentFile, environment: string): BackupSettings | undefined {
  if (!backup) return undefined;
  const excludedVolumes = Object.keys(backup.volumes).filter((name) => backup.volumes[name] === false);
  return {
    ...backup,
    environment,
    volumes: listedVolumes(backup),
    ...(excludedVolumes.length > 0 && { excludedVolumes: excludedVolumes.sort() }),
  };
}

/** Returns the options under `backup.volumes`, without the volumes that are left out. */
export function listedVolumes(backup: ApplicationEntry['backup']): Record<string, VolumeBackup> {
  const listed: Record<string, VolumeBackup> = {};
  for (const [name, options] of Object.entries(backup?.volumes ?? {})) if (options !== false) listed[name] = options;
  return listed;
}
