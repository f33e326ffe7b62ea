/** Describes the changes of an engine for the preview. */
import { isDeepStrictEqual } from 'node:util';
import { shortVersion } from '../../../core/engine/release';
import { keepsInstalled } from '../../../core/engine/source';
import { withFix } from '../../../core/errors';
import { type Existing, type PreviewInputs } from '../../protocol/resource';
import { changedBy } from '../../run/drift';
import { describeIdentity, getResolved, isResolved } from '../../run/inputs';
import { engineChanges, expectedRank } from './diff';
import { changedDaemonKeys, matchesVersion } from './plan';
import { type EngineInputs, type EngineOutputs } from './properties';

/**
 * Returns the lines for an update of an engine, such as `Docker 26.1.5 => 28.5.2, one drained node at a time`.
 */
export function describeEngine(
  news: PreviewInputs<EngineInputs>,
  old: Existing<EngineInputs, EngineOutputs>,
): string[] {
  const { inputs, outputs } = old;
  const lines = [...versionLines(news, old), ...sourceLines(news, inputs), ...daemonLines(news, old)];
  const stopsContainers = expectedRank(outputs, news, engineChanges(old, news)) !== undefined;
  const hasManagers = !isResolved(news.managers) || (news.managers ?? []).length > 0;
  const effect = hasManagers ? 'one drained node at a time' : 'its containers stop during the update';
  return [
    ...lines.map((line, index) => (stopsContainers && index === lines.length - 1 ? `${line}, ${effect}` : line)),
    ...describeIdentity(inputs.connection, news.connection, 'it is set up again'),
    ...(!outputs.answers ? ['Docker did not answer in the last run: it is started if it is stopped'] : []),
  ];
}

/** Time to drain a node, change its packages and restart its engine. */
const MINUTES_PER_NODE = 2;

/** Returns the warning for a change between two versions of Docker that can't exchange encrypted traffic. */
export function splitWarning(nodes: number): string {
  return withFix(
    [
      'this change of Docker splits the encrypted networks: the old and the new version exchange no traffic on them',
      'sites and services fail from the first changed node until the last, ' +
        `for about ${MINUTES_PER_NODE * (nodes - 1)} minutes with ${nodes} nodes`,
    ],
    'if the swarm serves users, choose a quiet time',
    'if some nodes have the new version already, continue now: this change reconnects them with the other nodes',
  );
}

/** "Held" is the package manager's word: updates of the system skip a held package. */
function versionLines(
  { version }: PreviewInputs<EngineInputs>,
  { outputs }: Existing<EngineInputs, EngineOutputs>,
): string[] {
  const { installedVersion, version: before, held } = outputs;
  if (!isResolved(version)) return ['Docker: version [unknown]'];
  if (!matchesVersion(installedVersion, version)) {
    const drift = before === version ? ` (was changed ${changedBy()})` : '';
    return [`Docker ${shortVersion(installedVersion)} => ${version ?? ''}${drift}`];
  }
  if (before === version && held !== false) return [];
  return [
    `Docker ${shortVersion(installedVersion)} ${version === undefined ? 'is no longer held' : 'is held'} at this version`,
  ];
}

function sourceLines({ source, packages }: PreviewInputs<EngineInputs>, before: EngineInputs): string[] {
  const isSame = isDeepStrictEqual(source, before.source) && isDeepStrictEqual(packages, before.packages);
  if (isSame) return [];
  // A source with `keepInstalled` leaves an installed Docker as it is.
  return keepsInstalled(getResolved(source)) && isDeepStrictEqual(packages, before.packages)
    ? ['the new source applies only to new machines and new versions of Docker']
    : ['Docker is installed from another source or from other packages'];
}

/** Shows only the keys, as the address of a proxy may contain a password. */
function daemonLines(
  { daemon }: PreviewInputs<EngineInputs>,
  { outputs }: Existing<EngineInputs, EngineOutputs>,
): string[] {
  if (!isResolved(daemon)) return ['daemon.json: [unknown]'];
  const keys = changedDaemonKeys(daemon, outputs.daemonFile);
  if (keys.length === 0) return [];
  const hasDrifted = isDeepStrictEqual(daemon, outputs.daemon);
  return [`daemon.json: ${keys.join(', ')} ${hasDrifted ? `changed ${changedBy()}, restored` : 'changes'}`];
}
