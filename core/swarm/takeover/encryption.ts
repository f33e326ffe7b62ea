/**
 * Refuses the first run of an environment on an existing swarm (a "takeover") if `cluster.encryptNetworks` would pause
 * running services. Docker can't change a network's encryption, so the network would have to be replaced.
 */
import type { ApiNetwork, ApiService } from '../../docker/types';
import { StepError } from '../../errors';
import { networksToReplace, servicesOn } from '../releases/network-change';

/**
 * @param isEncrypted the value of `encryptNetworks`
 * @param stacks names of the stacks that the environment declares
 * @param subject what the error is about
 * @throws StepError if a service uses a network that the setting would replace
 */
export function assertNoDowntime(
  swarm: { networks: readonly ApiNetwork[]; services: readonly ApiService[] },
  isEncrypted: boolean,
  stacks: readonly string[],
  subject: string,
): void {
  const services = servicesOn(networksToReplace(swarm.networks, isEncrypted, stacks), swarm.services);
  if (services.length === 0) return;
  const names = services.map(({ Spec }) => Spec.Name).sort();
  throw new StepError({
    subject: subject,
    step: 'taking the swarm over',
    outcome: 'nothing in it was changed',
    cause: `\`encryptNetworks: ${isEncrypted}\` replaces networks, which would stop ${names.join(', ')}`,
    fix: 'take the swarm over without that line under `cluster`; then put it back, and the preview shows the pause',
  });
}
