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

/** Returns the limits with defaults for those that are not set. */
export function withDefaultLimits(limits: Partial<Limits> = {}): Limits {
  return { ...DEFAULT_LIMITS, ...limits };
}

/** SSH timeouts for a machine that may no longer exist, so that it does not block a refresh or a removal for long. */
export const SHORT_TIMEOUTS = { dialErrorLimit: 2, perDialTimeout: 10 };
