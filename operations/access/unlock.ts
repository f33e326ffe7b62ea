/**
 * Unlocks managers. With Docker's autolock, a restarted manager needs the unlock key before it takes part in the swarm
 * again. An unlock can leave Docker broken in ways that only its restart fixes, so this file checks the result too.
 */
import { ApiError } from '../../core/docker/engine-api';
import { hasCode, messageOf, StepError, withFix } from '../../core/errors';
import { type StepContext } from '../context';
import { type Access, type LiveManager, type ConnectedMachine, type SwarmTarget } from './access';
import { applyDaemonFile } from './daemon';
import { withDefaultLimits } from './limits';
import { allUnlocked, lockedAmong, survey } from './survey';
import { waitUntil, type Observation } from './wait';

type Context = Pick<StepContext, 'signal' | 'status'>;

/**
 * Seconds for one unlock call: it only returns once the manager is ready, which takes a quorum. Its state is checked
 * between calls.
 */
const CALL_SECONDS = 20;

/** How long to wait for an unlocked manager to join the ingress network. On busy test machines, it took up to 5 s. */
const JOIN_MS = 20_000;

/** On busy lab machines with one core, 8 of 37 unlocks left the manager without networks, once three in a row. */
const MAX_RESTARTS = 5;

/** Returns the key that unlocks managers (secret); undefined without autolock. */
export async function readUnlockKey(
  { api, swarm }: Pick<LiveManager, 'api' | 'swarm'>,
  { signal }: Context,
): Promise<string | undefined> {
  return swarm.Spec.EncryptionConfig?.AutoLockManagers === true ? api.swarmUnlockKey({ signal }) : undefined;
}

/**
 * Unlocks a manager if it is locked, and waits until it is in the swarm again. Does nothing for a machine outside of
 * any swarm. Restarts Docker if the unlock leaves it in a state that it doesn't recover from.
 * @throws StepError if the key is wrong or after a timeout: the manager needs a majority of the managers to return
 */
export async function unlockIfLocked(
  machine: ConnectedMachine,
  key: string,
  limitSeconds: number,
  context: StepContext,
): Promise<void> {
  for (let restarts = 0; ; restarts += 1) {
    const wasLocked = await unlockAndWait(machine, key, limitSeconds, context);
    const fault = wasLocked ? await faultAfterUnlock(machine, limitSeconds, context) : undefined;
    if (fault === undefined) return;
    const problem = `${machine.name}: unlocked, but ${fault}`;
    if (restarts === MAX_RESTARTS) {
      context.warn(withFix(problem, 'see `journalctl -u docker` there; restart Docker, then run this again'));
      return;
    }
    context.warn(`${problem}: restarting Docker`);
    await applyDaemonFile(machine.ssh, 'restart', undefined, limitSeconds, context);
  }
}

/** @returns false if the machine wasn't locked */
async function unlockAndWait(
  machine: ConnectedMachine,
  key: string,
  limitSeconds: number,
  context: StepContext,
): Promise<boolean> {
  let wasLocked = false;
  const wait = {
    machine: machine.name,
    step: 'the unlocked manager to be in the swarm again',
    limitSeconds,
    fix: 'start the managers that are down: a majority of them is needed; see also `journalctl -u docker` on this manager',
  };
  return waitUntil(wait, context, async (): Promise<Observation<boolean>> => {
    const { Swarm: swarm } = await machine.api.info({ signal: context.signal });
    if (swarm.LocalNodeState === 'locked') {
      if (!wasLocked) await restartIfSelfLocked(machine, limitSeconds, context);
      wasLocked = true;
      await unlock(machine, key, context);
      return { pending: 'unlocked, not ready yet' };
    }
    if (swarm.LocalNodeState === 'pending') return { pending: 'connecting to the other managers' };
    return { done: wasLocked };
  });
}

/**
 * Restarts Docker on a locked node that still has overlay networks. Such a node has locked itself while Docker ran (see
 * roles.ts). Without the restart, it would be Ready after the unlock, but the other nodes would no longer reach its
 * tasks (seen with Docker 26.1).
 */
async function restartIfSelfLocked(
  { name, api, ssh }: ConnectedMachine,
  limitSeconds: number,
  context: StepContext,
): Promise<void> {
  const networks = await api.networks({}, { signal: context.signal });
  if (!networks.some(({ Driver }) => Driver === 'overlay')) return;
  context.warn(`${name} has locked itself: restarting Docker and its tasks before the unlock`);
  await applyDaemonFile(ssh, 'restart', undefined, limitSeconds, context);
}

/** Returns why an unlocked manager needs a restart of Docker, if it does. */
async function faultAfterUnlock(
  machine: ConnectedMachine,
  limitSeconds: number,
  context: Context,
): Promise<string | undefined> {
  const { Swarm: swarm } = await machine.api.info({ signal: context.signal });
  // A new manager asks one of the others to let it in, picked at random. After an unlock, Docker tries only once.
  if (swarm.Error.includes("can't initialize raft node")) return 'it couldn’t join the other managers';
  return (await lacksNetworks(machine, limitSeconds, context)) ? 'without overlay networks' : undefined;
}

/**
 * True if an unlocked manager hasn't joined the ingress network within JOIN_MS.
 *
 * An unlock tells Docker's networking that the node leaves the swarm, and then that it joins. If the first is handled
 * last, the node is Ready, but has no overlay network until Docker restarts (moby 26.1: `UnlockSwarm` in
 * daemon/cluster, `agentClose` in libnetwork). The ingress network shows that, as every node takes part in it.
 */
function lacksNetworks({ name, api }: ConnectedMachine, limitSeconds: number, context: Context): Promise<boolean> {
  const { signal } = context;
  const fix = 'check Docker’s log on the machine: journalctl -u docker --no-pager -n 50';
  const wait = { machine: name, step: 'the unlocked manager to join the overlay networks', limitSeconds, fix };
  let lacksSince: number | undefined;
  return waitUntil(wait, context, async (): Promise<Observation<boolean>> => {
    try {
      const ingress = (await api.networks({}, { signal })).find(({ Ingress }) => Ingress);
      if (!ingress || (await api.network(ingress.Id, { signal })).Peers?.length) return { done: false };
    } catch (error) {
      // Quorum is lost for a moment if another manager has to restart.
      signal.throwIfAborted();
      lacksSince = undefined;
      return { pending: messageOf(error) };
    }
    lacksSince ??= Date.now();
    return Date.now() - lacksSince < JOIN_MS ? { pending: 'not in the ingress network yet' } : { done: true };
  });
}

/**
 * Unlocks all locked managers of a swarm at the same time, as they may only have quorum together. If the other managers
 * have quorum, a manager that can't be unlocked only causes a warning.
 * @param earlierKeys old keys: a manager that was down during a key change still needs the old one
 * @returns true if all managers were unlocked before, so that the old keys are no longer needed. A manager that was
 * unlocked with an old key switches to the new one only after it has caught up with the others.
 * @throws StepError if the swarm has no quorum without the managers that are still locked
 */
export async function unlockManagers(
  access: Access,
  swarm: SwarmTarget,
  earlierKeys: readonly string[],
  context: StepContext,
): Promise<boolean> {
  const candidates = await survey(access, swarm.managers, context);
  const locked = lockedAmong(candidates);
  if (locked.length === 0) return allUnlocked(candidates);
  context.status(`unlocking ${locked.join(', ')}`);
  const current = await currentKey(access, swarm, context);
  const keys = [...new Set([...(current === undefined ? [] : [current]), ...earlierKeys])];
  const failures = keys.length === 0 ? [unknownKey(locked)] : await unlockAll(access, swarm, locked, keys, context);
  context.signal.throwIfAborted();
  if (failures.length === 0) {
    context.info(`unlocked ${locked.join(', ')}`);
    return false;
  }
  await access.liveManager(swarm, context).catch(() => {
    throw failures[0];
  });
  for (const failure of failures) context.warn(`the swarm continues without this manager: ${messageOf(failure)}`);
  return false;
}

/** @returns the errors of the managers that are still locked */
async function unlockAll(
  access: Access,
  { managers, limits }: SwarmTarget,
  locked: readonly string[],
  keys: string[],
  context: StepContext,
): Promise<unknown[]> {
  const { readySeconds } = withDefaultLimits(limits);
  const endpoints = managers.filter(({ name }) => locked.includes(name));
  const outcomes = await Promise.allSettled(
    endpoints.map(async (manager) =>
      unlockWithAny(await access.connect(manager, context), keys, readySeconds, context),
    ),
  );
  return outcomes.flatMap((outcome): unknown[] => (outcome.status === 'rejected' ? [outcome.reason] : []));
}

async function unlockWithAny(
  machine: ConnectedMachine,
  keys: string[],
  limitSeconds: number,
  context: StepContext,
): Promise<void> {
  const [key = '', ...otherKeys] = keys;
  try {
    await unlockIfLocked(machine, key, limitSeconds, context);
  } catch (error) {
    if (!hasCode(error, 'wrong-unlock-key') || otherKeys.length === 0) throw error;
    await unlockWithAny(machine, otherKeys, limitSeconds, context);
  }
}

/** Returns the unlock key from a manager that is not locked, if there is one. */
async function currentKey(access: Access, swarm: SwarmTarget, context: Context): Promise<string | undefined> {
  const live = await access.liveManager(swarm, context).catch(() => undefined);
  return live && readUnlockKey(live, context);
}

async function unlock({ name, api }: ConnectedMachine, key: string, { signal }: Context): Promise<void> {
  try {
    await api.swarmUnlock(key, { signal, timeoutSeconds: CALL_SECONDS });
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof ApiError && error.parts.cause.includes('invalid key')) throw wrongKey(name);
    // After a timeout or another error of the engine, the caller checks the manager's state, and tries again.
    const mayRetry = error instanceof StepError && (error.code === 'time-limit' || error instanceof ApiError);
    if (!mayRetry) throw error;
  }
}

function wrongKey(machine: string): StepError {
  const cause = 'the unlock key in the state is wrong for this manager';
  return new StepError({
    code: 'wrong-unlock-key',
    subject: machine,
    step: 'unlocking the swarm',
    cause,
    fix: unlockByHand(machine),
  });
}

function unknownKey(locked: string[]): StepError {
  const machine = locked.join(', ');
  const cause = 'the swarm is locked, and the state contains no unlock key';
  return new StepError({ subject: machine, step: 'unlocking the swarm', cause, fix: unlockByHand(machine) });
}

function unlockByHand(machine: string): string {
  return `run \`docker swarm unlock\` on ${machine} with your copy of the key, then run this again`;
}
