/** Resolves paths on this computer: `~` in the settings, and the cache folder. */
import * as path from 'node:path';
import { namesFiles } from '../../components/deferred';
import { expandHome, homeFolder } from '../../core/home-folder';
import { mapValues } from '../../core/records';
import type { EnvironmentFile } from '../schema';

export { expandHome };

/**
 * Expands `~` in the paths of compose files, `.env` files and build contexts. The paths of SSH keys, known_hosts and
 * agents stay as they are, as messages quote them as written.
 */
export function withHomeFolder<File extends Pick<EnvironmentFile, 'stacks' | 'images'>>(environment: File): File {
  const { stacks, images } = environment;
  return {
    ...environment,
    stacks: mapValues(stacks, ({ compose, variablesFrom, ...stack }) => ({
      ...stack,
      compose: namesFiles(compose) ? expandEach(compose) : compose,
      ...(variablesFrom !== undefined && { variablesFrom: expandEach(variablesFrom) }),
    })),
    images: mapValues(images, (image) => ({ ...image, context: expandHome(image.context) })),
  };
}

function expandEach(files: string | readonly string[]): string | string[] {
  return typeof files === 'string' ? expandHome(files) : files.map(expandHome);
}

/**
 * Returns the folder for the files that pulumi-swarm keeps outside of a project. Same rule in lab/lib/common.sh and
 * setup/lib.sh.
 */
export function cacheFolder(): string {
  // As in a shell's `${NAME:-default}`, an empty variable counts as unset.
  const { SWARM_CACHE = '', XDG_CACHE_HOME = '' } = process.env;
  const caches = XDG_CACHE_HOME === '' ? path.join(homeFolder(), '.cache') : XDG_CACHE_HOME;
  return SWARM_CACHE === '' ? path.join(caches, 'pulumi-swarm') : SWARM_CACHE;
}
