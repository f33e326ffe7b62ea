/** Plans the changes of an engine. */
import { isDeepStrictEqual } from 'node:util';
import { withLogRotation } from '../../../core/engine/daemon-file';
import { losesDnsOnReload, losesPoolsOnReload } from '../../../core/engine/known-faults';
import { REPOSITORY_MARK } from '../../../core/engine/repository';
import { chooseSoftware, isRefusal, type Software } from '../../../core/engine/software';
import { type EngineSource, keepsInstalled } from '../../../core/engine/source';
import { StepError } from '../../../core/errors';
import { type DeclaredEngine } from '../../../core/swarm/takeover/intent';
import { type DaemonConfiguration } from '../../../operations/access/daemon';
import { type MachineFacts } from './facts';

/**
 * Keys that dockerd reloads on SIGHUP, and whether it also does so after the key was removed from the file. All other
 * keys require a restart. `allow-nondistributable-artifacts` exists up to Docker 27, `default-stop-timeout` and
 * `nri-opts` since Docker 29. Sources: Docker documentation, dockerd, "Configuration reload behavior"; moby
 * daemon/reload.go of 26 to 29.
 */
const RELOADABLE_KEYS = new Map<string, { whenRemoved: boolean }>([
  ['allow-nondistributable-artifacts', { whenRemoved: false }],
  ['authorization-plugins', { whenRemoved: true }],
  ['debug', { whenRemoved: false }],
  ['default-runtime', { whenRemoved: false }],
  ['default-stop-timeout', { whenRemoved: false }],
  ['features', { whenRemoved: true }],
  ['insecure-registries', { whenRemoved: false }],
  ['labels', { whenRemoved: false }],
  ['live-restore', { whenRemoved: false }],
  ['max-concurrent-downloads', { whenRemoved: true }],
  ['max-concurrent-uploads', { whenRemoved: true }],
  ['max-download-attempts', { whenRemoved: true }],
  ['network-diagnostic-port', { whenRemoved: true }],
  ['nri-opts', { whenRemoved: true }],
  ['registry-mirrors', { whenRemoved: false }],
  ['runtimes', { whenRemoved: false }],
  ['shutdown-timeout', { whenRemoved: false }],
]);

export interface EnginePlan {
  /** Packages have to be installed, or replaced by another version or source. */
  install: boolean;
  /** What to do with the repository file. `remove`: the engine comes from the distribution again. */
  repository: 'keep' | 'write' | 'remove';
  /** Packages have to be held at their pinned version. */
  hold: boolean;
  /** Packages that are only held because of an earlier pin. */
  unhold: string[];
  /**
   * What to do with daemon.json. `write`: the installation starts the engine, which then reads the file. `restart`:
   * also if the file is correct but the engine does not run or has not applied it yet.
   */
  daemon: 'keep' | 'write' | 'reload' | 'restart';
  /** Containers on the machine will stop: a member of a swarm has to be drained first. */
  disruptive: boolean;
}

export interface WantedEngine {
  /** Undefined if Docker is used as it is and its packages have no known source. */
  software?: Software;
  /** True if a source is declared, so that packages from other sources are replaced. */
  hasSource: boolean;
  version?: string;
  /** Packages that were held by the previous pin. Default: none. */
  formerlyPinned?: readonly string[];
  daemon?: DaemonConfiguration;
}

/**
 * Returns true if the installed package version matches the pin: it is equal to the pin, or starts with it, followed by
 * a non-digit. The epoch (`5:27.3.1-1`) is compared only if the pin has one.
 */
export function matchesPin(installed: string | undefined, pin: string | undefined): boolean {
  if (pin === undefined || pin === '') return true;
  const version = pin.includes(':') ? installed : installed?.replace(/^\d+:/, '');
  return version?.startsWith(pin) === true && !/^\d/.test(version.slice(pin.length));
}

/** Returns the keys of daemon.json that differ. */
export function changedDaemonKeys(
  wanted: DaemonConfiguration | undefined,
  found: DaemonConfiguration | string | undefined,
): string[] {
  if (wanted === undefined) return [];
  if (typeof found === 'string') return ['(not valid JSON)'];
  const keys = new Set([...Object.keys(wanted), ...Object.keys(found ?? {})]);
  return [...keys].filter((key) => !isDeepStrictEqual(wanted[key], found?.[key])).sort();
}

/**
 * Returns true if a change of daemon.json requires a restart of the engine.
 * @param version of the running engine; undefined if it is unknown
 */
export function needsRestart(
  wanted: DaemonConfiguration | undefined,
  found: DaemonConfiguration | string | undefined,
  version?: string,
): boolean {
  return changedDaemonKeys(wanted, found).some((key) => {
    if (losesDnsOnReload(version)) return true;
    if (wanted?.['default-address-pools'] !== undefined && losesPoolsOnReload(version)) return true;
    if (key === 'features' && !isDeepStrictEqual(startFeatures(wanted), startFeatures(found))) return true;
    const reloadable = RELOADABLE_KEYS.get(key);
    return reloadable === undefined || (wanted?.[key] === undefined && !reloadable.whenRemoved);
  });
}

/**
 * Returns the wanted daemon.json; undefined: it is not changed. If none is declared, a new Docker gets log rotation. An
 * installed Docker would have to restart for it.
 */
export function daemonFileFor(
  wanted: DaemonConfiguration | undefined,
  { hasDocker, daemonFile }: Pick<MachineFacts, 'hasDocker' | 'daemonFile'>,
): DaemonConfiguration | undefined {
  if (wanted !== undefined) return wanted;
  if (hasDocker || daemonFile !== undefined) return undefined;
  return withLogRotation({});
}

/** A plan, with the software and the daemon.json that it leads to. */
export interface PlannedEngine extends Pick<WantedEngine, 'software' | 'daemon'> {
  plan: EnginePlan;
}

/** Plans the changes of a machine's engine from its settings. @throws StepError if no packages fit them */
export function planFor(
  declared: DeclaredEngine & { name: string },
  facts: MachineFacts,
  formerlyPinned: readonly string[] = [],
): PlannedEngine {
  const { version } = declared;
  const source = sourceFor(declared, facts);
  const [software, daemon] = [softwareFor({ ...declared, source }, facts), daemonFileFor(declared.daemon, facts)];
  const plan = planEngine({ software, hasSource: source !== undefined, version, formerlyPinned, daemon }, facts);
  return { software, daemon, plan };
}

/** Returns the source that counts for a machine; undefined if the machine takes its own Docker, or its distribution's. */
export function sourceFor({ source, version }: DeclaredEngine, facts: MachineFacts): EngineSource | undefined {
  if (!keepsInstalled(source)) return source;
  const [offered, own] = [chooseSoftware({ source }, facts), chooseSoftware({}, facts)];
  if (isRefusal(offered)) return undefined;
  const installed = isRefusal(own) ? undefined : facts.packages[own.packages[0] ?? ''];
  const isInterrupted = facts.unfinishedPackages.some((name) => offered.packages.includes(name));
  if (!facts.hasDocker || isInterrupted) return source;
  return matchesPin(installed, version) ? undefined : source;
}

/** Returns undefined if Docker is installed from an unknown source and no source or version is declared. */
function softwareFor(declared: DeclaredEngine & { name: string }, facts: MachineFacts): Software | undefined {
  const choice = chooseSoftware(declared, facts);
  if (!isRefusal(choice)) return choice;
  if (facts.hasDocker && declared.source === undefined && declared.version === undefined) return undefined;
  throw new StepError({
    subject: declared.name,
    step: 'choosing the packages of Docker',
    outcome: 'nothing was changed',
    ...choice,
  });
}

/** Plans the changes of an engine. Without a known source, Docker is used as it is on the machine. */
export function planEngine(wanted: WantedEngine, facts: MachineFacts): EnginePlan {
  const { packages = [], conflicts = [] } = wanted.software ?? {};
  const { formerlyPinned = [] } = wanted;
  const pinned = wanted.version === undefined ? [] : packages;
  const versions = packages.map((name) => facts.packages[name]);
  // The first package is the engine; the versions of others may differ.
  const pinBroken = !matchesPin(versions[0], wanted.version);
  const isElsewhere = wanted.hasSource && (versions.includes(undefined) || conflicts.length > 0);
  const install = !facts.hasDocker || pinBroken || isElsewhere || facts.unfinishedPackages.length > 0;
  const daemon = daemonAction(wanted.daemon, facts, install, versions[0]);
  const isUp = facts.hasDocker && facts.isRunning;
  return {
    install,
    repository: wanted.hasSource ? repositoryAction(wanted.software, facts) : 'keep',
    hold: !install && !isHeld(pinned, facts),
    unhold: formerlyPinned.filter((name) => facts.heldPackages.includes(name) && !pinned.includes(name)),
    daemon,
    disruptive: isUp && (install || daemon === 'restart'),
  };
}

/** Returns true if all installed packages of the list are excluded from updates. */
export function isHeld(packages: string[], { heldPackages, packages: installed }: MachineFacts): boolean {
  return packages.filter((name) => installed[name] !== undefined).every((name) => heldPackages.includes(name));
}

function repositoryAction(software: Software | undefined, facts: MachineFacts): EnginePlan['repository'] {
  if (software?.repository) return software.repository.text === facts.repository ? 'keep' : 'write';
  return facts.repository?.startsWith(REPOSITORY_MARK) ? 'remove' : 'keep';
}

function daemonAction(
  wanted: DaemonConfiguration | undefined,
  { daemonFile, hasDocker, isRunning, isRestartDue }: MachineFacts,
  install: boolean,
  version: string | undefined,
): EnginePlan['daemon'] {
  const changed = changedDaemonKeys(wanted, daemonFile).length > 0;
  if (install || !hasDocker) return changed ? 'write' : 'keep';
  if (!isRunning || isRestartDue) return 'restart';
  if (!changed) return 'keep';
  return needsRestart(wanted, daemonFile, version) ? 'restart' : 'reload';
}

/** Features that dockerd reads each time it needs them. */
const LIVE_FEATURES = ['buildkit'];

/**
 * Returns the features that dockerd reads only when it starts, although it reloads the key, such as the image store. A
 * missing feature differs from one that is off: its default depends on the version of Docker.
 */
function startFeatures(file: DaemonConfiguration | string | undefined): Record<string, unknown> {
  const features = typeof file === 'object' ? (file.features as Record<string, unknown> | undefined) : undefined;
  return Object.fromEntries(Object.entries(features ?? {}).filter(([name]) => !LIVE_FEATURES.includes(name)));
}
