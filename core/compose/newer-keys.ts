/** Compose keys that older engines ignore. Source: moby, daemon/cluster/convert, by tag. */
import { isBefore, type Release, releaseOf } from '../engine/release';
import type { StackModel } from './model';
import type { Path } from './yaml/source';

/** The first releases that support the keys. */
const OOM_SCORE_ADJ: Release = [27, 0];
const SUBPATH: Release = [26, 1];
const SECURITY_OPT: Release = [25, 0];
const TMPFS_EXEC: Release = [27, 0];

/** A key in a stack that an engine ignores. */
export interface IgnoredKey {
  path: Path;
  /** Names the key and the required version. */
  message: string;
}

/**
 * Lists the keys of a stack that an engine ignores.
 * @param version of an engine or package, complete or only its beginning, such as `5:28.3.3-1~debian.12~bookworm`
 */
export function keysIgnoredBy(version: string, { services }: StackModel): IgnoredKey[] {
  const ignored = (path: Path, key: string, since: Release): IgnoredKey[] =>
    isOlder(version, since)
      ? [{ path, message: `Docker ${version} ignores ${key}, which needs ${since.join('.')} or later` }]
      : [];
  return Object.entries(services).flatMap(([name, { oom_score_adj, volumes, security_opt: security }]) => [
    ...(oom_score_adj ? ignored(['services', name, 'oom_score_adj'], 'the key', OOM_SCORE_ADJ) : []),
    ...(volumes.some(({ volume }) => volume?.subpath)
      ? ignored(['services', name, 'volumes'], 'subpath', SUBPATH)
      : []),
    ...(volumes.some(({ tmpfs }) => tmpfs?.exec) ? ignored(['services', name, 'tmpfs'], 'exec', TMPFS_EXEC) : []),
    ...((security?.no_new_privileges ?? security?.seccomp ?? security?.apparmor)
      ? ignored(['services', name, 'security_opt'], 'the key', SECURITY_OPT)
      : []),
  ]);
}

/** Returns false if the version is unknown. */
function isOlder(version: string, since: Release): boolean {
  const release = releaseOf(version);
  return release !== undefined && isBefore([release.major, release.minor ?? since[1]], since);
}
