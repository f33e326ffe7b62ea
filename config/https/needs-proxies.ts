/**
 * True if an environment with the key `https` gets proxies. That is so if it has a site, if it takes guests, or if
 * `https` has no key `sites` at all, which asks for proxies for the sites of applications. With `sites: {}` and no
 * guests it gets none, so removing the last site removes the proxies. The settings need not be validated.
 */
export function needsProxies({ sites }: { sites?: unknown }, { guests }: { guests?: unknown }): boolean {
  return sites === undefined || guests === true || Object.keys(sites ?? {}).length > 0;
}
