/** Turns the sites of an application into a stack with their routes, which the proxies of its target load. */
import { routesCompose } from '../../core/https/compose';
import type { Site } from '../../core/https/sites';
import type { Problem } from '../../core/problem';
import type { ApplicationEntry } from '../schema/application';
import type { LoadCompose } from '../stacks/files';
import type { TargetSettings } from '../swarm-settings';
import { nameProblems, rateLimitWarnings, sitePath, takenPorts, usesLetsEncrypt } from './rules';
import { type DeclaredSites, describeSites, generatedStack, modelsOf, withGeneratedFile } from './site-settings';
import { readSites } from './sites';

/**
 * Returns the settings with a generated stack for the routes, and a loader that also has that stack's compose file.
 * Both stay unchanged if there are no sites, or if a site or a compose file has a problem.
 * @param stack name of the generated stack, such as `https--shop`
 */
export function declareSites<File extends Pick<ApplicationEntry, 'stacks' | 'images' | 'https'>>(
  file: File,
  load: LoadCompose,
  stack: string,
  { name: target, proxies }: TargetSettings,
): DeclaredSites<File> {
  const unchanged = { environment: file, load, problems: [], warnings: [] };
  const written = file.https?.sites ?? {};
  const hasSites = Object.keys(written).length > 0;
  if (!proxies) {
    const message = `${target} has no proxies for sites; add \`https: {}\` to its settings`;
    return hasSites ? { ...unchanged, problems: [{ path: 'https', message }] } : unchanged;
  }
  const models = modelsOf(file, load);
  const issuer = file.https?.issuer ?? proxies.issuer;
  const { sites, secrets, ...ofSites } = readSites({ sites: written, issuer }, models);
  const served = { sites, http: proxies.http, acme: { directory: proxies.directory } };
  const problems = [
    ...ofSites.problems,
    ...nameProblems(served),
    ...takenPorts(served, models),
    ...(proxies.hasAuthority ? [] : authorityProblems(sites, target)),
  ];
  const warnings = [...ofSites.warnings, ...rateLimitWarnings(served, proxies.count)];
  const hasInvalidStack = [...models.values()].includes('invalid');
  if (!hasSites || problems.length > 0 || hasInvalidStack) return { ...unchanged, problems, warnings };
  return {
    environment: { ...file, stacks: { ...file.stacks, [stack]: generatedStack(secrets) } },
    load: withGeneratedFile(load, routesCompose(stack, { image: proxies.image, sites })),
    https: { ...describeSites(sites, models, proxies.clientPort), stack, usesLetsEncrypt: usesLetsEncrypt(served) },
    problems,
    warnings,
  };
}

/** Refuses sites with `issuer: internal`, for a target whose proxies have no internal certificate authority. */
function authorityProblems(sites: readonly Site[], target: string): Problem[] {
  const message = `${target} has no internal authority; set \`https.issuer: internal\` there, or give the site a certificateFile`;
  return sites.filter(({ issuer }) => issuer === 'internal').map((site) => ({ path: sitePath(site), message }));
}
