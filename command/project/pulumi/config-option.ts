/** Guards the environment file against Pulumi's option `--config`, which replaces a whole top-level key in it. */
import { CONFIG_KEY } from '../../../config/file/environment-file';
import { usageError } from '../../../core/errors';
import { readProjectFile } from './settings';

/**
 * @param folder of the project
 * @throws Failure (`usage`) if an option for Pulumi sets `swarm:environment` or a part of it. Quotes no value.
 */
export function refuseConfigOption(folder: string, options: readonly string[]): void {
  // Pulumi takes the project's name for a missing namespace.
  const withNamespace = (key: string): string => (key.includes(':') ? key : `${readProjectFile(folder).name}:${key}`);
  if (!configKeysIn(options).map(withNamespace).includes(CONFIG_KEY)) return;
  throw usageError(
    `Pulumi’s --config would replace all of ${CONFIG_KEY} in the environment file, with its nodes and secrets`,
    'edit the file; for a value that differs from run to run, write { fromEnvironment: NAME } there, and set NAME',
  );
}

/**
 * Lists the top-level keys that the options set. With `--config-path`, a key may be followed by a path, or be in
 * brackets: both `-c swarm:environment.nodes[0].name=a` and `-c '["swarm:environment"].x=1'` give `swarm:environment`.
 */
function configKeysIn(options: readonly string[]): string[] {
  const settings = options.flatMap((option, index) => {
    if (option === '--config' || option === '-c') return options[index + 1] ?? [];
    return /^(?:--config=|-c=?)(.+)/s.exec(option)?.[1] ?? [];
  });
  return settings.map((setting) => setting.replaceAll(/(?<=^|:)\["|"\]/g, '').replace(/[.[=].*/s, ''));
}
