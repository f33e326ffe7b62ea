/** Passes an application's `backup` on to its stacks, as the owner's backups have their settings from another file. */
import * as pulumi from '@pulumi/pulumi';
import type { StackDeclaration } from '../../components/stacks';
import type { StackModel } from '../../core/compose/model';
import type { Path } from '../../core/compose/yaml/source';
import { declaredMounts } from '../../core/swarm/data/volumes/local';
import { listedVolumes } from '../backup';
import type { ApplicationEntry } from '../schema/application';

/**
 * Returns undefined for a stack without options, and for an environment's own stacks.
 * @param model undefined if the compose file isn't known yet
 */
export function stackBackup(
  stack: string,
  { backup, temporary }: Pick<ApplicationEntry, 'backup' | 'temporary'>,
  model: StackModel | undefined,
  secretPaths: readonly Path[],
): StackDeclaration['backup'] {
  if (temporary) return { excludesAll: true };
  // Only an environment has a repository, and its options are in the settings of the nodes.
  if (!backup || 'repository' in backup) return undefined;
  const own = Object.entries(backup.volumes).filter(([volume]) => mayHaveVolume(stack, model, volume));
  if (own.length === 0) return undefined;
  const options = {
    volumes: listedVolumes({ volumes: Object.fromEntries(own) }),
    excludedVolumes: own.flatMap(([volume, value]) => (value === false ? volume : [])).sort(),
  };
  return secretPaths.some(([key]) => key === 'backup') ? pulumi.secret(options) : options;
}

/** The volume for an image's `VOLUME` is in no compose file, but has the stack's prefix. */
function mayHaveVolume(stack: string, model: StackModel | undefined, name: string): boolean {
  if (!model || name.startsWith(`${stack}_`)) return true;
  const mounts = Object.values(model.services).flatMap((service) => declaredMounts(stack, model, service));
  return mounts.some(({ volume }) => volume === name);
}
