/**
 * Reads the settings of an `Application`, and checks them against its target: the environment on whose swarm it runs.
 * It is called for an application in the environment's own program (environment/local-target.ts), and for a guest
 * (guest/index.ts).
 */
import { routesStackName } from '../core/https/sites';
import type { Problem } from '../core/problem';
import type { ApplicationSettings } from './environment';
import { declareSites } from './https/application';
import type { SiteReader } from './https/resolved-sites';
import { pluginProblems } from './plugins';
import type { ApplicationEntry } from './schema/application';
import type { ValidSettings } from './source';
import type { ComposeFindings } from './stacks';
import { declareStacks } from './stacks/declared';
import type { BuilderNode } from './stacks/images';
import { swarmSettingsOf, type TargetSettings } from './swarm-settings';

/** Where an application runs. This differs between an application in the environment's own program and a guest. */
export interface ApplicationSurroundings {
  target: TargetSettings;
  /** Unique among the applications of the swarm. */
  uniqueName: string;
  nodes: readonly BuilderNode[];
  /**
   * Reserves all host names of the application, once the names that are outputs are known. Default: nothing is reserved
   * here, and the provider checks for conflicts.
   */
  reserve?: SiteReader['reserve'];
  /** The caller's own rules. It gets the findings in the compose files, and the host names that are known already. */
  check: (found: ComposeFindings, hostNames: readonly string[]) => { problems: Problem[]; warnings: Problem[] };
}

/**
 * Returns the stacks, images and sites of an application, with their defaults.
 * @throws EnvironmentError with every problem found, one a line
 */
export function readApplication(
  valid: ValidSettings<ApplicationEntry>,
  { target, uniqueName, nodes, reserve, check }: ApplicationSurroundings,
): ApplicationSettings {
  const { startFirst = target.startFirst, backup, registries } = valid.written;
  const written = { ...valid.written, ...swarmSettingsOf(target), startFirst };
  const { found, https, complete } = declareStacks(
    { ...valid, written },
    (file, load) => declareSites(file, load, routesStackName(uniqueName), target),
    reserve,
  );
  const { problems, warnings } = check(found, https?.names ?? []);
  if (backup && !target.hasBackups)
    problems.push({ path: 'backup', message: `${target.name} makes no backups; add \`backup\` to its settings` });
  for (const [host, { certificateAuthority }] of Object.entries(registries)) {
    const message = `only ${target.name} sets up the nodes; move this key to its settings`;
    if (certificateAuthority !== undefined) problems.push({ path: `registries.${host}.certificateAuthority`, message });
  }
  const application = complete({ nodes, problems, warnings });
  valid.source.refuse(pluginProblems(application));
  return application;
}
