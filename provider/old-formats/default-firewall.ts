/** Up to 0.5.0, a host had a firewall only on request. The default one can wait for a machine that is down. */
import { FIREWALL_PACKAGE } from '../../core/hosts/firewalls';
import type { HostInputs } from '../resources/host/properties';

/** True if the only new package of a host is the firewall's, which Docker has brought along anyway. */
export function gainsOnlyFirewallPackage(old: HostInputs, { packages = [] }: HostInputs): boolean {
  const added = packages.filter((name) => !old.packages?.includes(name));
  return added.length === 1 && added[0] === FIREWALL_PACKAGE;
}
