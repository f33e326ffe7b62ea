/**
 * Up to 0.4.0, the proxies passed on X-Forwarded-Port, and compressed event streams and ranges. A new configuration pauses all
 * sites, which an upgrade must not do. So running proxies get these corrections with their next deployment.
 */
import { diffStacks, type StackChange } from '../../core/compose/diff';
import { COMPRESSIBLE } from '../../core/https/caddy';
import { HTTPS_STACK } from '../../core/https/sites';

/** True if two models of a stack differ in nothing but these corrections. */
export function isProxyCorrection(stack: string, before: object, after: object): boolean {
  return stack === HTTPS_STACK && diffStacks(before, after).every(isCorrection);
}

function isCorrection({ old, new: next }: StackChange): boolean {
  if (typeof next !== 'string') return false;
  return (
    old ===
    next
      .replaceAll('"Forwarded","X-Forwarded-Port"', '"Forwarded"')
      .replaceAll(`"match":${JSON.stringify(COMPRESSIBLE)},`, '')
  );
}
