/** Decides which machine builds an image, and which layers and files are sent to a machine. */
import { repositoryOf } from '../../core/compose/image';
import { type Entries, type Entry } from '../../core/docker/build/build-context';
import { type ApiListedImage } from '../../core/docker/types';
import { grouped } from '../../core/records';

/** The platform of a machine's engine, and whether the engine has an image. */
export interface Stock {
  /** Such as `linux/arm64` or `linux/arm/v7`. Machines with the same platform run the same image. */
  platform: string;
  hasImage: boolean;
}

export interface BuilderCandidate extends Stock {
  name: string;
  isManager: boolean;
  /** True if it has another tag of the image. Only looked up if no machine of the platform is a manager. */
  hasEarlierVersion?: boolean;
}

/**
 * Returns the machine that builds for `asker`, the machine that needs the image, if the user has chosen none. Of the
 * machines with the asker's platform, it is the first manager by name; else the first with an earlier version of the
 * image; else the asker. No other machine is chosen, as this run may still be setting up its engine.
 *
 * The choice should be the same from run to run, as only a builder's cache keeps unchanged layers identical.
 */
export function defaultBuilder(asker: BuilderCandidate, others: readonly BuilderCandidate[]): BuilderCandidate {
  const alike = [asker, ...others]
    .filter(({ platform }) => platform === asker.platform)
    .sort((one, other) => (one.name < other.name ? -1 : 1));
  return alike.find(({ isManager }) => isManager) ?? alike.find(({ hasEarlierVersion }) => hasEarlierVersion) ?? asker;
}

/**
 * Returns the ids of the images that may share layers with a new one: its other versions, and the newest image of every other
 * repository. Each costs a request.
 * @param images the newest first
 */
export function likelyRelatives(image: string, images: readonly ApiListedImage[]): string[] {
  const named = images.flatMap(({ Id, RepoTags, RepoDigests }) =>
    [...(RepoTags ?? []), ...(RepoDigests ?? [])].map((name) => ({ Id, repository: repositoryOf(name) })),
  );
  const relatives = [...grouped(named, ({ repository }) => repository)]
    .filter(([repository]) => repository !== '<none>')
    .flatMap(([repository, all]) => (repository === repositoryOf(image) ? all : [all[0]]));
  return [...new Set(relatives.map(({ Id }) => Id))];
}

export interface Closest<Image> {
  /** Undefined if no layer is shared. */
  closest?: Image;
  shared: number;
}

/**
 * Returns the machine's image that shares the most layers with a new image, and the number of shared layers. An engine
 * reuses a layer only on top of the same lower layers, so only a common prefix counts: A B C D and A B X D share two
 * layers.
 * @param layers digests, the lowest first
 */
export function closestImage<Image extends { layers: readonly string[] }>(
  layers: readonly string[],
  present: readonly Image[],
): Closest<Image> {
  const counts = present.map((other) => {
    const first = layers.findIndex((layer, index) => layer !== other.layers[index]);
    return first === -1 ? layers.length : first;
  });
  const shared = Math.max(0, ...counts);
  return { closest: shared === 0 ? undefined : present[counts.indexOf(shared)], shared };
}

/** Returns the paths to remove from a builder's copy of a context, and those to send afterwards. */
export function contextChanges(wanted: Entries, copy: Entries): { remove: string[]; send: string[] } {
  const isSame = (one?: Entry, other?: Entry): boolean =>
    one?.kind === other?.kind && one?.mode === other?.mode && one?.content === other?.content;
  // A changed entry needs no removal if it keeps its kind and is no link: a folder with other permissions keeps its
  // files, and tar overwrites a file.
  const stays = (path: string, entry: Entry): boolean =>
    isSame(entry, wanted.get(path)) || (entry.kind !== 'link' && entry.kind === wanted.get(path)?.kind);
  return {
    remove: [...copy].filter(([path, entry]) => !stays(path, entry)).map(([path]) => path),
    send: [...wanted].filter(([path, entry]) => !isSame(entry, copy.get(path))).map(([path]) => path),
  };
}
