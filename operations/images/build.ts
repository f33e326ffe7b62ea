/** Builds an image with the docker command of a machine, which unlike the Engine API can give secrets to BuildKit. */
import { lstatSync } from 'node:fs';
import { basename, join } from 'node:path';
import { repositoryOf } from '../../core/compose/image';
import { contentBytes } from '../../core/compose/objects/content';
import { contextPaths, DOCKERFILE, dockerfilePath, readRules } from '../../core/docker/build/build-context';
import { buildKitFeatures } from '../../core/docker/build/dockerfile';
import { basesOf, withImages } from '../../core/docker/build/dockerfile-images';
import { EngineApi } from '../../core/docker/engine-api';
import { type ImageSource, tagOfSource } from '../../core/docker/build/image-source';
import { isConnectionFailure, messageOf, StepError } from '../../core/errors';
import { packageManagerScript, reportWaiting } from '../../core/hosts/package-manager';
import { requireText } from '../../core/read-text';
import { isBuiltOnNodes, READ_CLIENT_CONFIGURATION, type RegistryLogin, withLogins } from '../../core/registries';
import type { ExecResult } from '../../core/ssh/channel';
import { lastLines } from '../../core/ssh/output';
import { scriptCall } from '../../core/ssh/script';
import type { SshConnection } from '../../core/ssh/session';
import { BASES_LABEL } from '../../core/swarm/releases/downgrades';
import type { StepContext } from '../context';
import { explainBuildFailure, stepIn } from './build-output';
import buildScript from './build.sh';
import buildKitScript from './buildkit.sh';
import { sendContext } from './context';
import { BUILT_LABEL, ImageStore } from './transfer/store';
import { sizeText } from '../../core/text/sizes';

export interface Build extends ImageSource {
  /** Name and tag. */
  image: string;
  secrets?: Readonly<Record<string, string>>;
  /** True to pull base images although the builder has them. `rebuild` implies it. */
  pull?: boolean;
  /** Logins for base images, by host. */
  registries?: Readonly<Record<string, RegistryLogin>>;
  cacheGigabytes: number;
  /** Time limit of each step. */
  seconds: number;
}

/** Installs BuildKit's plugin. @returns why the machine has no BuildKit; undefined if it has */
export async function provideBuildKit(
  ssh: SshConnection,
  timeoutSeconds: number,
  context: StepContext,
): Promise<string | undefined> {
  const { command, stdin } = scriptCall({ shell: 'sh', text: packageManagerScript + buildKitScript });
  const { code, stderr } = await ssh.exec(command, {
    stdin,
    step: 'installing BuildKit',
    timeoutSeconds,
    signal: context.signal,
    onStderr: reportWaiting(context),
    onStdout: (line) => {
      if (line.startsWith('installing ')) context.status(`${ssh.machine}: ${line}`);
    },
  });
  return code === 0
    ? undefined
    : lastLines(stderr.replaceAll(/^W: .*/gm, '')) || `its installation ended with status ${code}`;
}

/**
 * Sends the build context to a machine, and builds the image there.
 *
 * The first try assumes BuildKit, as asking for it would take a second. If BuildKit is missing, it is installed; if
 * that fails, the legacy builder builds.
 * @param provide calls {@link provideBuildKit}
 * @throws StepError with the end of the builder's output
 */
export async function buildImage(
  ssh: SshConnection,
  build: Build,
  provide: () => Promise<string | undefined>,
  operation: StepContext,
): Promise<void> {
  const { image, context, dockerfile = DOCKERFILE, args = {}, bases = {}, secrets = {}, seconds } = build;
  const { signal } = operation;
  const { machine } = ssh;
  const step = buildStep(build);
  const file = dockerfilePath(context, dockerfile);
  operation.status(`sending ${context} to ${machine}`);
  const [{ folder, bytes }, logins, { Version }] = await Promise.all([
    sendContext(ssh, { context, dockerfile, repository: repositoryOf(image) }, { signal, seconds }),
    clientConfiguration(ssh, build, signal),
    ImageStore.of(ssh).version(signal),
  ]);
  const text = requireText(file);
  assertUnchanged(build);
  const pulls = pullsOf(build, text, Version);
  const variables = {
    ...pulls.variables,
    FOLDER: folder,
    DOCKERFILE: withImages(text, args, bases),
    RULES: readRules(context, dockerfile),
    LOGINS: logins,
    SECRETS: Object.entries(secrets)
      .map(([id, content]) => `${id} ${contentBytes(content).toString('base64')}`)
      .join('\n'),
  };
  const onStdout = (line: string): void => {
    const begun = stepIn(line);
    if (begun !== undefined) operation.status(`building on ${machine}: ${begun}`);
  };
  const run = (BUILDKIT: '0' | '1'): Promise<ExecResult> => {
    const parameters = [...optionsOf(build), ...basesLabel(build, text), ...pulls.options];
    const call = scriptCall({ shell: 'bash', text: buildScript, variables: { ...variables, BUILDKIT }, parameters });
    return ssh.exec(call.command, { stdin: call.stdin, step, signal, timeoutSeconds: seconds, onStdout });
  };
  let result = await run('1');
  let whyNoBuildKit: string | undefined;
  if (result.code !== 0 && result.stdout.includes(NO_BUILDKIT)) {
    whyNoBuildKit = await provide();
    if (whyNoBuildKit !== undefined) assertNeedsNoBuildKit(machine, build, whyNoBuildKit);
    result = await run(whyNoBuildKit === undefined ? '1' : '0');
  }
  if (result.code !== 0) {
    const failed = { machine, file, text, hosts: Object.keys(build.registries ?? {}) };
    throw new StepError({ subject: machine, step, ...explainBuildFailure(result.stdout + result.stderr, failed) });
  }
  const builder = whyNoBuildKit === undefined ? machine : `${machine} without BuildKit`;
  operation.info(`built on ${builder}; sent ${sizeText(bytes)} of ${context}`);
}

/** Names a build by its context, or by its image if the context is the project. */
export function buildStep({ context, image }: Pick<Build, 'context' | 'image'>): string {
  return `building ${context === '.' ? basename(repositoryOf(image)) : context}`;
}

/** Source: docker/cli, cmd/docker/builder.go. */
const NO_BUILDKIT = 'BuildKit is enabled but the buildx component is missing';

/**
 * Decides how the base images are pulled. Normally `docker build` pulls them itself. In two cases the script pulls them
 * through the engine beforehand (variable BASES):
 * - With Docker 19 and 20, whose BuildKit can't pull from a registry without TLS.
 * - If the newest bases are wanted, and some bases are images that this project builds, which --pull would try to pull.
 */
function pullsOf(
  { args, target = '', bases = {}, pull, rebuild }: Build,
  dockerfile: string,
  version: string,
): { variables: Record<'BASES' | 'PULL', string>; options: string[] } {
  const wantsNewest = pull === true || rebuild !== undefined;
  const byEngine = /^(19|20)\./.test(version) || (wantsNewest && Object.keys(bases).length > 0);
  const pulled = byEngine ? basesOf(dockerfile, args, target).filter((base) => !Object.hasOwn(bases, base)) : [];
  return {
    variables: { BASES: pulled.join(' '), PULL: wantsNewest ? 'yes' : '' },
    options: wantsNewest && !byEngine ? ['--pull'] : [],
  };
}

/**
 * Returns the option for a label that lists the base images from registries. An image whose bases are all built by this
 * project gets no such option, so that it inherits their label.
 */
function basesLabel({ args, target = '', bases = {} }: Build, dockerfile: string): string[] {
  const all = basesOf(dockerfile, args, target);
  const pulled = all.filter((base) => !Object.hasOwn(bases, base));
  return pulled.length === 0 && all.length > 0 ? [] : [`--label=${BASES_LABEL}=${pulled.sort().join()}`];
}

function optionsOf(build: Build): string[] {
  const { image, args = {}, target, network, platform, extraHosts = [] } = build;
  const given = Object.entries({ tag: image, target, network, platform });
  return [
    ...given.flatMap(([name, value]) => (value === undefined ? [] : `--${name}=${value}`)),
    `--label=${BUILT_LABEL}=true`,
    ...Object.entries(args).map(([name, value]) => `--build-arg=${name}=${value}`),
    ...extraHosts.map((host) => `--add-host=${host}`),
  ];
}

function assertNeedsNoBuildKit(machine: string, { context, dockerfile, secrets = {} }: Build, reason: string): void {
  const file = dockerfilePath(context, dockerfile);
  const features = buildKitFeatures(requireText(file));
  if (Object.keys(secrets).length > 0) features.push('build secrets');
  if (features.length === 0) return;
  throw new StepError({
    subject: machine,
    step: `building ${context}`,
    cause: `${file} needs BuildKit for ${features.join(', ')}, and that could not be installed: ${reason}`,
    fix: `install Docker’s plugin buildx on ${machine}, or choose another node under build.platforms`,
  });
}

/**
 * Checks that the build context still matches the image's tag. The Pulumi program computed the tag from the files,
 * maybe minutes ago, and a tag must always stand for the same content.
 * @throws StepError
 */
export function assertUnchanged(build: ImageSource & Pick<Build, 'image'>): void {
  const { image, context, dockerfile = DOCKERFILE } = build;
  if (!isBuiltOnNodes(image) || image.endsWith(`:${tagOfSource(build)}`)) return;
  const [newest] = contextPaths(context, dockerfile)
    .map((path) => ({ path, status: lstatSync(join(context, path), { throwIfNoEntry: false }) }))
    .filter(({ status }) => !status?.isDirectory())
    .map(({ path, status }) => ({ path, time: status?.ctimeMs ?? Date.now() }))
    .sort((one, other) => other.time - one.time);
  throw new StepError({
    subject: image,
    step: `packing ${context}`,
    cause: `its files have changed during this run${newest ? `; the newest is ${newest.path}` : ''}`,
    fix: 'run it again; list files that keep changing in .dockerignore',
  });
}

/** Returns the user's config.json with the logins of the build; empty if it has none. Secret. */
async function clientConfiguration(
  ssh: SshConnection,
  { registries = {} }: Build,
  signal: AbortSignal,
): Promise<string> {
  if (Object.keys(registries).length === 0) return '';
  const ofUser = await ssh.run("reading the user's logins to registries", READ_CLIENT_CONFIGURATION, { signal });
  return withLogins(ofUser, registries);
}

/** Shrinks the build cache to its limit. A failure is a warning. */
export async function limitCache(
  ssh: SshConnection,
  { cacheGigabytes, seconds }: Build,
  context: StepContext,
): Promise<void> {
  const { signal } = context;
  await new EngineApi(ssh)
    .pruneBuildCache(cacheGigabytes * 1e9, { signal, timeoutSeconds: seconds })
    .catch((error: unknown) => {
      signal.throwIfAborted();
      // A lost connection to the builder is reported by the build or the copy.
      if (!isConnectionFailure(error)) context.warn(messageOf(error));
    });
}
