/** `state unlock`: removes Pulumi's lock on a state, after the run that had it has died on another computer. */
import { hostname } from 'node:os';
import { commandLine } from '../../../core/command-line';
import { Failure } from '../../../core/errors';
import type { CommandTarget } from '../../target';
import { print } from '../../terminal/print';
import { confirm } from '../../terminal/question';
import { backendOf } from '../pulumi/settings';
import { isPulumiCloud } from './backend-url';
import { describeLock, readLocks, type StateLock } from './lock';
import { requireState } from './presence';
import { clearPendingCreates, requireEnded } from './recover';

/** @throws Error if a running Pulumi of this computer has the lock, or the user doesn't agree */
export async function unlock(target: CommandTarget, { yes }: { yes?: true }): Promise<void> {
  const { project, environment } = target;
  project.fileOf(environment).assertExists();
  requireState(target);
  // `locks` is undefined for Pulumi Cloud, which has no list of locks.
  const locks = isPulumiCloud(backendOf(project.folder)) ? undefined : requireLocks(target);
  if (locks?.length === 0) {
    print(`${environment} is not locked`);
    return;
  }
  requireEnded(environment, locks?.filter((lock) => lock.hostname === hostname()) ?? []);
  if (!yes) {
    const holders = locks?.map((lock) => describeLock(lock)).join(', and of ');
    const consequences =
      holders === undefined
        ? 'This cancels the run that Pulumi Cloud lists as in progress, even if it is still working.'
        : `This removes the lock of ${holders}.\nIf that run is still going on, a second run can damage the state.`;
    await confirm(environment, consequences, 'removing a lock needs your agreement', ['to agree, add --yes']);
    if (locks && JSON.stringify(requireLocks(target)) !== JSON.stringify(locks))
      throw new Failure({
        cause: `the lock of ${environment} has changed meanwhile, so nothing was removed`,
        fix: 'run this again',
      });
  }
  project.pulumi(['cancel', '--yes', '--stack', environment]);
  // The state may lack what the other run has done.
  project.noteUnfinished(environment);
  clearPendingCreates(target);
  print(`${environment} is unlocked. To complete the interrupted run: ${commandLine('up', environment)}`);
}

function requireLocks(target: CommandTarget): StateLock[] {
  const locks = readLocks(target);
  if (locks) return locks;
  throw new Failure({
    cause: `the locks of ${target.environment} can't be read`,
    fix: 'check the connection to the backend of the state',
  });
}
