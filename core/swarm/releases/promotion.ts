/**
 * Decides which image of another environment may be promoted, and explains why none may. With `build.from: staging`,
 * production builds nothing: it takes the image that staging, the "origin", has built from the same sources and
 * released.
 */
import { isDeepStrictEqual } from 'node:util';
import { commandLine } from '../../command-line';
import { repositoryOf } from '../../compose/image';
import type { BuildOptions } from '../../docker/build/image-source';
import { hasSameSources, originOf } from '../../docker/build/promoted-name';
import { isSamePlatform } from '../../docker/platform';
import { isBuiltOnNodes, registryOf } from '../../registries';
import type { Cause } from '../cause';
import { shortName } from '../missing-images';
import { imageOf } from '../specs';
import { currentRelease, type History, type Release } from './history';

export interface WantedPromotion {
  /** With the tag of a promoted image. */
  image: string;
  /** Name of the origin. */
  from: string;
  /** Only used to explain a refusal. Default: unknown. */
  options?: BuildOptions;
}

/** An image that the origin's last `up` has declared. That run may have failed before it released the image. */
export interface OriginImage {
  /** With the tag that is made from its sources. */
  image: string;
  /** Only for an image in a registry. The origin's services may run it under any tag. */
  digest?: string;
  options: BuildOptions;
}

/** An image, as the services of a release name it. */
export interface ReleasedImage {
  image: string;
  stack: string;
  release: Release;
  isRolledBack: boolean;
}

/** Lists the images of all kept releases, the newest first. @param histories by stack */
export function releasedImages(histories: ReadonlyMap<string, History>): ReleasedImage[] {
  const all = [...histories].flatMap(([stack, history]) => {
    const standing = standingReleases(history);
    return history.releases.flatMap((release) => {
      const isRolledBack = !standing.includes(release);
      return release.services.map((spec) => ({ image: imageOf(spec), stack, release, isRolledBack }));
    });
  });
  return all.sort((one, other) => other.release.time.localeCompare(one.release.time));
}

/** Lists the release that runs, the release that it has replaced, and so on. A rollback has undone all others. */
function standingReleases(history: History): Release[] {
  const standing: Release[] = [];
  let release = currentRelease(history);
  while (release) {
    standing.push(release);
    const { previous } = release;
    release = history.releases.find(({ number }) => number === previous);
  }
  return standing;
}

/** Finds the wanted image among this environment's own releases, if it was promoted from the same origin before. */
export function findEarlierPromotion(
  { image, from }: WantedPromotion,
  own: readonly ReleasedImage[],
): ReleasedImage | undefined {
  return own.find(
    (other) =>
      hasSameSources(other.image, image) &&
      originOf(other.image) === from &&
      registryOf(other.image) === registryOf(image),
  );
}

/** Returns the origin's newest image of the wanted sources that has passed a release, or why there is none. */
export function findTested(
  wanted: WantedPromotion,
  released: readonly ReleasedImage[],
  declared: readonly OriginImage[],
): { tested: ReleasedImage } | { refusal: Cause } {
  const { image, from } = wanted;
  const ofSources = declared.filter((other) => hasSameSources(other.image, image));
  const digests = ofSources.flatMap(({ digest }) => digest ?? []);
  const matching = released.filter(
    (other) => hasSameSources(other.image, image) || digests.some((digest) => other.image.endsWith(digest)),
  );
  const standing = matching.filter(({ isRolledBack }) => !isRolledBack);
  // If this environment keeps the image on its nodes, it can copy any image. If it uses a registry, it runs the image
  // by its digest, so the origin has to have it in the same registry.
  const tested = standing.find((other) => isBuiltOnNodes(image) || registryOf(other.image) === registryOf(image));
  if (tested) return { tested };
  if (standing[0]) {
    const cause = `${from} runs it as ${repositoryOf(standing[0].image)}, and not from ${registryOf(image)}`;
    return { refusal: { cause, fix: 'give the image the same registry in both environments' } };
  }
  if (matching[0]) {
    const cause = `${from} has rolled back ${describeRelease(matching[0])}, which had the image of these sources`;
    return { refusal: { cause, fix: `release it there again: ${commandLine('up', from)}` } };
  }
  if (ofSources.length > 0) {
    const cause = `${from} has the image of these sources, but no release with it has succeeded`;
    return { refusal: { cause, fix: `release it there first: ${commandLine('up', from)}` } };
  }
  return { refusal: explainOtherSources(wanted, released, declared) };
}

/** Explains why the origin has no image of the wanted sources. */
function explainOtherSources(
  { image, from, options }: WantedPromotion,
  released: readonly ReleasedImage[],
  declared: readonly OriginImage[],
): Cause {
  const deployFirst = `deploy this checkout there first: ${commandLine('up', from)}`;
  const isNamesake = (other: { image: string }): boolean => shortName(other.image) === shortName(image);
  const namesake = declared.find(isNamesake);
  const differences = namesake && options ? differingOptions(options, namesake.options) : [];
  if (differences.length > 0) {
    return {
      cause: `${from} has built it with other settings: ${differences.join(', ')}`,
      fix: `give both environments the same build settings, and pass what differs as a variable of the service; then ${deployFirst}`,
    };
  }
  const latest = released.find((other) => isNamesake(other) && !other.isRolledBack);
  if (latest) {
    const cause = `${from} has no image of these sources; its newest is that of ${describeRelease(latest)}`;
    return { cause, fix: deployFirst };
  }
  return {
    cause: `${from} has never released this image`,
    fix: `make sure that ${from} has its stack; ${deployFirst}`,
  };
}

function differingOptions(one: BuildOptions, other: BuildOptions): string[] {
  const names = new Set(Object.keys({ ...one.args, ...other.args }));
  const args = [...names].filter((name) => one.args?.[name] !== other.args?.[name]);
  const keys = (['target', 'platforms', 'rebuild'] as const).filter((key) => !isDeepStrictEqual(one[key], other[key]));
  return [...args.map((name) => `the build argument ${name}`), ...keys];
}

/** Lists the architectures of an environment that are among an image's `platforms`; all of them if none is. */
export function architecturesFor(architectures: readonly string[], { platforms }: BuildOptions = {}): string[] {
  const served = architectures.filter((one) => platforms?.some((platform) => isSamePlatform(platform, `linux/${one}`)));
  return served.length > 0 ? served : [...architectures];
}

/**
 * Returns why the origin can't have tested the image for all of these architectures or platforms; undefined if it can.
 * @param present the architectures or platforms of the origin's nodes
 */
export function platformRefusal(
  from: string,
  needed: readonly string[],
  present: readonly string[],
): Cause | undefined {
  const absent = needed.find((one) => !present.includes(one));
  if (absent === undefined) return undefined;
  return {
    cause: `it is needed for ${absent}, but the nodes of ${from} are ${[...new Set(present)].sort().join(', ')}`,
    fix: `give ${from} a node that is ${absent}, or keep the service off those nodes with \`platform\` in its compose file`,
  };
}

/** Returns `release 4 of shop (3f2a90c Add a cart)`. */
export function describeRelease({ stack, release: { number, commit } }: ReleasedImage): string {
  return `release ${number} of ${stack}${commit === undefined ? '' : ` (${commit})`}`;
}
