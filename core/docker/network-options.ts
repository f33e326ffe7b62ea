import { type NetworkRequest } from './requests';
import { type ApiNetwork } from './types';

/** Returns the options of a network without the VXLAN ids, which swarm assigns. */
export function chosenOptions(options: ApiNetwork['Options']): Record<string, string> {
  return Object.fromEntries(Object.entries(options ?? {}).filter(([key]) => !key.endsWith('.vxlanid_list')));
}

/** Returns the request for a network with the settings and subnets of another one. */
export function copyOf(old: Pick<ApiNetwork, 'Name' | 'Driver' | 'Options'> & Partial<ApiNetwork>): NetworkRequest {
  const { Name, Driver, Options, Labels, Internal = false, Attachable = false, Ingress, EnableIPv6, IPAM } = old;
  const Config = (IPAM?.Config ?? []).flatMap(({ Subnet, Gateway }) => (Subnet ? [{ Subnet, Gateway }] : []));
  return {
    Name,
    Driver,
    Options: chosenOptions(Options),
    Labels: Labels ?? {},
    Internal,
    Attachable,
    Ingress,
    EnableIPv6,
    IPAM: Config.length > 0 ? { Config } : undefined,
  };
}
