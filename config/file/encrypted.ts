import { withFix } from '../../core/errors';
import type { Problem } from '../../core/problem';
import { backup } from '../../core/settings/backup';
import type { Properties } from '../../core/settings/definition';
import { placesOf, type Keys } from './edit';
import { isEncrypted } from './environment-file';
import { pathText } from './places';
import { keysOfSecret, secretSetLine } from './secret-names';

/** Settings of `backup` that may be encrypted, each as a whole or in its parts. */
const SECRETS_OF_BACKUPS = Object.keys(backup.inputs).filter((name) => (backup.inputs as Properties)[name]?.secret);

/**
 * Lists the places of values encrypted by `secret set` or `pulumi config set --secret`. They are read from the file because
 * Pulumi passes the program one decrypted object without saying which parts were encrypted.
 * @param value of `swarm:environment`, as it stands in the file
 */
export function encryptedPaths(value: unknown): Keys[] {
  return placesOf(value, isEncrypted);
}

/** Reports encrypted values in places where they would be stored and shown as plain text. */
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
  if (section === 'stacks') return path.length === 4 && (kind === 'variables' || kind === 'secrets');
  if (section === 'images' && kind === 'secrets') return path.length === 4;
  if (section === 'https') return path.length === 4 ? path[3] === 'privateKey' : path[3] === 'users';
  if (section === 'backup') return SECRETS_OF_BACKUPS.includes(String(name));
  // A label, a build argument or an option of the daemon may be called `password`, too.
  const isLogin = section === 'ssh' || section === 'registries' || (section === 'nodes' && kind !== 'labels');
  // Directly below a section, the schema reports a wrong key better: `shh.password`.
  if (!isLogin && path.length > 2) return false;
  return ['password', 'privateKey', 'privateKeyPassword', 'sudoPassword'].includes(String(path.at(-1)));
}
