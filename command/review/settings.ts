/**
 * Compares two revisions of an environment file, for `review`. A preview alone would miss the settings that change no
 * resource, and only affect later commands.
 */
import { valueAt } from '../../config/file/edit';
import { encryptedPaths } from '../../config/file/encrypted';
import { environmentIn, parseEnvironmentFile } from '../../config/file/environment-file';
import { pathText } from '../../config/file/locations';
import { type Reference, unsetReferences } from '../../config/file/references';
import { filesIn, MergedSettings, type ReadFile } from '../../config/file/shared';
import { diffTrees } from '../../core/compose/diff';
import { hasCode } from '../../core/errors';
import { isRecord } from '../../core/records';

/** Lists the paths of the settings that are added, changed or removed, such as `backup.repository`. */
export function changedSettings(before: object, after: object): string[] {
  const changes = diffTrees(before, after, () => true);
  return changes.map(({ keys }) => pathText(keys).replace(/\.secure$/, ''));
}

/** Lists the settings that refer to an environment variable (`fromEnvironment`) that isn't set in this process. */
export function unsetIn(folder: string, environment: string): Reference[] {
  return unsetReferences(settingsOf(environment, filesIn(folder)), process.env);
}

/** Lists the paths of the settings whose encrypted value is new or has changed. */
export function changedSecrets(before: object, after: object): string[] {
  const old = secretsIn(before);
  return [...secretsIn(after)].filter(([path, encrypted]) => old.get(path) !== encrypted).map(([path]) => path);
}

function secretsIn(settings: object): Map<string, string> {
  return new Map(
    encryptedPaths(settings).map((keys) => [pathText(keys), String(valueAt(settings, [...keys, 'secure']))]),
  );
}

/**
 * Returns the settings of an environment at one revision, with those of its shared files. An invalid file has no
 * settings; its preview reports it.
 */
export function settingsOf(environment: string, read: ReadFile): object {
  const file = `Pulumi.${environment}.yaml`;
  const own = read(file);
  if ('failure' in own) return {};
  try {
    const settings = new MergedSettings(file, environmentIn(parseEnvironmentFile(own.text)), read).value;
    if (!isRecord(settings)) return {};
    // Nodes are compared by their names.
    const nodes = Array.isArray(settings.nodes) ? settings.nodes.filter(isRecord) : [];
    return { ...settings, nodes: Object.fromEntries(nodes.map((node) => [String(node.name), node])) };
  } catch (error) {
    if (hasCode(error, 'environment-file', 'shared-file')) return {};
    throw error;
  }
}
