import { isRecord } from '../../core/records';

/**
 * Returns true if commands ask before they remove or stop something. `down` and `off` don't validate the file, so a
 * mistyped value counts as true.
 * @param environment the value of `swarm:environment`
 */
export function wantsConfirmation(environment: unknown): boolean {
  return isRecord(environment) && environment.confirm !== undefined && environment.confirm !== false;
}
