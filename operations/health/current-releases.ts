/** Says which release each stack has, and from which commit. */
import { currentRelease, type History, type Release } from '../../core/swarm/releases/history';
import { align } from '../../core/text/columns';

export interface CurrentRelease extends Pick<Release, 'time' | 'commit'> {
  stack: string;
  release: number;
}

/** Leaves out the stacks that have no release yet. @param histories by stack */
export function currentReleasesOf(
  stacks: readonly { name: string }[],
  histories: ReadonlyMap<string, History>,
): CurrentRelease[] {
  const current: CurrentRelease[] = [];
  for (const stack of stacks.map(({ name }) => name).sort()) {
    const release = currentRelease(histories.get(stack) ?? { releases: [] });
    if (release) current.push({ stack, release: release.number, time: release.time, commit: release.commit });
  }
  return current;
}

export function releasesTable(releases: readonly CurrentRelease[]): string {
  const rows = releases.map(({ stack, release, time, commit = '-' }) => [
    stack,
    String(release),
    time.replace(/\.\d+/, ''),
    commit,
  ]);
  return align([['STACK', 'RELEASE', 'DEPLOYED', 'COMMIT'], ...rows]);
}
