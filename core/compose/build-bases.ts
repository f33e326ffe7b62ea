/** Finds the services whose built images a Dockerfile uses, as in `FROM acme/base`. */
import { normalImage } from './image';
import { buildKey, type StackBuild } from './plan-builds';
import type { ComposeProblem } from './yaml/source';

/**
 * Sets `bases` of each build: the other builds whose images its Dockerfile uses. A built image has the name in the
 * service's `image`, or else `<stack>-<service>` as in docker compose. So with `FROM shop-base`, the build of
 * `shop_base` is a base. If several services build that image, those of the same stack take precedence.
 * @param imagesIn lists the images that the Dockerfile of a build names
 */
export function withBases<Build extends StackBuild>(
  builds: readonly Build[],
  imagesIn: (build: Build) => readonly string[],
): { builds: Build[]; problems: ComposeProblem[] } {
  const problems: ComposeProblem[] = [];
  const linked = new Map<Build, Build>();
  const link = (build: Build, waitingBuilds: readonly Build[]): Build => {
    const known = linked.get(build);
    if (known) return known;
    const chain = [...waitingBuilds, build];
    const bases: [string, Build][] = [];
    for (const image of imagesIn(build)) {
      const makers = makersOf(image, build, builds);
      const [base] = makers;
      if (!base) continue;
      const problem = problemWith(image, makers, chain);
      if (problem === undefined) bases.push([image, link(base, chain)]);
      else problems.push(build.at.problem(problem));
    }
    const result = bases.length === 0 ? build : { ...build, bases: Object.fromEntries(bases) };
    linked.set(build, result);
    return result;
  };
  return { builds: builds.map((build) => link(build, [])), problems };
}

/** Lists the builds that produce an image which the Dockerfile of `user` names. */
function makersOf<Build extends StackBuild>(image: string, user: Build, builds: readonly Build[]): Build[] {
  const makes = (build: Build): boolean =>
    normalImage(build.image || `${build.stack}-${build.service}`.toLowerCase()) === normalImage(image);
  // A Dockerfile that names its own image means the one in the registry.
  // Builds with the same `buildKey` give the same image, so one of them can't be the base of another.
  const makers = makes(user) ? [] : builds.filter((build) => makes(build) && buildKey(build) !== buildKey(user));
  const inStack = makers.filter(({ stack }) => stack === user.stack);
  return inStack.length > 0 ? inStack : makers;
}

/**
 * Returns a problem if the image has several different builds, or if the builds form a cycle.
 * @param chain the builds that wait for the image
 */
function problemWith(image: string, makers: readonly StackBuild[], chain: readonly StackBuild[]): string | undefined {
  const names = makers.map(({ stack, service }) => `${stack}_${service}`).join(' and ');
  if (new Set(makers.map(buildKey)).size > 1)
    return `its Dockerfile uses ${image}, which ${names} build differently; give each of them its own image name`;
  if (makers.some((maker) => chain.includes(maker)))
    return `its Dockerfile uses the image of ${names}, which is built on this one; start one of them from another image`;
  return undefined;
}
