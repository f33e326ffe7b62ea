/**
 * Turns each service with `build` in its compose file into an entry of `images`, such as `shop.web`, and makes the
 * service run that entry. Later steps then treat it like an image that the environment file declares.
 */
import type { ImageOrigin } from '../../components/images';
import { withBases } from '../../core/compose/build-bases';
import { besideCompose } from '../../core/compose/files';
import { normalImage } from '../../core/compose/image';
import { isEnvFileName } from '../../core/compose/load/reading';
import { contentText } from '../../core/compose/objects/content';
import { parseCompose } from '../../core/compose/parse';
import { planBuilds, type PlannedImage, settingsOf, type StackBuild } from '../../core/compose/plan-builds';
import { buildsOf, type ServiceBuild } from '../../core/compose/read/build';
import { type ComposeProblem, formatProblem, type VariableUse } from '../../core/compose/yaml/source';
import { dockerfilePath } from '../../core/docker/build/build-context';
import { isSamePlatform } from '../../core/docker/platform';
import { readBytes, readText } from '../../core/read-text';
import { mapValues, ownValue } from '../../core/records';
import { isBuiltOnNodes, NO_REGISTRY, registryOf } from '../../core/registries';
import type { EnvironmentFile } from '../schema';
import type { StackEntry } from '../schema/stack';
import { composeOf, composeLoader, type LoadCompose, type StackCompose } from './files';
import { NO_SECRETS } from './images';
import { withOriginSettings } from './origin';
import { isLoopbackRegistry } from './registry-dependencies';
import { basesOfImage, repositoryOf } from './stack-images';

/** An image from `images` of the environment file, or one planned for a service with `build`. */
type DeclaredImage = EnvironmentFile['images'][string] & {
  tag?: string;
  target?: string;
  network?: string;
  extraHosts?: string[];
  platform?: string;
  pull?: boolean;
  cacheGigabytes?: number;
  /** The entries of `images` that are its base images, by the name that the Dockerfile has for each. */
  builtOn?: Record<string, string>;
  from?: ImageOrigin;
};

type BuildSettings = Partial<NonNullable<EnvironmentFile['build']>>;

type Declared = Pick<EnvironmentFile, 'stacks' | 'images' | 'build'>;

/** An environment file in which every service with `build` refers to an entry of `images`. */
export type BuiltEnvironment = Declared & { images: Record<string, DeclaredImage> };

export interface Builds<File extends Declared> {
  environment: File & BuiltEnvironment;
  /** Problems of compose files, one line each with file and line number. */
  problems: string[];
  /** Build settings without effect, one line each with file and line number. */
  warnings: string[];
}

/**
 * Plans the images of all services with `build`. Stacks with problems are skipped; inspectStacks reports those
 * problems.
 * @param encrypted paths of encrypted values in the file
 */
export function declareBuilds<File extends Declared>(
  written: File,
  encrypted: readonly (readonly (string | number)[])[] = [],
  load: LoadCompose = composeLoader(),
): Builds<File> {
  const file = withOriginSettings(written);
  const { build, stacks } = file;
  const allBuilds = Object.entries(stacks).flatMap(([stack, entry]) => {
    const variables = encrypted.filter(
      ([section, name, kind]) => section === 'stacks' && name === stack && kind === 'variables',
    );
    const secrets = variables.map(([, , , variable]) => String(variable));
    return stackBuilds(stack, entry, { file, load, secrets });
  });
  const accepted = allBuilds.filter(({ refusal }) => refusal === undefined);
  const withBaseImages = withBases(
    accepted.filter(({ declared }) => declared === undefined),
    // The target '' means the Dockerfile's last stage.
    (stackBuild) => basesOfImage(settingsOf(stackBuild), stackBuild.build.target ?? ''),
  );
  // `runs` has the name of the image that each service runs, by stack and service. The two loops add the services that
  // name an entry of `images` themselves, and those that share the image of a service with `build`.
  const { images, runs, problems } = planBuilds(withBaseImages.builds, build?.registry);
  for (const { stack, service, declared } of accepted)
    if (declared !== undefined) runs[stack] = { ...runs[stack], [service]: declared };
  for (const { stack, service, servicesSharingImage } of accepted) {
    const image = runs[stack]?.[service];
    if (image !== undefined) for (const other of servicesSharingImage) runs[stack] = { [other]: image, ...runs[stack] };
  }
  const entries = Object.entries(stacks).map(([stack, entry]) => {
    const services = Object.entries(runs[stack] ?? {}).map(([service, image]) => {
      return [service, { ...entry.services[service], image }] as const;
    });
    return [stack, { ...entry, services: { ...entry.services, ...Object.fromEntries(services) } }] as const;
  });
  const planned = images.map((image) => {
    const { secrets, bases } =
      withBaseImages.builds.find(({ stack, service }) => image.name === `${stack}.${service}`) ?? {};
    const builtOn = bases && mapValues(bases, ({ stack, service }) => runs[stack]?.[service] ?? '');
    return [
      image.name,
      { ...declaredImage(image, build, stacks), ...(secrets && { secrets }), ...(builtOn && { builtOn }) },
    ] as const;
  });
  const allImages = { ...file.images, ...Object.fromEntries(planned) };
  const refusals = allBuilds.flatMap(({ at, refusal }) => (refusal === undefined ? [] : [at.problem(refusal)]));
  const unreadableDockerfiles = accepted.flatMap((stackBuild) => dockerfileProblems(stackBuild, images, runs));
  return {
    environment: {
      ...file,
      stacks: Object.fromEntries(entries),
      images: mapValues(allImages, (image, name) =>
        withOrigin(withSharedSettings(image, build), repositoryOf(name, allImages), build),
      ),
    },
    problems: [...refusals, ...withBaseImages.problems, ...problems, ...unreadableDockerfiles].map(formatProblem),
    warnings: allBuilds.flatMap(({ warnings }) => warnings.map(formatProblem)),
  };
}

const SECRET_IN_IMAGE =
  'contains an encrypted variable or an output, which could be read from the image; pass it to the container as a secret instead';

const ENV_FILE_IN_IMAGE =
  'args contains a variable of a .env file, which could be read from the image; if it is no secret, set it under variables of the stack';

interface FoundBuild extends StackBuild {
  /**
   * The entry of `images` that the service names by a variable, as in `image: ${WEB}`. The service then runs that
   * entry, and its own `build` is ignored.
   */
  declared?: string;
  /** Why it isn't built, if it depends on something secret. */
  refusal?: string;
  warnings: ComposeProblem[];
  /** Contents of its build secrets, by id. */
  secrets?: DeclaredImage['secrets'];
  /**
   * Other services of the stack that have the same `image` and no `build`, and so run this build too. Empty with
   * `build.registry`, where they keep the `image` as it is written.
   */
  servicesSharingImage: string[];
}

/**
 * Lists the services of a stack that have `build`. A build is refused if a secret could be read from its image.
 * @param secrets names of encrypted variables
 */
function stackBuilds(
  stack: string,
  entry: EnvironmentFile['stacks'][string],
  { file, load, secrets }: { file: Declared; load: LoadCompose; secrets: readonly string[] },
): FoundBuild[] {
  const read = composeOf(stack, entry, { load, images: file.images });
  if ('failure' in read) return [];
  const { model, root, warnings } = read.parsed;
  const declaredFor = ({ image }: ServiceBuild): string | undefined =>
    Object.values(entry.images).find((name) => repositoryOf(name, file.images) === image);
  const builds = model ? buildsOf(root) : [];
  if (!model || builds.length === 0) return [];
  const { variables: known, unknown } = read.compose;
  // To find the builds that depend on a secret or unknown variable, parse the file again with other values for these
  // variables. A build whose settings come out different depends on one of them.
  const altered = Object.fromEntries([...secrets, ...unknown].map((name) => [name, `${known[name] ?? ''}x`]));
  const alteredCompose = { ...read.compose, variables: { ...known, ...altered }, unknown: [] };
  const buildsWithAltered = new Set(
    (Object.keys(altered).length > 0 ? buildsOf(parseCompose(alteredCompose).root) : builds).map(buildText),
  );
  const servicesWithEnvFileArgs = new Set(
    root.source.uses.filter(isArgumentFromFile).map(({ path: [, service] }) => service),
  );
  const refusalOf = (build: ServiceBuild): string | undefined => {
    if (servicesWithEnvFileArgs.has(build.service)) return ENV_FILE_IN_IMAGE;
    if (usesOutput(build, read.compose)) return SECRET_IN_IMAGE;
    const dependsOnSecret = !buildsWithAltered.has(buildText(build));
    return dependsOnSecret ? SECRET_IN_IMAGE : registryRefusal(build, file.build);
  };
  const isPushed = file.build?.registry !== undefined;
  const servicesWith = (image: string): string[] =>
    Object.entries(model.services)
      .filter(
        ([name, other]) =>
          !root.at('services').at(name).at('build').present &&
          entry.services[name]?.image === undefined &&
          normalImage(other.image) === normalImage(image),
      )
      .map(([name]) => name);
  return builds.map((build): FoundBuild => {
    const declared = declaredFor(build);
    const shared = { ...build, stack, file: read.compose.file, declared, warnings: [], servicesSharingImage: [] };
    if (declared !== undefined) return shared;
    const { contents, refusal } = secretsOf(build, entry, read);
    return {
      ...shared,
      refusal: refusalOf(build) ?? refusal,
      warnings: [
        ...warnings.filter(({ path: at }) => at.startsWith(`services.${build.service}.build.`)),
        ...(isPushed && build.build.pull ? [build.at.at('pull').problem(NO_PULL)] : []),
      ],
      secrets: contents,
      servicesSharingImage: isPushed || build.image === '' ? [] : servicesWith(build.image),
    };
  });
}

/** True if a compose object has an output among the values that decide what is built. */
function usesOutput({ service }: ServiceBuild, { given = [] }: StackCompose['compose']): boolean {
  return given.some(
    ({ path: [section, name, key] }) =>
      section === 'services' && name === service && ['build', 'image', 'platform'].includes(String(key)),
  );
}

const NO_PULL = 'has no effect on an image that is pushed to a registry';

/** Returns why an image can't be pushed to the environment's registry; undefined if it can, or if there is none. */
function registryRefusal(
  { build }: ServiceBuild,
  { registry, platforms = {} }: BuildSettings = {},
): string | undefined {
  if (registry === undefined) return undefined;
  if (build.secrets) return NO_SECRETS;
  if (build.platform === undefined || Object.keys(platformsFor(build.platform, platforms)).length > 0) return undefined;
  return `no node builds for ${build.platform}; add one to build.platforms in the environment file`;
}

/** Returns the builders of a service with a `platform`; all of them for other services. */
function platformsFor(wanted: string | undefined, platforms: DeclaredImage['platforms']): DeclaredImage['platforms'] {
  return Object.fromEntries(Object.entries(platforms).filter(([one]) => isSamePlatform(wanted ?? one, one)));
}

/** Returns the contents of a build's secrets. Those that are missing are left out, as inspectStacks reports them. */
function secretsOf(
  { build }: ServiceBuild,
  entry: StackEntry,
  { compose, parsed }: StackCompose,
): { contents?: DeclaredImage['secrets']; refusal?: string } {
  if (!build.secrets) return {};
  const contents: DeclaredImage['secrets'] = {};
  for (const [id, name] of Object.entries(build.secrets)) {
    const secret = ownValue(parsed.model?.secrets ?? {}, name);
    if (!secret) return { refusal: `${name} is not declared under secrets` };
    if (secret.external)
      return { refusal: `the secret ${name} is external, and swarm doesn't hand out its content; remove external` };
    const read = secret.file === undefined ? undefined : readBytes(besideCompose(compose, secret.file));
    const ofFile = read && 'bytes' in read ? contentText(read.bytes) : undefined;
    const content = ownValue(entry.secrets, name) ?? ofFile;
    if (content !== undefined) contents[id] = content;
  }
  return { contents };
}

/** Applies the settings under `build` of the environment file that count for all images. */
function withSharedSettings(image: DeclaredImage, settings: BuildSettings = {}): DeclaredImage {
  const { registry, platforms, rebuild, cacheGigabytes } = settings;
  const rebuilt = { ...(rebuild !== undefined && { rebuild }), ...image };
  if (image.repository !== undefined && !isBuiltOnNodes(image.repository)) return rebuilt;
  return {
    ...rebuilt,
    // With a registry, `build.platforms` isn't inherited: its nodes may build for other platforms than their own.
    platforms: { ...(registry === undefined && platforms), ...image.platforms },
    ...(cacheGigabytes !== undefined && { cacheGigabytes }),
  };
}

/**
 * Marks an image as taken from another environment, if this one has `build.from`.
 * @param repository of the image in that other environment
 */
function withOrigin(image: DeclaredImage, repository: string, { from }: BuildSettings = {}): DeclaredImage {
  if (from === undefined) return image;
  // Behind a loopback address, each swarm has a registry of its own. So the image is copied, as without a registry.
  const isCopied = isLoopbackRegistry(registryOf(repository));
  return {
    ...image,
    repository: isCopied ? repository.replace(registryOf(repository), NO_REGISTRY) : repository,
    dependsOn: [],
    from: { environment: from, repository },
  };
}

function isArgumentFromFile({ path: [section, , key, field], names }: VariableUse): boolean {
  return section === 'services' && key === 'build' && field === 'args' && names.some(isEnvFileName);
}

function buildText({ service, build, image }: ServiceBuild): string {
  return JSON.stringify([service, build, image]);
}

function declaredImage(
  { repository, tag, build }: PlannedImage,
  { registry, platforms = {}, dependsOn = [] }: BuildSettings = {},
  stacks: EnvironmentFile['stacks'],
): DeclaredImage {
  const { context, dockerfile, args, target, network, extra_hosts, platform, pull } = build;
  return {
    context,
    args,
    repository,
    ...(registry === undefined
      ? { platforms: {}, ...(platform !== undefined && { platform }), ...(pull && { pull }) }
      : { platforms: platformsFor(platform, platforms) }),
    ...(dockerfile !== undefined && { dockerfile }),
    ...(tag !== undefined && { tag }),
    ...(target !== undefined && { target }),
    ...(network !== undefined && { network }),
    ...(extra_hosts.length > 0 && { extraHosts: extra_hosts }),
    // Unknown stacks in `dependsOn` are reported once for `build`, not for each image.
    dependsOn: dependsOn.filter((name) => Object.hasOwn(stacks, name)),
  };
}

/** Reports an unreadable Dockerfile for every service that is built from it. */
function dockerfileProblems(
  { stack, service, image, at }: StackBuild,
  images: readonly PlannedImage[],
  runs: Readonly<Record<string, Readonly<Record<string, string>>>>,
): ComposeProblem[] {
  const planned = images.find(({ name }) => name === runs[stack]?.[service]);
  if (!planned) return [];
  const file = dockerfilePath(planned.build.context, planned.build.dockerfile);
  const read = readText(file);
  if ('text' in read) return [];
  const pulling = image === '' ? '' : `; to pull its image instead, set stacks.${stack}.services.${service}.image`;
  return [at.problem(`${file}: ${read.failure}${pulling}`)];
}
