/** Compares two revisions of an environment file. Some settings change no resource, but what later commands do. */
import { valueAt } from '../../config/file/edit';
import { encryptedPaths } from '../../config/file/encrypted';
import { EnvironmentFileError, environmentIn, parseEnvironmentFile } from '../../config/file/environment-file';
import { pathText } from '../../config/problems';
import { diffTrees } from '../../core/compose/diff';
import { isRecord } from '../../core/records';

/** Lists the places of settings that are added, changed or removed, without their values. Nodes go by their names. */
export function changedSettings(before: string, after: string): string[] {
  const changes = diffTrees(settingsIn(before), settingsIn(after), () => true);
  return changes.map(({ keys }) => pathText(keys).replace(/\.secure$/, ''));
}

/** Lists places whose encrypted value is new or has changed. */
export function changedSecrets(before: string, after: string): string[] {
  const old = secretsIn(settingsIn(before));
  return [...secretsIn(settingsIn(after))]
    .filter(([place, encrypted]) => old.get(place) !== encrypted)
    .map(([place]) => place);
}

function secretsIn(settings: object): Map<string, string> {
  return new Map(
    encryptedPaths(settings).map((keys) => [pathText(keys), String(valueAt(settings, [...keys, 'secure']))]),
  );
}

/** An invalid file has no settings; its preview reports it. */
function settingsIn(text: string): object {
  try {
    const settings = environmentIn(parseEnvironmentFile(text));
    if (!isRecord(settings)) return {};
    const nodes = Array.isArray(settings.nodes) ? settings.nodes.filter(isRecord) : [];
    return { ...settings, nodes: Object.fromEntries(nodes.map((node) => [String(node.name), node])) };
  } catch (error) {
    if (error instanceof EnvironmentFileError) return {};
    throw error;
  }
}
