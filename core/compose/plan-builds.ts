/** Plans which images to build for services with `build`, and their names. */
import { createHash } from 'node:crypto';
import * as path from 'node:path';
import { hasRegistry, NO_REGISTRY } from '../registries';
import { hasDigest, isImageReference } from './image';
import type { BuildModel, ServiceBuild } from './read/build';
import type { ComposeProblem } from './yaml/source';

/** A service to build, and its stack. */
export interface StackBuild extends ServiceBuild {
  stack: string;
  /** Path of the compose file. The build context is relative to its folder. */
  file: string;
  /** The services whose images the Dockerfile uses, by its name for each image. Default: none. */
  bases?: Readonly<Record<string, StackBuild>>;
}

/** An image to build. */
export interface PlannedImage {
  /** Stack and service that it was first planned for, `home.web`. Unique. */
  name: string;
  /** Registry and name, without a tag. */
  repository: string;
  /** An additional tag, besides the one derived from the content. */
  tag?: string;
  /** The context is relative to the program's working directory. */
  build: BuildModel;
}

export interface BuildPlan {
  images: PlannedImage[];
  /** The name of the image that each service runs, by stack and service. */
  runs: Record<string, Record<string, string>>;
  problems: ComposeProblem[];
}

/**
 * Plans one image for all services with the same build settings, unless their names differ. As with docker compose,
 * `image` sets the name; the default is `<stack>-<service>` of the first service.
 * @param registry registry for images whose name contains none. Default: nothing is pushed, and `image` is ignored
 */
export function planBuilds(builds: readonly StackBuild[], registry?: string): BuildPlan {
  const plan: BuildPlan = { images: [], runs: {}, problems: [] };
  const all = registry === undefined ? builds.map((build) => ({ ...build, image: '' })) : builds;
  const named = all.filter(({ image }) => image !== '');
  const unnamed = all.filter(({ image }) => image === '');
  const keys = new Map<PlannedImage, string>();
  // Named images first: a service without a name shares the image of another one with the same settings.
  for (const build of [...named, ...unnamed]) {
    const image = findOrAdd(plan, build, registry, keys);
    if (image) plan.runs[build.stack] = { ...plan.runs[build.stack], [build.service]: image.name };
  }
  return plan;
}

/** Returns the same text for services whose builds give the same image. */
export function buildKey(service: StackBuild): string {
  const { stack, build, bases = {} } = service;
  // A build with secrets includes its stack, as the same names stand for other secrets in another stack.
  const identity = [settingsOf(service), build.secrets && stack, Object.values(bases).map(buildKey)];
  return createHash('sha256').update(JSON.stringify(identity)).digest('hex');
}

/** Returns the build settings of a service, with a context that is relative to the working directory. */
export function settingsOf({ file, build }: StackBuild): BuildModel {
  return { ...build, context: fromCompose(file, build.context) };
}

/**
 * Returns the planned image that a service can share, or adds a new one. Returns undefined if its name has a problem,
 * which is added to the plan.
 * @param keys the {@link buildKey} of each planned image
 */
function findOrAdd(
  plan: BuildPlan,
  build: StackBuild,
  registry: string | undefined,
  keys: Map<PlannedImage, string>,
): PlannedImage | undefined {
  const { stack, service, image } = build;
  const wanted: PlannedImage = {
    name: `${stack}.${service}`,
    ...(registry === undefined
      ? { repository: `${NO_REGISTRY}/${validName(`${stack}-${service}`)}` }
      : parseName(image === '' ? `${stack}-${service}` : image, registry)),
    build: settingsOf(build),
  };
  keys.set(wanted, buildKey(build));
  const isSameBuild = (other: PlannedImage): boolean => keys.get(other) === keys.get(wanted);
  const isSameName = (other: PlannedImage): boolean =>
    other.repository === wanted.repository && other.tag === wanted.tag;
  const shared = plan.images.find((other) => isSameBuild(other) && (image === '' || isSameName(other)));
  if (shared) return shared;
  const problem = nameProblem(build, wanted, plan.images.find(isSameName));
  if (problem) plan.problems.push(problem);
  else plan.images.push(wanted);
  return problem ? undefined : wanted;
}

/** Turns `<stack>-<service>` into a valid image name, which has no capitals, and no separators in a row. */
function validName(name: string): string {
  return name.toLowerCase().replaceAll(/[._-]{2,}/g, '-');
}

/** Splits `name:tag` and adds the registry if the name has none. For Docker Hub the name must start with docker.io. */
function parseName(image: string, registry: string): Pick<PlannedImage, 'repository' | 'tag'> {
  const [, name = image, tag] = /^(.+?)(?::([^:/]*))?$/.exec(image) ?? [];
  return { repository: hasRegistry(name) ? name : `${registry}/${name}`, ...(tag !== undefined && { tag }) };
}

/** Returns the context relative to the working directory, so that it is the same in every clone. */
function fromCompose(file: string, context: string): string {
  return path.join(path.isAbsolute(context) ? '' : path.dirname(file), context, '.').replace(/(?<=.)\/$/, '');
}

/**
 * Refuses an image name with a digest, an invalid name, and a name with a tag that another build has already.
 * @param other a planned image with the same repository and tag, but other build settings
 */
function nameProblem(
  { at, image }: StackBuild,
  { repository, tag = 'tag' }: PlannedImage,
  other: PlannedImage | undefined,
): ComposeProblem | undefined {
  if (hasDigest(image)) return at.problem('an image that is built has no fixed digest; remove the digest from image');
  const reference = `${repository}:${tag}`;
  if (!isImageReference(reference)) return at.problem(`${repository} is not a valid image name; set one with image`);
  // Two builds may share a repository if they set no tag, as each is tagged with the hash of its content.
  if (other?.tag === undefined) return undefined;
  return at.problem(
    `${reference} is already built from other settings for ${other.name.replace('.', '_')}; use another name for one of them`,
  );
}
