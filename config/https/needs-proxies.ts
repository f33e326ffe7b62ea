/**
 * True if the key `https` gives an environment proxies. Without `sites`, or with guests, they are there for applications.
 * Otherwise they go with the last site. The settings need not be validated.
 */
export function needsProxies({ sites }: { sites?: unknown }, { guests }: { guests?: unknown }): boolean {
  return sites === undefined || guests === true || Object.keys(sites ?? {}).length > 0;
}
