/**
 * The names of promoted images, which an environment takes from another one:
 * `shop-web:<hash of the sources>-from-staging`. Two builds of the same sources give different images. With a tag of
 * its own, a promoted image is never mistaken for one that the environment has built itself.
 */

const TAG = /^[^@]*:([0-9a-f]{16})(?:-from-([\w.-]+))?(?:@|$)/;

/** Valid names of environments. Each of them fits into a tag. */
export const ENVIRONMENT_NAME = /^[\w.-]{1,100}$/;

/** @param image repository, and the tag that is made from the sources */
export function promotedName(image: string, origin: string): string {
  return `${image}-from-${origin}`;
}

/** Returns the environment that an image was taken from; undefined if it isn't promoted. */
export function originOf(image: string): string | undefined {
  return TAG.exec(image)?.[2];
}

/** True if the tags of two images, promoted or not, stand for the same sources. Their repositories may differ. */
export function hasSameSources(one: string, other: string): boolean {
  const hash = TAG.exec(one)?.[1];
  return hash !== undefined && hash === TAG.exec(other)?.[1];
}
