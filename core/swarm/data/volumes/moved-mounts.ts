/**
 * The rule for a volume or folder that gets another path in its container, as when `uploads:/uploads` becomes
 * `uploads:/files`. Nobody can see whether the program knows the new path, so the user has to confirm that. A release
 * finds such moves in the swarm (../judge.ts), and a preview finds them in the old and the new compose file.
 */
import type { Agreements } from '../../../agreements';
import { page } from '../../../command-line';
import type { ApiMount } from '../../../docker/types';
import { withFix } from '../../../errors';
import { ownValue } from '../../../records';
import { type Cause, joinCauses } from '../../cause';
import { isDatabaseFolder } from '../paths';
import { isSamePlace, type Place, placeIn } from '../places';
import { policyOf, type VolumePolicies } from './local';
import type { StackOutline } from './outline';

export interface MovedMount {
  service: string;
  /** The name of the volume, or the path of the folder. */
  source: string;
  from: string;
  to: string;
}

function describeMovedMount({ service, source, from, to }: MovedMount): Cause {
  return {
    cause: `${service} gets ${source} at ${to}, and won’t find its files if it still looks in ${from}`,
    fix: `mount it at ${from} again`,
  };
}

/** Describes the moves that the user hasn't confirmed; undefined if there are none. */
export function describeUnconfirmedMoves(moves: readonly MovedMount[], agreements: Agreements): Cause | undefined {
  const unconfirmed = moves.filter(({ source }) => !agreements.allowsNewPath(source));
  if (unconfirmed.length === 0) return undefined;
  const { cause, fix } = joinCauses(unconfirmed.map(describeMovedMount));
  return { cause, fix: `${fix}; ${confirmation(unconfirmed, agreements)}` };
}

function confirmation(moves: readonly MovedMount[], agreements: Agreements): string {
  const sources = moves.map(({ source }) => source);
  const confirmed = agreements.commandWith('SWARM_ALLOW_NEW_PATH', agreements.upCommand, sources);
  return `or, if the program knows the new path, confirm it; all files stay: ${confirmed}`;
}

/** Returns a preview's warnings of the moves between two versions of a stack that the user hasn't confirmed. */
export function warningsOfMoves(
  stack: string,
  { before, after }: { before: StackOutline; after: StackOutline },
  policies: VolumePolicies | undefined,
  agreements: Agreements,
): string[] {
  const warnings: string[] = [];
  for (const [name, { data: next }] of Object.entries(after)) {
    const old = ownValue(before, name)?.data;
    if (!old || !next) continue;
    for (const move of movesBetween(`${stack}_${name}`, old.mounts, next.mounts)) {
      if (policyOf(move.source, policies) === 'disposable' || agreements.allowsNewPath(move.source)) continue;
      const { cause, fix } = describeMovedMount(move);
      // Where a database looks is known, so a release accepts no confirmation.
      const otherFix = isDatabaseFolder(move.from, old.image ?? '')
        ? `or migrate the data (${page('volumes.md#change-a-mount-or-an-image')})`
        : confirmation([move], agreements);
      warnings.push(
        withFix(`${cause}; \`up\` refuses that, unless the image names the new path`, `${fix}; ${otherFix}`),
      );
    }
  }
  return warnings;
}

function movesBetween(service: string, before: readonly ApiMount[], after: readonly ApiMount[]): MovedMount[] {
  const moves: MovedMount[] = [];
  for (const mount of before) {
    const [place, from] = [placeIn(mount), mount.Target];
    if (!place || mount.ReadOnly) continue;
    const paths = pathsOf(place, after);
    const to = paths.find((path) => !pathsOf(place, before).includes(path));
    if (to !== undefined && !paths.includes(from)) moves.push({ service, source: place.source, from, to });
  }
  return moves;
}

function pathsOf(place: Place, mounts: readonly ApiMount[]): string[] {
  return mounts.filter((mount) => isSamePlace(place, placeIn(mount))).map(({ Target }) => Target);
}
