/**
 * Two edits of an environment would do harm before any resource could refuse them: a new node that takes the HTTPS
 * proxy away from the node in DNS, and the removal of the shared files on AWS. So before any machine changes, the
 * program has a function of the provider compare these settings with the state.
 */
import * as pulumi from '@pulumi/pulumi';
import type { ParsedEnvironment } from '../config';
import { CHECK_EDIT, type Edit, type EditVerdict } from '../core/state/edit';

/**
 * Skips the call if neither edit is possible, as in most environments. That saves the provider a reading of the state.
 * @returns an empty list for the `dependsOn` of machines and Preflight, which resolves unless the provider refuses
 */
export async function checkEdit(
  { nodes, https }: ParsedEnvironment,
  component: pulumi.Resource,
  provider: pulumi.ProviderResource,
): Promise<pulumi.Resource[]> {
  const machine = nodes[0]?.machine;
  const network = machine?.kind === 'aws' ? machine.network : undefined;
  const edit: Omit<Edit, 'environment'> = {
    // Behind a load balancer the proxies may move, as DNS points at the load balancer.
    proxies: network?.loadBalancer ? undefined : https?.defaultChoice,
    aws: network && { region: network.region, sharedFiles: network.sharedFiles },
  };
  if (!edit.proxies && !edit.aws) return [];
  const args = { ...edit, environment: component.urn };
  const verdict = (await pulumi.runtime.invoke(CHECK_EDIT, args, { provider })) as EditVerdict | undefined;
  if (verdict?.refusal !== undefined) throw new pulumi.RunError(verdict.refusal);
  if (verdict?.warning !== undefined) await pulumi.log.warn(verdict.warning, component);
  return [];
}
