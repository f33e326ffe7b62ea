/**
 * Completes the key `volumes`, which says whether a volume pins its service to a node or is disposable. Also warns of
 * mistyped volume names, and of updates in which two tasks write to one volume.
 */
import { dataVolumeKey, normalPath } from '../../core/compose/mounted';
import { writtenOnNode } from '../../core/compose/start-first';
import type { ComposeProblem } from '../../core/compose/yaml/source';
import type { Problem } from '../../core/problem';
import { declaredMounts, DEFAULT_KEY, isFolder, type VolumePolicies } from '../../core/swarm/data/volumes/local';
import { nearest } from '../../core/text/suggest';
import { listedVolumes } from '../backup';
import type { EnvironmentFile } from '../schema';
import { type ApplicationEntry } from '../schema/application';
import type { ParsedStack } from './checks';

export type VolumeSettings = Pick<EnvironmentFile, 'volumes' | 'stacks'> & Pick<ApplicationEntry, 'backup'>;

/**
 * Returns the policies under `volumes`, plus `pinned` for each volume that is listed under `backup.volumes` or that
 * `mounts` marks as `data`. So `default: disposable` doesn't apply to these; only an entry with their name does.
 */
export function volumePolicies({ volumes, backup, stacks }: VolumeSettings): VolumePolicies | undefined {
  const dataVolumes = Object.entries(stacks).flatMap(([stack, { mounts = {} }]) =>
    Object.entries(mounts).flatMap(([path, kind]) => (kind === 'data' ? `${stack}_${dataVolumeKey(path)}` : [])),
  );
  const pinned = [...Object.keys(listedVolumes(backup)), ...dataVolumes].map((name) => [name, 'pinned'] as const);
  const policies = { ...Object.fromEntries(pinned), ...volumes };
  return Object.keys(policies).length > 0 ? policies : undefined;
}

/**
 * Warns of services whose old and new task would write to the same files of a node. The provider refuses that for a
 * database.
 */
export function startFirstWarnings({ name: stack, model, root }: ParsedStack): ComposeProblem[] {
  return Object.entries(model.services).flatMap(([name, service]) => {
    const { deploy } = service;
    const key = (['update_config', 'rollback_config'] as const).find(
      (config) => deploy[config]?.order === 'start-first',
    );
    if (key === undefined || deploy.mode.endsWith('-job')) return [];
    const targets = writtenOnNode(service, model);
    if (targets.length === 0) return [];
    return root.source.problemAt(
      ['services', name, 'deploy', key, 'order'],
      `with start-first, the old and the new task of ${stack}_${name} write to ${targets.join(', ')} at the same time, ` +
        'which fails on the lock of a database, or damages its files; set stop-first, unless the program allows that',
    );
  });
}

/** Warns of names of volumes that no stack has. They are no errors, as a service made by hand may have them. */
export function unknownVolumes({ volumes = {}, backup }: VolumeSettings, stacks: readonly ParsedStack[]): Problem[] {
  const known = stacks.flatMap(({ name, model }) =>
    Object.values(model.services).flatMap((service) =>
      declaredMounts(name, model, service).map(({ volume }) => volume),
    ),
  );
  // The volume for `VOLUME /data` in the image of `shop_cache` is named `shop_folder-cache-data`. Only a deployment
  // reads images, so any name that begins with `shop_folder-cache-` counts as known.
  const prefixes = stacks.flatMap(({ name, model }) =>
    Object.keys(model.services).map((service) => `${name}_${dataVolumeKey(service)}-`),
  );
  const unknownAmong = (names: string[], section: string, consequence: string): Problem[] =>
    names
      .filter((name) => !known.includes(name) && !prefixes.some((prefix) => name.startsWith(prefix)))
      .map((name) => {
        // The usual mistake is to leave out the stack's prefix.
        const meant = known.find((volume) => volume.endsWith(`_${name}`)) ?? nearest(name, known);
        const hint = meant === undefined ? '' : `; the nearest name is ${meant}`;
        return { path: `${section}.${name}`, message: `no stack has this volume, ${consequence}${hint}` };
      });
  const folders = stacks.flatMap(({ model }) =>
    Object.values(model.services).flatMap((service) => service.volumes.map(({ source = '' }) => normalPath(source))),
  );
  // Besides names of volumes, `volumes` may have the key `default`, and mounted folders such as /srv/db.
  const isMountedFolder = (name: string): boolean => isFolder(name) && folders.includes(name);
  const withPolicy = Object.keys(volumes).filter((name) => name !== DEFAULT_KEY && !isMountedFolder(name));
  // A name with the prefix of an unknown stack gets no warning, as the program may declare that stack as a separate
  // `ComposeStack`.
  const isMeantForStacks = (name: string): boolean =>
    !name.includes('_') ||
    stacks.some((stack) => name.startsWith(`${stack.name}_`)) ||
    known.some((volume) => volume.endsWith(`_${name}`));
  const inBackup = Object.keys(backup?.volumes ?? {}).filter(
    (name) => isMeantForStacks(name) && !isMountedFolder(name),
  );
  const listed = inBackup.filter((name) => backup?.volumes[name] !== false);
  const excluded = inBackup.filter((name) => backup?.volumes[name] === false);
  return [
    ...unknownAmong(withPolicy, 'volumes', 'so this has no effect'),
    ...unknownAmong(listed, 'backup.volumes', 'and backups fail unless a node has it'),
    ...unknownAmong(excluded, 'backup.volumes', 'so this leaves nothing out'),
  ];
}
