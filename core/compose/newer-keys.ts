/** Compose keys that older engines ignore. Source: moby, daemon/cluster/convert, by tag. */
import { type EngineRelease, isBefore, releaseOf } from '../engine/release';
import type { ServiceModel, StackModel } from './model';
import type { Path } from './yaml/source';

const SUBPATH_SINCE: EngineRelease = [26, 1];

/** The keys, each with the first release that supports it. With `option`, only that option of the key is new. */
const NEWER: readonly {
  key: string;
  option?: string;
  since: EngineRelease;
  isUsed: (service: ServiceModel) => unknown;
}[] = [
  { key: 'oom_score_adj', since: [27, 0], isUsed: ({ oom_score_adj }) => oom_score_adj },
  {
    key: 'volumes',
    option: 'subpath',
    since: SUBPATH_SINCE,
    isUsed: ({ volumes }) => volumes.some(({ volume }) => volume?.subpath),
  },
  { key: 'tmpfs', option: 'exec', since: [27, 0], isUsed: ({ volumes }) => volumes.some(({ tmpfs }) => tmpfs?.exec) },
  {
    key: 'security_opt',
    since: [25, 0],
    isUsed: ({ security_opt: set }) => set?.no_new_privileges ?? set?.seccomp ?? set?.apparmor,
  },
  { key: 'memswap_limit', since: [29, 0], isUsed: ({ deploy }) => deploy.resources.limits.swap !== undefined },
];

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
  const ignored = NEWER.filter(({ since }) => isOlder(version, since));
  return Object.entries(services).flatMap(([name, service]) =>
    ignored
      .filter(({ isUsed }) => isUsed(service))
      .map(({ key, option = 'the key', since }) => ({
        path: ['services', name, key],
        message: `Docker ${version} ignores ${option}, which needs ${since.join('.')} or later`,
      })),
  );
}

/**
 * False for an engine before 26.1, which mounts the whole volume instead of a subpath. True if the version is unknown.
 */
export function supportsSubpath(version = ''): boolean {
  return !isOlder(version, SUBPATH_SINCE);
}

/** True if a version is before `since`. False if it is unknown, or is only the same major number, such as `26`. */
function isOlder(version: string, since: EngineRelease): boolean {
  const release = releaseOf(version);
  return release !== undefined && isBefore([release.major, release.minor ?? since[1]], since);
}
