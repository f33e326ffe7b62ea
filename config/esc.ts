/**
 * Finds the secrets that come from Pulumi ESC, its service for shared configuration. Pulumi adds the keys of an ESC
 * environment that the file lacks (pulumi, pkg/workspace/config.go, mergeConfig), and passes the program the result
 * without saying which values are secrets. So these functions compare that result with the file on disk.
 */
import { spawnSync } from 'node:child_process';
import * as pulumi from '@pulumi/pulumi';
import { pathsWhere, valueAt, type Keys } from './file/edit';
import { canBeSecret } from './file/encrypted';
import { CONFIG_KEY } from './file/environment-file';
import { pathText } from './file/locations';

const ANSWER_MS = 120_000;

/**
 * Lists the variables of stacks that Pulumi has added to those of the file. Any of them may be a secret.
 * @param given the value that Pulumi passes
 * @param written the same value as it stands in the file
 */
export function addedVariables(given: unknown, written: unknown): Keys[] {
  const namesAt = (keys: Keys): string[] => Object.keys(valueAt(given, keys) ?? {});
  return namesAt(['stacks'])
    .flatMap((stack) => namesAt(['stacks', stack, 'variables']).map((name) => ['stacks', stack, 'variables', name]))
    .filter((keys) => valueAt(written, keys) === undefined);
}

/**
 * Lists the secrets that Pulumi has added at keys whose values would be stored as plain text, such as a node's label.
 * Only texts are examined, as no other value can be a secret in Pulumi's configuration.
 * @param given the value that Pulumi passes
 * @param written the same value as it stands in the file
 * @param hasSecret asks Pulumi, which is slow. So each answer is cached, and an added section is asked about first: if
 * it has no secret, its keys are skipped
 */
export function misplacedSecrets(given: unknown, written: unknown, hasSecret = hasSecretInPulumi): Keys[] {
  const answers = new Map<string, boolean>();
  const hasSecretCached = (keys: Keys): boolean => {
    const answer = answers.get(configPath(keys)) ?? hasSecret(keys);
    answers.set(configPath(keys), answer);
    return answer;
  };
  const isAdded = (keys: Keys): boolean => valueAt(written, keys) === undefined;
  return pathsWhere(given, (value) => typeof value === 'string')
    .filter((keys) => isAdded(keys) && !canBeSecret(keys))
    .filter((keys) => pathsDownTo(keys).filter(isAdded).every(hasSecretCached));
}

/** Lists the paths from the root down to a key: for `[a, b]`, these are `[]`, `[a]` and `[a, b]`. */
function pathsDownTo(keys: Keys): Keys[] {
  return Array.from({ length: keys.length + 1 }, (_, length) => keys.slice(0, length));
}

/**
 * True if the value at these keys is or contains a secret. If Pulumi can't answer, as with a passphrase that was typed
 * at its prompt, this warns and returns false: plain settings from ESC have to work then, too.
 */
function hasSecretInPulumi(keys: Keys): boolean {
  const stack = `${pulumi.getOrganization()}/${pulumi.getProject()}/${pulumi.getStack()}`;
  const args = ['config', 'get', '--path', configPath(keys), '--json', '--stack', stack, '--non-interactive'];
  const { status, stdout, stderr, error } = spawnSync('pulumi', args, { encoding: 'utf8', timeout: ANSWER_MS });
  // Not parsed, as diagnostics may follow the JSON.
  if (status === 0) return !/^ {2}"secret": false/m.test(stdout);
  void pulumi.log.warn(
    `${pathText([CONFIG_KEY, ...keys])}: a secret from Pulumi ESC may be stored as plain text here, because ` +
      `\`pulumi config get\` failed: ${error?.message ?? stderr.trim()}`,
  );
  return false;
}

/** Formats the keys for `pulumi config --path`. */
function configPath(keys: Keys): string {
  return CONFIG_KEY + keys.map((key) => `[${JSON.stringify(key)}]`).join('');
}
