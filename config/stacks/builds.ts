/** Plans the images of services with `build` in their compose file. */
import * as path from 'node:path';
import { isEnvFileName } from '../../core/compose/load/reading';
import { parseCompose } from '../../core/compose/parse';
import { planBuilds, type PlannedImage, type StackBuild } from '../../core/compose/plan-builds';
import { buildsOf, type ServiceBuild } from '../../core/compose/read/build';
import { type ComposeProblem, formatProblem, type Use } from '../../core/compose/yaml/source';
import { readBytes } from '../../core/read-text';
import type { EnvironmentFile } from '../schema';
import { composeOf, composeLoader, type LoadCompose } from './files';
import { repositoryOf } from './stack-images';

/** An image from `images` of the environment file, or one planned for a service with `build`. */
export type DeclaredImage = EnvironmentFile['images'][string] & {
  tag?: string;
  target?: string;
  network?: string;
  extraHosts?: string[];
};

/** An environment file in which every service with `build` refers to an entry of `images`. */
export type BuiltEnvironment = Omit<EnvironmentFile, 'images'> & { images: Record<string, DeclaredImage> };

export interface Builds {
  environment: BuiltEnvironment;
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
export function declareBuilds(
  file: EnvironmentFile,
  encrypted: readonly (readonly (string | number)[])[] = [],
  load: LoadCompose = composeLoader(),
): Builds {
  const { build, stacks } = file;
  const found = Object.entries(stacks).flatMap(([stack, entry]) => {
    const variables = encrypted.filter(
      ([room, name, kind]) => room === 'stacks' && name === stack && kind === 'variables',
    );
    const secrets = variables.map(([, , , variable]) => String(variable));
    return stackBuilds(stack, entry, { file, load, secrets });
  });
  const wanted = found.filter(({ refusal }) => refusal === undefined);
  const { images, runs, problems } = planBuilds(
    wanted.filter(({ declared }) => build && declared === undefined),
    build?.registry ?? '',
  );
  for (const { stack, service, declared } of wanted)
    if (declared !== undefined) runs[stack] = { ...runs[stack], [service]: declared };
  const entries = Object.entries(stacks).map(([stack, entry]) => {
    const services = Object.entries(runs[stack] ?? {}).map(([service, image]) => {
      return [service, { ...entry.services[service], image }] as const;
    });
    return [stack, { ...entry, services: { ...entry.services, ...Object.fromEntries(services) } }] as const;
  });
  const planned = images.map((image) => [image.name, declaredImage(image, build, stacks)] as const);
  const shown = found.flatMap(({ at, refusal }) => (refusal === undefined ? [] : [at.problem(refusal)]));
  const missing = wanted.flatMap((one) => contextProblems(one, images, runs));
  return {
    environment: {
      ...file,
      stacks: Object.fromEntries(entries),
      images: { ...file.images, ...Object.fromEntries(planned) },
    },
    problems: [...shown, ...problems, ...missing].map(formatProblem),
    warnings: found.flatMap(({ warnings }) => warnings.map(formatProblem)),
  };
}

const SHOWN =
  'contains an encrypted variable or an output, which could be read from the image; pass it to the container as a secret instead';

const FROM_FILE =
  'args contains a variable of a .env file, which could be read from the image; if it is no secret, set it under variables of the stack';

interface FoundBuild extends StackBuild {
  /** The entry of `images` that a variable of the compose file refers to. */
  declared?: string;
  /** Why it isn't built, if it depends on something secret. */
  refusal?: string;
  warnings: ComposeProblem[];
}

/** @param secrets names of encrypted variables */
function stackBuilds(
  stack: string,
  entry: EnvironmentFile['stacks'][string],
  { file, load, secrets }: { file: EnvironmentFile; load: LoadCompose; secrets: readonly string[] },
): FoundBuild[] {
  // Without `build` in the environment file, only entries of `images` can provide the image.
  if (!file.build && Object.keys(entry.images).length === 0) return [];
  const read = composeOf(stack, entry, { load, images: file.images, builds: true });
  if ('failure' in read) return [];
  const { model, root, warnings } = read.parsed;
  const builds = model ? buildsOf(root) : [];
  if (builds.length === 0) return [];
  const { variables: known, unknown } = read.compose;
  const others = Object.fromEntries([...secrets, ...unknown].map((name) => [name, `${known[name] ?? ''}x`]));
  const changed = { ...read.compose, variables: { ...known, ...others }, unknown: [] };
  const withOthers = new Set(
    (Object.keys(others).length > 0 ? buildsOf(parseCompose(changed).root) : builds).map(textOf),
  );
  const fromFiles = new Set(root.source.uses.filter(isArgumentFromFile).map(({ path: [, service] }) => service));
  const refusalOf = (build: ServiceBuild): string | undefined => {
    if (fromFiles.has(build.service)) return FROM_FILE;
    return withOthers.has(textOf(build)) ? undefined : SHOWN;
  };
  const found = builds.map((build): FoundBuild => {
    const declared = Object.values(entry.images).find((name) => repositoryOf(name, file.images) === build.image);
    return {
      ...build,
      stack,
      file: read.compose.file,
      declared,
      refusal: declared === undefined ? refusalOf(build) : undefined,
      warnings: warnings.filter(({ path: at }) => at.startsWith(`services.${build.service}.build.`)),
    };
  });
  return found.filter(({ declared }) => file.build !== undefined || declared !== undefined);
}

function isArgumentFromFile({ path: [section, , key, part], names }: Use): boolean {
  return section === 'services' && key === 'build' && part === 'args' && names.some(isEnvFileName);
}

function textOf({ service, build, image }: ServiceBuild): string {
  return JSON.stringify([service, build, image]);
}

function declaredImage(
  { repository, tag, build }: PlannedImage,
  { platforms = {}, dependsOn = [] }: Partial<NonNullable<EnvironmentFile['build']>> = {},
  stacks: EnvironmentFile['stacks'],
): DeclaredImage {
  const { context, dockerfile, args, target, network, extra_hosts } = build;
  return {
    context,
    args,
    repository,
    platforms,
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
function contextProblems(
  { stack, service, at }: StackBuild,
  images: readonly PlannedImage[],
  runs: Readonly<Record<string, Readonly<Record<string, string>>>>,
): ComposeProblem[] {
  const planned = images.find(({ name }) => name === runs[stack]?.[service]);
  if (!planned) return [];
  const file = path.join(planned.build.context, planned.build.dockerfile ?? 'Dockerfile');
  const read = readBytes(file);
  return 'bytes' in read ? [] : [at.problem(`${file}: ${read.failure}`)];
}
