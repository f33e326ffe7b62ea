/** How long the provider waits for things on machines and in the swarm. */
import { defaultsOf } from '../../core/settings/definition';
import { limitsType } from '../../core/settings/limits';
import { stack } from '../../core/settings/stack';
import { type Limits as GivenLimits } from '../../core/settings/values';

/** How long to wait, in seconds, with every default filled in. */
export type Limits = Required<GivenLimits>;

export const DEFAULT_LIMITS: Limits = defaultsOf(limitsType);

/** Seconds to wait for the services of a stack to converge, or to be removed, if the stack does not set them. */
export const DEFAULT_CONVERGE_SECONDS = stack.inputs.convergeTimeoutSeconds.default;

/** Time for a server to work once its task runs, if the stack sets none. */
export const DEFAULT_ANSWER_SECONDS = 120;

export type StackLimits = Partial<Record<`${'start' | 'answer' | 'converge'}TimeoutSeconds`, number>>;

/** Returns how long a deployment waits for a further task to become ready. */
export function startSecondsOf(limits: StackLimits = {}, fallback = DEFAULT_CONVERGE_SECONDS): number {
  return limits.startTimeoutSeconds ?? limits.convergeTimeoutSeconds ?? fallback;
}

/** Returns how long a running task has to answer on its ports and sites. */
export function answerSecondsOf(limits: StackLimits = {}, fallback = DEFAULT_ANSWER_SECONDS): number {
  return limits.answerTimeoutSeconds ?? limits.convergeTimeoutSeconds ?? fallback;
}

/** Returns only the time limits of a stack's settings. */
export function limitsOf(settings: StackLimits): StackLimits {
  const { startTimeoutSeconds, answerTimeoutSeconds, convergeTimeoutSeconds } = settings;
  return { startTimeoutSeconds, answerTimeoutSeconds, convergeTimeoutSeconds };
}

/** Returns the limits with defaults for those that are not set. */
export function withDefaultLimits(limits: Partial<Limits> = {}): Limits {
  return { ...DEFAULT_LIMITS, ...limits };
}

/** SSH timeouts for a machine that may no longer exist, so that it does not block a refresh or a removal for long. */
export const SHORT_TIMEOUTS = { dialErrorLimit: 2, perDialTimeout: 10 };
