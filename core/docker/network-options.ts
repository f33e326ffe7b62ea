import { type ApiNetwork } from './types';

/** Returns the options of a network without the VXLAN ids, which swarm assigns. */
export function chosenOptions(options: ApiNetwork['Options']): Record<string, string> {
  return Object.fromEntries(Object.entries(options ?? {}).filter(([key]) => !key.endsWith('.vxlanid_list')));
}
