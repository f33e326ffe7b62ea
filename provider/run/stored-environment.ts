/**
 * Finds the resources that an environment had before its component got another name or parent in the program. Their
 * URNs differ from today's, so they are recognised by the SSH addresses of their nodes.
 */
import { withoutConnectionLines } from '../../core/state/connection-encoding';
import { sshAddressOf } from './inputs';
import { type RunParts } from './run';
import { type ExportedResource } from './stored-state';

/** Returns the resources of the stored environments that have a node on one of this run's machines. */
export function onSameMachines(
  { firstContact }: RunParts<'firstContact'>,
  stored: readonly ExportedResource[],
): ExportedResource[] {
  // Each environment has a provider of its own, so a node's provider identifies all resources of its environment.
  const providers = new Set<string | undefined>();
  for (const { type, inputs = {}, provider } of stored) {
    if (type !== 'swarm:index:Node') continue;
    const address = sshAddressOf(withoutConnectionLines(inputs).connection);
    if (address !== undefined && firstContact.sshAddresses.has(address)) providers.add(provider);
  }
  return stored.filter(({ provider }) => providers.has(provider));
}
