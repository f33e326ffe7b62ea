/** The images of a history, and the ways in which its database keeps its rows. */

export interface Image {
  /** Without the registry. */
  name: string;
  /** Its `VOLUME`. */
  volume?: string;
  /** The folder of the rows, which the image names in `PGDATA`. */
  data?: string;
}

const HOME = '/var/lib/postgresql';

/** `db17` and `db18` have the folders of the official images of PostgreSQL. The `VOLUME` of `app` holds no data. */
export const IMAGES = {
  app: { name: 'history/app:latest', volume: '/tmp' },
  db: { name: 'history/db:latest' },
  db17: { name: 'history/db:17', volume: `${HOME}/data`, data: `${HOME}/data` },
  db18: { name: 'history/db:18', volume: HOME, data: `${HOME}/18/docker` },
} satisfies Record<string, Image>;

/**
 * The database's image, and the target of its named volume: at the image's `VOLUME`, above it, or nowhere. `folder` has a
 * folder of the node instead. With `compose`, a container of docker compose has written the first row, and still runs.
 */
export const LAYOUTS = {
  plain: { image: IMAGES.db, target: '/data' },
  exact: { image: IMAGES.db17, target: IMAGES.db17.volume },
  above: { image: IMAGES.db17, target: HOME },
  unmounted: { image: IMAGES.db17, target: undefined },
  folder: { image: IMAGES.db, target: '/data' },
  compose: { image: IMAGES.db, target: '/data' },
};
export type Layout = keyof typeof LAYOUTS;

const OTHER_FOLDER = '/mnt';
/** Empty folders that each machine has. Those in /srv are for the layout `folder`. */
export const NODE_FOLDERS = [OTHER_FOLDER, '/srv/shop', '/srv/shop2', '/srv/guest'];

export interface Database {
  layout: Layout;
  /** An edit that takes the rows away: its mount has another target, is removed, or is a folder of the node. */
  mountChange?: 'target' | 'removed' | 'folder';
  /** True if its volume or folder has another name. */
  isRenamed?: true;
  /** True if it has the image that keeps its rows elsewhere. */
  hasNextImage?: true;
}

export function imageOf({ layout, hasNextImage }: Database): Image {
  return hasNextImage ? IMAGES.db18 : LAYOUTS[layout].image;
}

/** Returns `volumes` of the service in the compose file. @param stack its id */
export function mountsOf({ layout, mountChange, isRenamed }: Database, stack: string): string[] {
  const { target } = LAYOUTS[layout];
  if (mountChange === 'folder') return [`${OTHER_FOLDER}:${target ?? IMAGES.db17.volume}`];
  if (mountChange === 'removed' || target === undefined) return [];
  const source = layout === 'folder' ? `/srv/${stack}${isRenamed ? '2' : ''}` : 'data';
  return [`${source}:${mountChange === 'target' ? '/elsewhere' : target}`];
}

/** Returns the parts of `Config` in the Engine API by which the images differ. */
export function configOf({ volume, data }: Image): { Volumes?: Record<string, object>; Env: string[] } {
  return {
    ...(volume !== undefined && { Volumes: { [volume]: {} } }),
    Env: data === undefined ? [] : [`PGDATA=${data}`],
  };
}

/** Returns the volume or the node's folder in which a container has a folder; undefined if it is in no mount. */
export function placeAt(
  folder: string,
  mounts: readonly { Name?: string; Source: string; Destination: string }[],
): string | undefined {
  const [innermost] = mounts
    .filter(({ Destination }) => `${folder}/`.startsWith(`${Destination}/`))
    .sort((one, other) => other.Destination.length - one.Destination.length);
  return innermost?.Name ?? innermost?.Source;
}
