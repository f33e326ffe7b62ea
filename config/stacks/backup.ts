/**
 * Attaches the options under an application's `backup` to its stacks. The backups are made by the environment that owns
 * the swarm, whose own settings don't have these options.
 */
import * as pulumi from '@pulumi/pulumi';
import type { StackDeclaration } from '../../components/stacks';
import type { StackModel } from '../../core/compose/model';
import { normalPath } from '../../core/compose/mounted';
import type { Path } from '../../core/compose/yaml/source';
import { declaredMounts, isFolder } from '../../core/swarm/data/volumes/local';
import { listedVolumes } from '../backup';
import type { ApplicationEntry } from '../schema/application';

/**
 * Returns the options for the volumes of one stack; a temporary guest excludes all its volumes. Undefined for a stack
 * without options, and for an environment's own stacks.
 * @param model undefined if the compose file isn't known yet
 * @param secretPaths paths of the secret settings. If one is under `backup`, the whole result is secret
 */
export function stackBackup(
  stack: string,
  { backup, temporary }: Pick<ApplicationEntry, 'backup' | 'temporary'>,
  model: StackModel | undefined,
  secretPaths: readonly Path[],
): StackDeclaration['backup'] {
  if (temporary) return { excludesAll: true };
  // A `backup` with a repository is an environment's, whose options go to the nodes and not to the stacks.
  if (!backup || 'repository' in backup) return undefined;
  const stackVolumes = Object.entries(backup.volumes).filter(([volume]) => mayHaveVolume(stack, model, volume));
  if (stackVolumes.length === 0) return undefined;
  const options = {
    volumes: listedVolumes({ volumes: Object.fromEntries(stackVolumes) }),
    excludedVolumes: stackVolumes
      .filter(([, value]) => value === false)
      .map(([volume]) => volume)
      .sort(),
  };
  return secretPaths.some(([key]) => key === 'backup') ? pulumi.secret(options) : options;
}

/**
 * True if the stack mounts the volume or folder, or may do so. Any name with the stack's prefix counts, as the volume for an
 * image's `VOLUME` is in no compose file.
 */
function mayHaveVolume(stack: string, model: StackModel | undefined, name: string): boolean {
  if (!model || name.startsWith(`${stack}_`)) return true;
  const services = Object.values(model.services);
  if (isFolder(name))
    return services.some(({ volumes }) => volumes.some(({ source = '' }) => normalPath(source) === name));
  return services.flatMap((service) => declaredMounts(stack, model, service)).some(({ volume }) => volume === name);
}
