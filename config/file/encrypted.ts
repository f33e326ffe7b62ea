/** Finds the encrypted values of an environment file, and decides which settings may be encrypted. */
import { withFix } from '../../core/errors';
import type { Problem } from '../../core/problem';
import { backup } from '../../core/settings/backup';
import type { Properties } from '../../core/settings/definition';
import { pathsWhere, type Keys } from './edit';
import { isEncrypted } from './environment-file';
import { pathText } from './locations';
import { keysOfSecret, secretSetLine } from './secret-names';

/** Settings of `backup` that may be encrypted, each as a whole or key by key. */
const SECRETS_OF_BACKUPS = Object.keys(backup.inputs).filter((name) => (backup.inputs as Properties)[name]?.secret);

/**
 * Lists the paths of values encrypted by `secret set` or `pulumi config set --secret`. They are read from the file, as
 * Pulumi passes the program one decrypted object without saying which values were encrypted.
 * @param value of `swarm:environment`, as it stands in the file
 */
export function encryptedPaths(value: unknown): Keys[] {
  return pathsWhere(value, isEncrypted);
}

/** Reports encrypted values at keys where they would be stored and shown as plain text. */
export function encryptedProblems(paths: readonly Keys[]): Problem[] {
  return paths
    .filter((path) => !canBeSecret(path))
    .map((path) => ({
      path: pathText(path),
      message:
        'would be shown in plain text; only passwords, private keys, and variables and secrets of stacks, can be encrypted',
    }));
}

export function missingSecret(environment: string, keys: Keys): Problem {
  return { path: pathText(keys), message: withFix('missing', secretSetLine(environment, keys)) };
}

/** If the problem is a missing password or key, returns it with the command that sets it. */
export function asMissingSecret(environment: string, problem: Problem): Problem | undefined {
  const keys = problem.code === 'missing' ? keysOfSecret(problem.path, undefined) : undefined;
  return keys && canBeSecret(keys) ? missingSecret(environment, keys) : undefined;
}

/** Returns true if the value at this path is kept secret everywhere, so that it may be encrypted in the file. */
export function canBeSecret(path: Keys): boolean {
  const [section, name, kind] = path;
  // stacks.shop.variables.NAME, stacks.shop.secrets.NAME
  if (section === 'stacks') return path.length === 4 && (kind === 'variables' || kind === 'secrets');
  // images.web.secrets.ID
  if (section === 'images' && kind === 'secrets') return path.length === 4;
  // https.sites["example.org"].privateKey, https.sites["example.org"].users.alice
  if (section === 'https') return path.length === 4 ? path[3] === 'privateKey' : path[3] === 'users';
  if (section === 'backup') return SECRETS_OF_BACKUPS.includes(String(name));
  // The remaining secrets are the passwords and keys of logins. The section counts too, as a label, a build argument or
  // an option of the daemon may also be called `password`.
  const isLogin = section === 'ssh' || section === 'registries' || (section === 'nodes' && kind !== 'labels');
  // A path of two keys passes in any section, so that a typo such as `shh.password` gets only the schema's error about
  // the unknown key, which is clearer.
  if (!isLogin && path.length > 2) return false;
  return ['password', 'privateKey', 'privateKeyPassword', 'sudoPassword'].includes(String(path.at(-1)));
}
