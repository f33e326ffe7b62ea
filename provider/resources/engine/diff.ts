/** Compares an engine in the state with the wanted one, without connecting to the machine. */
import { canEncryptTogether, GOOD_RELEASE } from '../../../core/engine/known-faults';
import { keepsInstalled } from '../../../core/engine/source';
import { type UpdateRank } from '../../../core/swarm/membership/rolling-update';
import { type Diff, type Existing, type PreviewInputs } from '../../protocol/resource';
import { deepDiff, identityDiff, getResolved, isResolved, valueDiff } from '../../run/inputs';
import { changedDaemonKeys, matchesVersion, needsRestart } from './plan';
import { type EngineInputs, type EngineOutputs } from './properties';

type Changes = Diff['changes'];

/** Returns the changes of an engine, drift included. */
export function engineChanges(
  { inputs, outputs }: Existing<EngineInputs, EngineOutputs>,
  news: PreviewInputs<EngineInputs>,
): Changes {
  const { version } = news;
  const drifted = isResolved(version) && !matchesVersion(outputs.installedVersion, version);
  return {
    ...valueDiff('name', outputs.name, news.name, { replace: true }),
    ...identityDiff(inputs.connection, news.connection),
    ...deepDiff('source', inputs.source, news.source),
    ...deepDiff('packages', inputs.packages, news.packages),
    ...valueDiff('version', outputs.version, version),
    ...(drifted ? { version: { kind: 'update', input: false } as const } : {}),
    // Somebody has removed the package manager's hold. `held` is undefined if no version was declared.
    ...(version !== undefined && outputs.held === false ? valueDiff('held', false, true, { input: false }) : {}),
    ...daemonChanges(outputs, news),
    ...(!outputs.answers ? valueDiff('answers', false, true, { input: false }) : {}),
  };
}

/** Returns true if the same packages are wanted from the same source. */
export function isSameSource(old: EngineInputs, news: PreviewInputs<EngineInputs>): boolean {
  const changes = {
    ...deepDiff('source', old.source, news.source),
    ...deepDiff('packages', old.packages, news.packages),
  };
  return Object.keys(changes).length === 0;
}

/** Returns true if the engine gets a version that exchanges no encrypted traffic with the installed one. */
export function splitsEncryption(
  { inputs, outputs }: Existing<EngineInputs, EngineOutputs>,
  news: PreviewInputs<EngineInputs>,
): boolean {
  const [version, source] = [getResolved(news.version), getResolved(news.source)];
  // A source with `keepInstalled` leaves an installed Docker as it is, so it doesn't count as new.
  const hasNewSource = source !== undefined && !keepsInstalled(source) && !isSameSource(inputs, news);
  const hasDockerCe = outputs.packages.includes('docker-ce');
  const wantsDockerCe = source?.kind !== 'distribution';
  // From the distribution's packages to Docker's own, or back.
  const switchesVendor = hasNewSource && hasDockerCe !== wantsDockerCe;
  if (!switchesVendor && matchesVersion(outputs.installedVersion, version)) return false;
  // Without a declared version, the source decides. Of the distributions, Ubuntu ships a Docker with the faulty
  // encryption. A repository of Docker's gives its newest version, for which GOOD_RELEASE stands.
  if (version === undefined && source?.kind === 'distribution') return outputs.operatingSystem.startsWith('Ubuntu');
  return !canEncryptTogether(outputs.installedVersion, version ?? GOOD_RELEASE.join('.'));
}

/**
 * Returns whether the machine takes part in the rolling update as a manager or as a worker; undefined if the changes
 * stop no containers, or if the resource is replaced.
 */
export function expectedRank(
  outputs: EngineOutputs,
  { name, source, version, daemon, managers }: PreviewInputs<EngineInputs>,
  changes: Changes,
): UpdateRank | undefined {
  const restarts = !isResolved(daemon) || needsRestart(daemon, outputs.daemonFile, outputs.installedVersion);
  const reinstalls = !isResolved(version) || !matchesVersion(outputs.installedVersion, version);
  // With `keepInstalled`, a new source alone replaces no package.
  const packagePaths = keepsInstalled(getResolved(source)) ? /^packages\b/ : /^(source|packages)\b/;
  const changesPackages = Object.keys(changes).some((path) => packagePaths.test(path));
  // An engine that didn't answer in the last run may be stopped, and its start is part of the rolling update too.
  const mayBeStopped = 'answers' in changes;
  const stopsContainers = restarts || reinstalls || changesPackages || mayBeStopped;
  if (!stopsContainers || 'name' in changes) return undefined;
  return getResolved(managers)?.some((manager) => manager.name === name) ? 'manager' : 'worker';
}

/** Returns the changes of the declared daemon.json or, if there are none, the keys that were edited on the machine. */
function daemonChanges(outputs: EngineOutputs, { daemon }: PreviewInputs<EngineInputs>): Changes {
  if (!isResolved(daemon)) return { daemon: { kind: 'update' } };
  if (daemon === undefined) return {};
  const declared = deepDiff('daemon', outputs.daemon, daemon);
  if (Object.keys(declared).length > 0) return declared;
  const edited = changedDaemonKeys(daemon, outputs.daemonFile);
  return Object.fromEntries(edited.map((key) => [`daemonFile["${key}"]`, { kind: 'update', input: false } as const]));
}
