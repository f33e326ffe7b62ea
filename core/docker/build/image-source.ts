/** The settings of a build, and the tag that stands for them. */
import { contentTag, DOCKERFILE, readContext } from './build-context';
import { buildKitFeatures, HEREDOC } from './dockerfile';

/** Ids of build secrets. They become names of files, and stand in a list with commas. */
export const SECRET_ID = /^\w[\w.-]*$/;
export const SECRET_ID_RULE = 'the id of a build secret has letters, digits, dots, dashes and underscores';

/** Everything that the tag of an image is made from. */
export interface ImageSource {
  context: string;
  dockerfile?: string;
  args?: Readonly<Record<string, string>>;
  target?: string;
  network?: string;
  extraHosts?: readonly string[];
  platform?: string;
  /** Any text. A new one gives the image a new tag, and so a new build. */
  rebuild?: string;
  /** Built images, by the name that the Dockerfile has for them. */
  bases?: Readonly<Record<string, string>>;
  /** Only the ids count: a tag is public, and a new token is no reason for a new image. */
  secrets?: Readonly<Record<string, unknown>>;
}

/** The settings of a build that environments with the same files can differ in. */
export interface BuildOptions {
  args?: Readonly<Record<string, string>>;
  target?: string;
  /** Default: those of all nodes. */
  platforms?: string[];
  rebuild?: string;
}

/** @param pushedFor the platforms of an image that is pushed to a registry. Default: it isn't pushed */
export function buildOptionsOf(source: ImageSource, pushedFor: readonly string[] = []): BuildOptions {
  const { args, target, platform, rebuild } = source;
  const platforms = platform === undefined ? pushedFor.toSorted() : [platform];
  return { args, target, rebuild, ...(platforms.length > 0 && { platforms }) };
}

/**
 * Returns the tag of an image: a hash of its context, Dockerfile and settings.
 * @param pushedFor the platforms of an image that is pushed to a registry. Default: it isn't pushed
 * @throws Error of the file system
 */
export function tagOfSource(source: ImageSource, pushedFor: readonly string[] = []): string {
  const { context, dockerfile = DOCKERFILE, args = {}, target, network, extraHosts, platform, rebuild, bases } = source;
  const content = readContext(context, dockerfile);
  const secrets = source.secrets && Object.keys(source.secrets).sort();
  // A Dockerfile with a heredoc gets a different tag if it is built on a node. Earlier releases of this project have
  // built it there without its heredocs, so those images must not be used again.
  const hasHeredoc = pushedFor.length === 0 && buildKitFeatures(content.dockerfile).includes(HEREDOC);
  const all = { target, network, extraHosts, platform, rebuild, bases, secrets, ...(hasHeredoc && { hasHeredoc }) };
  const settings = Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
  return contentTag({ ...content, args, platforms: pushedFor, settings });
}
