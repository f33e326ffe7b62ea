import { activeFirewallsScript, FIREWALLD_PRIORITY, rulesFor, UFW_COMMENT } from '../../core/hosts/firewalls';
import { type HostScript } from '../../core/hosts/script';
import { DATA_PATH_PORT } from '../../core/settings/cluster';
import { type OpenSwarmPorts } from '../../core/settings/values';
import inspect from './inspect/open-ports.sh';
import { type MemberHost } from './member-host';
import listing from './scripts/open-ports-listing.sh';
import script from './scripts/open-ports.sh';

export const inspectOpenPorts: string = activeFirewallsScript + listing + inspect;

/** Opens the swarm's ports to the other members, in ufw and firewalld where they are active. */
export function openPorts(
  { dataPathPort = DATA_PATH_PORT }: OpenSwarmPorts,
  name: string,
  members: readonly MemberHost[],
): HostScript {
  const others = members.filter((member) => member.name !== name).map(({ address }) => address);
  return {
    script: activeFirewallsScript + listing + script,
    variables: {
      UFW_COMMENT,
      UFW_RULES: rulesFor('ufw', others, dataPathPort).join('\n'),
      FIREWALLD_PRIORITY,
      FIREWALLD_RULES: rulesFor('firewalld', others, dataPathPort).join('\n'),
      OWN_ADDRESS: members.find((member) => member.name === name)?.address ?? '',
    },
  };
}
