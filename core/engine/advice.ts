/** Says how to get another version of Docker, in a way that works on the machine's system and with its settings. */
import { type EngineRelease, isBefore } from './release';
import { type EngineSource } from './source';

/** What is known of an engine. */
export interface EngineOrigin {
  source?: Pick<EngineSource, 'kind'>;
  packages?: readonly string[];
  /** As the engine reports it, such as `Ubuntu 24.04.3 LTS`. */
  operatingSystem?: string;
}

/**
 * Systems for which Docker has stopped making packages, with the first version that they lack; 0.0 if they lack all.
 * Not checked against Docker's repository.
 */
const ENDED: readonly { system: RegExp; lacks: EngineRelease }[] = [
  { system: /^Amazon Linux/, lacks: [0, 0] },
  { system: /^Ubuntu (1\d|20)\./, lacks: [28, 2] },
  { system: /^Raspbian GNU\/Linux 1[012]\b/, lacks: [29, 0] },
];

/**
 * Returns the fix for a message that asks for another release of Docker: the lines to write under `engine` in the
 * environment file, or other advice if Docker has no packages of that release for the system.
 */
export function adviceFor(
  release: EngineRelease,
  { source, packages, operatingSystem = '' }: EngineOrigin = {},
): string {
  const version = release.join('.');
  const versionLine = `\`version: '${version}'\``;
  if (source?.kind === 'apt' || source?.kind === 'rpm')
    return `write ${versionLine} under engine, once the repository of engine.source has that version`;
  if (lacksRelease(operatingSystem, release))
    return `Docker has no ${version} for ${operatingSystem}: keep all nodes on one version, or move to a current Debian or Ubuntu`;
  // A distribution has only one version, so the source has to become Docker's own repository.
  const lines = source?.kind === 'docker' ? versionLine : `\`source: { kind: docker }\` and ${versionLine}`;
  const hasOtherPackages = packages !== undefined && !packages.includes('docker-ce');
  return `write ${lines} under engine${hasOtherPackages ? ', and remove engine.packages' : ''}`;
}

/** True if Docker has no packages of a release for a system. */
export function lacksRelease(operatingSystem: string, release: EngineRelease): boolean {
  return ENDED.some(({ system, lacks }) => system.test(operatingSystem) && !isBefore(release, lacks));
}
