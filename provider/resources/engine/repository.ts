/** Sets up the repository of Docker's packages after verifying its key. */
import { type PackageManager } from '../../../core/engine/distributions';
import { REPOSITORY_PATHS, type Repository } from '../../../core/engine/repository';
import { type Step, StepError } from '../../../core/errors';
import { packageManagerScript, reportWaiting } from '../../../core/hosts/package-manager';
import { binaryKey, keyRefusal } from '../../../core/openpgp';
import { scriptCall } from '../../../core/ssh/script';
import { type SshConnection } from '../../../core/ssh/session';
import { type OperationContext } from '../../protocol/resource';
import { installFailure } from './install-output';
import script from './repository.sh';

/** The script that fetches a key, or writes or removes a repository. It expects the variables that `run` sets. */
export const REPOSITORY_SCRIPT: string = packageManagerScript + script;

/** A machine on which a repository is set up. */
export interface RepositoryTarget {
  ssh: SshConnection;
  manager: PackageManager;
  /** Timeout in seconds for downloading a key or reading a repository. */
  limitSeconds: number;
}

/**
 * Writes the files of a repository and reads its package list. If anything fails, the machine stays as it was.
 * @throws StepError if the key can't be downloaded or has the wrong fingerprint, or if the repository can't be read
 * with it
 */
export async function writeRepository(
  target: RepositoryTarget,
  { path, text, key }: Repository,
  context: OperationContext,
): Promise<void> {
  const step = { step: 'adding the repository of Docker', outcome: 'nothing was changed' };
  const file = key.text === undefined ? await fetchKey(target, key.url ?? '', context) : Buffer.from(key.text);
  const refusal = keyRefusal(file, key.fingerprint);
  if (refusal !== undefined) {
    throw new StepError({
      subject: target.ssh.machine,
      ...step,
      cause: `the key ${key.url === undefined ? 'of engine.source' : `at ${key.url}`} ${refusal}`,
      fix: 'ask the operator of the repository for the correct key; do not trust this one until then',
    });
  }
  context.status('reading the repository of Docker');
  // rpm only accepts armored keys, apt accepts both formats.
  const keyToInstall = target.manager === 'apt' ? binaryKey(file) : file;
  await run(target, step, { ACTION: 'write', TEXT: text, KEY: keyToInstall.toString('base64'), FILE: path }, context);
}

/** Removes the files of {@link writeRepository}. */
export async function removeRepository(target: RepositoryTarget, context: OperationContext): Promise<void> {
  const { path } = REPOSITORY_PATHS[target.manager];
  await run(target, { step: 'removing the repository of Docker' }, { ACTION: 'remove', FILE: path }, context);
}

async function fetchKey(target: RepositoryTarget, url: string, context: OperationContext): Promise<Buffer> {
  context.status(`downloading the key ${url}`);
  const step = { step: `downloading the key ${url}`, outcome: 'nothing was changed' };
  return Buffer.from(await run(target, step, { ACTION: 'fetch', KEY_URL: url }, context), 'base64');
}

async function run(
  { ssh, manager, limitSeconds }: RepositoryTarget,
  step: Omit<Step, 'subject'>,
  variables: Record<string, string>,
  context: OperationContext,
): Promise<string> {
  const all = { MANAGER: manager, KEY_FILE: REPOSITORY_PATHS[manager].keyPath, ...variables };
  const { command, stdin } = scriptCall({ shell: 'sh', text: REPOSITORY_SCRIPT, variables: all });
  const options = { stdin, timeoutSeconds: limitSeconds, signal: context.signal, onStderr: reportWaiting(context) };
  const { code, stdout, stderr } = await ssh.exec(command, options);
  if (code === 0) return stdout;
  throw new StepError({ subject: ssh.machine, ...step, ...installFailure(manager, stderr) });
}
