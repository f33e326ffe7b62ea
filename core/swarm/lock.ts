/**
 * The format of the lock that lets one run at a time change a swarm. It is a config: the managers refuse a second
 * config of the same name, and keep it through restarts.
 */
import type { ApiSwarmFile } from '../docker/types';
import { Failure } from '../errors';
import { printable } from '../text/printable';

/** Name of the config, and of its label. A renewal changes the label's value, as a config's content can't change. */
export const LOCK_NAME = 'pulumi-swarm.lock';

export const RENEWAL_SECONDS = 10;

/**
 * A lock is free after this time without a renewal. An election of a leader, which delays renewals, takes up to 20 s.
 */
export const LEASE_SECONDS = 60;

/**
 * A run waits this long for the runs of other environments. A build of a large image on a small node takes ten minutes.
 */
export const MAX_WAIT_SECONDS = 900;

/** The process that has the lock, and whose end frees it: a `pulumi-swarm` command, or Pulumi. */
export interface Holder {
  /** Id of the run. It is the same in all processes that share the lock. */
  run: string;
  user: string;
  host: string;
  pid: number;
  /** Id of the computer, as host names aren't unique. Equal for two processes only if they see the same `pid`s. */
  computer: string;
  /** When the process has started, which tells it from a later process with the same `pid`. Only on Linux. */
  start?: string;
}

/** The content of the config. */
export interface LockContent {
  holder: Holder;
  /** The work, such as `a rollback of shop`. */
  what: string;
  /** The owner or guest whose run it is, as `project/environment`. Absent up to 0.5.0. */
  environment?: string;
  /** Random. By this, a process recognises the lock that it has created, even if the manager's answer was lost. */
  token: string;
}

export interface Lock extends LockContent {
  config: ApiSwarmFile;
}

export const DEPLOYMENT_WORK = 'a deployment';

export const REMOVAL_WORK = 'a removal';

export function rollbackWork(stack: string): string {
  return `a rollback of ${stack}`;
}

/**
 * True if the work under this lock may remove services of the stack. Pulumi's state lists such services until the work
 * has ended, so a health check must not report them as missing.
 */
export function mayRemoveServices({ what }: LockContent, stack: string): boolean {
  return [DEPLOYMENT_WORK, REMOVAL_WORK, rollbackWork(stack)].includes(what);
}

export function isLockConfig({ Spec }: Pick<ApiSwarmFile, 'Spec'>): boolean {
  return Spec.Name === LOCK_NAME;
}

const UNREADABLE: LockContent = {
  holder: { run: '', user: 'somebody', host: 'another computer', pid: 0, computer: '' },
  what: 'unknown work',
  token: '',
};

/** Returns the swarm's lock, if it has one. A lock in an unknown format counts too, and expires like any other. */
export function lockAmong(configs: readonly ApiSwarmFile[]): Lock | undefined {
  const config = configs.find(isLockConfig);
  if (!config) return undefined;
  try {
    const content = JSON.parse(Buffer.from(config.Spec.Data ?? '', 'base64').toString()) as Partial<LockContent>;
    const { what, environment, token, holder } = { ...UNREADABLE, ...content };
    return {
      what: printable(what),
      ...(environment !== undefined && { environment: printable(environment) }),
      token,
      holder: { ...UNREADABLE.holder, ...holder },
      config,
    };
  } catch {
    return { ...UNREADABLE, config };
  }
}

/** Returns `ann on laptop (process 17781)`. */
export function describeHolder({ user, host, pid }: Holder): string {
  return printable(`${user} on ${host} (process ${pid})`);
}

/** Returns `2026-12-30 13:21 UTC`. @param time in the format of RFC 3339 */
export function describeTime(time: string): string {
  return `${new Date(time).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}

/** Returns `a rollback of shop, by ann on laptop (process 17781) since 2026-12-30 13:21 UTC`. */
export function describeWork({ what, holder, config }: Lock): string {
  return `${what}, by ${describeHolder(holder)} since ${describeTime(config.CreatedAt)}`;
}

/**
 * True if a run may wait for this lock, which it may only if the lock is known to be another environment's. A second
 * run of the same environment fails instead: it was planned against a state that the first run is changing.
 */
export function mayWaitFor({ environment }: Lock, waiting: LockContent): boolean {
  return environment !== undefined && environment !== waiting.environment;
}

export function lockTaken(lock: Lock): Failure {
  const cause = `the swarm is being changed by another run: ${describeWork(lock)}`;
  return new Failure({ code: 'lock-taken', cause, fix: 'wait until that run has ended, then run this again' });
}

/** @param successor the lock that the swarm has now */
export function lockLost(successor: Lock | undefined): Failure {
  return new Failure({
    code: 'lock-lost',
    cause: `this run has stopped, as it has lost the swarm’s lock: the lock was removed, or not renewed for ${LEASE_SECONDS} s`,
    details: successor && [`running now: ${describeWork(successor)}`],
    fix: 'when no other run changes the swarm, run this again',
  });
}
