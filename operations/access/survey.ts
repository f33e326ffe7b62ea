/** Asks managers for their state in the swarm. */
import { messageOf } from '../../core/errors';
import { type ManagerEndpoint } from '../../core/swarm/endpoints';
import { type Candidate } from '../../core/swarm/membership/formation';
import { type StepContext } from '../context';
import { type Access } from './access';

/**
 * Asks all managers at the same time. One that does not answer in time has no `swarm` in the result and causes a
 * warning.
 */
export async function survey(
  access: Access,
  managers: readonly ManagerEndpoint[],
  context: StepContext,
): Promise<Candidate[]> {
  const answers = managers.map(async (manager): Promise<Candidate> => {
    const { name } = manager;
    try {
      const { api } = await access.connect(manager, { ...context, mayBeDown: true });
      return { name, swarm: (await api.info({ signal: context.signal })).Swarm };
    } catch (error) {
      context.signal.throwIfAborted();
      context.warn(`can’t read the swarm state of ${name}: ${messageOf(error)}`);
      return { name };
    }
  });
  return Promise.all(answers);
}

/** Returns true if no manager is in a swarm. All have to confirm it: an unreachable one may still be in it. */
export function allOutside(candidates: readonly Candidate[]): boolean {
  return candidates.every(({ swarm }) => swarm?.LocalNodeState === 'inactive');
}

/** Returns the names of the managers that wait for the unlock key. */
export function lockedAmong(candidates: readonly Candidate[]): string[] {
  return candidates.filter(({ swarm }) => swarm?.LocalNodeState === 'locked').map(({ name }) => name);
}

/**
 * Returns true if no manager needs an unlock key, now or later. One that is unreachable or still starting may need it
 * later, so the result is false then.
 */
export function allUnlocked(candidates: readonly Candidate[]): boolean {
  return candidates.every(({ swarm }) => ['active', 'inactive'].includes(swarm?.LocalNodeState ?? ''));
}

/** Returns true if any of these machines is a manager. */
export function hasManager(candidates: readonly Candidate[], among: readonly ManagerEndpoint[]): boolean {
  return candidates.some(({ name, swarm }) => swarm?.ControlAvailable && among.some((other) => other.name === name));
}
