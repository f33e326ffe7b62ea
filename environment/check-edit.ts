/** Has the provider compare the settings with the state, before any machine changes. */
import * as pulumi from '@pulumi/pulumi';
import type { ParsedEnvironment } from '../config';
import { CHECK_EDIT, type Edit, type EditVerdict } from '../core/state/edit';

/**
 * Most environments have nothing to compare, and save the provider a reading of the state.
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
    // DNS points at the load balancer, wherever the proxies are.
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
