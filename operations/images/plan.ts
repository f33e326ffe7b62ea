/** Decides who builds an image, and what travels to a machine. */

/** What a machine's engine runs, and which versions of an image it has. */
export interface Stock {
  /** Such as `linux/arm64` or `linux/arm/v7`. Machines with the same platform run the same image. */
  platform: string;
  /** Names with tags, the newest first. */
  versions: readonly string[];
}

export interface Candidate extends Stock {
  name: string;
  isManager: boolean;
}

/**
 * Returns the machine that builds for `asker` if the user has chosen none. The choice stays the same from run to run, as
 * only a builder's cache keeps unchanged layers identical: the first manager by name, else the first machine with an
 * earlier version. Other machines are passed over, as this run may still be setting up their engines.
 */
export function defaultBuilder(asker: Candidate, others: readonly Candidate[]): Candidate {
  const alike = [asker, ...others]
    .filter(({ platform }) => platform === asker.platform)
    .sort((one, other) => (one.name < other.name ? -1 : 1));
  return alike.find(({ isManager }) => isManager) ?? alike.find(({ versions }) => versions.length > 0) ?? asker;
}

/**
 * Returns how many of an image's layers a machine has. An engine knows a layer only on top of the same lower layers, so
 * this is the longest beginning that the image shares with one of the machine's.
 * @param layers digests, the lowest first
 */
export function sharedLayers(layers: readonly string[], present: readonly (readonly string[])[]): number {
  const sharedWith = (other: readonly string[]): number => {
    const first = layers.findIndex((layer, index) => layer !== other[index]);
    return first === -1 ? layers.length : first;
  };
  return present.reduce((most, other) => Math.max(most, sharedWith(other)), 0);
}

/** A file, link or folder of a build context, here or in a builder's copy. */
export interface Entry {
  kind: 'file' | 'link' | 'folder' | 'other';
  /** Permissions; 0 for a link. */
  mode: number;
  /** SHA-256 of a file, or the target of a link; empty for a folder. */
  content: string;
}

/** Entries by their path in the context. */
export type Entries = ReadonlyMap<string, Entry>;

/** Returns the paths to remove from a builder's copy of a context, and those to send afterwards. */
export function contextChanges(wanted: Entries, copy: Entries): { remove: string[]; send: string[] } {
  const isSame = (one?: Entry, other?: Entry): boolean =>
    one?.kind === other?.kind && one?.mode === other?.mode && one?.content === other?.content;
  // A folder with other permissions keeps its files.
  const stays = (place: string, entry: Entry): boolean =>
    isSame(entry, wanted.get(place)) || (entry.kind === 'folder' && wanted.get(place)?.kind === 'folder');
  return {
    remove: [...copy].filter(([place, entry]) => !stays(place, entry)).map(([place]) => place),
    send: [...wanted].filter(([place, entry]) => !isSame(entry, copy.get(place))).map(([place]) => place),
  };
}
