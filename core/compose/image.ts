/** Checks and normalizes image references, such as `registry.lab:5000/swarm/httpd:1`. */

// The grammar of an image reference (distribution/reference, regexp.go).
const DOMAIN_PART = '(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9])';
const DOMAIN = `(?:${DOMAIN_PART}(?:\\.${DOMAIN_PART})*|\\[[a-fA-F0-9:]+\\])(?::[0-9]+)?`;
const PATH_PART = '[a-z0-9]+(?:(?:\\.|_|__|-+)[a-z0-9]+)*';
const TAG = '[\\w][\\w.-]{0,127}';
const DIGEST = '[A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]{32,}';
const REFERENCE = new RegExp(`^(?:${DOMAIN}/)?${PATH_PART}(?:/${PATH_PART})*(?::${TAG})?(?:@${DIGEST})?$`);

/** Returns true if the text is a valid image reference, such as `registry.lab:5000/swarm/httpd:1`. */
export function isImageReference(text: string): boolean {
  // Docker refuses 64 hexadecimal digits as a name, as they are the id of an image.
  return REFERENCE.test(text) && !/^[a-f0-9]{64}$/.test(text);
}

/** Returns the image with its name in lowercase. Tag and digest stay as they are. */
export function withLowercaseName(image: string): string {
  return image.replace(/^(?:[^/]*\/)*[^:@]*/, (name) => name.toLowerCase());
}

/** A registry's information about an image. */
export interface ResolvedImage {
  digest: string;
  platforms: { Architecture?: string; OS: string }[];
}

/**
 * Returns an image in the form that docker passes to swarm: without the registry if it is Docker Hub, and always with a
 * tag.
 * Source: distribution/reference, TagNameOnly and FamiliarString.
 */
export function normalImage(image: string): string {
  // `docker.io/library/redis` and `library/redis` become `redis`, and `docker.io/team/app` becomes `team/app`.
  const familiar = image
    .replace(/^(?:index\.)?docker\.io\/(?:library\/(?=[^/]+$))?/, '')
    .replace(/^library\/(?=[^/]+$)/, '');
  const isTagged = hasDigest(familiar) || /:[^/]*$/.test(familiar);
  return isTagged ? familiar : `${familiar}:latest`;
}

/** True if an image is named by its digest, as in `redis:7@sha256:…`, and so can't change as a tag can. */
export function hasDigest(image: string): boolean {
  return image.includes('@');
}

/** Returns true if the image has this name, with any digest or none. */
export function hasName(image: string, name: string): boolean {
  return image === name || image.startsWith(`${name}@`);
}

/** Returns the name of an image without tag and digest. */
export function repositoryOf(image: string): string {
  return image.replace(/@.*/, '').replace(/:[^/]*$/, '');
}

/** Adds the digest to an image, so that all nodes run the same one. An existing digest stays. */
export function withDigest(image: string, digest: string): string {
  return hasDigest(image) ? image : `${image}@${digest}`;
}

/**
 * Converts an image's platforms to those of a service's placement. The architecture `arm` is left out: nodes report it
 * with a variant, such as `armv7l`, so it would match none of them.
 */
export function platformsOf(platforms: readonly { architecture: string; os: string }[]): ResolvedImage['platforms'] {
  return platforms.map(({ architecture, os }) => ({
    ...(architecture === 'arm' ? {} : { Architecture: architecture }),
    OS: os,
  }));
}
