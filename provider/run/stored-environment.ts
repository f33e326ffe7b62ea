/** Finds the resources that an environment had before it got another name or parent. */
import { withoutConnectionLines } from '../../core/state/connection-encoding';
import { sshAddressOf } from './inputs';
import { type RunParts } from './run';
import { type ExportedResource } from './stored-state';

/** Returns the resources of the stored environments that have a node on one of this run's machines. */
export function onSameMachines(
  { firstContact }: RunParts<'firstContact'>,
  stored: readonly ExportedResource[],
): ExportedResource[] {
  // Each environment has a provider of its own.
  const providers = new Set<string | undefined>();
  for (const { type, inputs = {}, provider } of stored) {
    if (type !== 'swarm:index:Node') continue;
    const address = sshAddressOf(withoutConnectionLines(inputs).connection);
    if (address !== undefined && firstContact.sshAddresses.has(address)) providers.add(provider);
  }
  return stored.filter(({ provider }) => providers.has(provider));
}
