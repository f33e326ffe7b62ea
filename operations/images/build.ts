/** Builds an image with the docker command of a machine, which unlike the Engine API can give secrets to BuildKit. */
import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import { contentBytes } from '../../core/compose/objects/content';
import { contextPaths } from '../../core/docker/build-context';
import { basesOf, buildKitFeatures } from '../../core/docker/dockerfile';
import { EngineApi } from '../../core/docker/engine-api';
import { DOCKERFILE, type ImageSource, tagOfSource } from '../../core/docker/image-source';
import { messageOf, StepError } from '../../core/errors';
import { packageManagerScript, reportWaiting } from '../../core/hosts/package-manager';
import { requireBytes } from '../../core/read-text';
import { isBuiltOnNodes, READ_CLIENT_CONFIGURATION, type RegistryLogin, withLogins } from '../../core/registries';
import { lastLines } from '../../core/ssh/output';
import { scriptCall } from '../../core/ssh/script';
import { type SshConnection } from '../../core/ssh/session';
import { type StepContext } from '../context';
import { explainBuildFailure, stepIn } from './build-output';
import buildScript from './build.sh';
import buildKitScript from './buildkit.sh';
import { sendContext } from './context';
import { BUILT_LABEL } from './stock';
import { sizeText } from '../../core/sizes';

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

/** Installs BuildKit's plugin if it is missing. @returns why the machine has no BuildKit; undefined if it has */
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
 * Builds an image, and then shrinks the build cache to its limit.
 * @param withoutBuildKit the result of {@link provideBuildKit}
 * @throws StepError with the end of the builder's output
 */
export async function buildImage(
  ssh: SshConnection,
  build: Build,
  withoutBuildKit: string | undefined,
  operation: StepContext,
): Promise<void> {
  const { image, context, dockerfile = DOCKERFILE, secrets = {}, seconds } = build;
  const { signal } = operation;
  const { machine } = ssh;
  const step = `building ${context}`;
  if (withoutBuildKit !== undefined) assertNeedsNoBuildKit(machine, build, withoutBuildKit);
  operation.status(`sending ${context} to ${machine}`);
  const repository = image.slice(0, image.lastIndexOf(':'));
  const { folder, bytes } = await sendContext(ssh, { context, dockerfile, repository }, { signal, seconds });
  assertUnchanged(build);
  const variables = {
    FOLDER: folder,
    BUILDKIT: withoutBuildKit === undefined ? '1' : '0',
    BASES: basesOf(requireBytes(join(context, dockerfile)).toString(), build.args).join(' '),
    PULL: build.pull === true || build.rebuild !== undefined ? 'yes' : '',
    LOGINS: await clientConfiguration(ssh, build, signal),
    SECRETS: Object.entries(secrets)
      .map(([id, content]) => `${id} ${contentBytes(content).toString('base64')}`)
      .join('\n'),
  };
  const { command, stdin } = scriptCall({ shell: 'bash', text: buildScript, variables, parameters: optionsOf(build) });
  const { code, stdout, stderr } = await ssh.exec(command, {
    stdin,
    step,
    signal,
    timeoutSeconds: seconds,
    onStdout: (line) => {
      const begun = stepIn(line);
      if (begun !== undefined) operation.status(`building on ${machine}: ${begun}`);
    },
  });
  if (withoutBuildKit === undefined) await limitCache(ssh, build, operation);
  if (code !== 0) {
    const failed = { machine, file: join(context, dockerfile), hosts: Object.keys(build.registries ?? {}) };
    throw new StepError({ machine, step, ...explainBuildFailure(stdout + stderr, failed) });
  }
  const builder = withoutBuildKit === undefined ? machine : `${machine} without BuildKit`;
  operation.info(`built on ${builder}; sent ${sizeText(bytes)} of ${context}`);
}

function optionsOf(build: Build): string[] {
  const { image, dockerfile = DOCKERFILE, args = {}, target, network, platform, extraHosts = [] } = build;
  const given = Object.entries({ tag: image, file: dockerfile, target, network, platform });
  return [
    ...given.flatMap(([name, value]) => (value === undefined ? [] : `--${name}=${value}`)),
    `--label=${BUILT_LABEL}=true`,
    ...Object.entries(args).map(([name, value]) => `--build-arg=${name}=${value}`),
    ...extraHosts.map((host) => `--add-host=${host}`),
  ];
}

function assertNeedsNoBuildKit(machine: string, { context, dockerfile, secrets = {} }: Build, reason: string): void {
  const file = join(context, dockerfile ?? DOCKERFILE);
  const features = buildKitFeatures(requireBytes(file).toString());
  if (Object.keys(secrets).length > 0) features.push('build secrets');
  if (features.length === 0) return;
  throw new StepError({
    machine,
    step: `building ${context}`,
    cause: `${file} needs BuildKit for ${features.join(', ')}, and that could not be installed: ${reason}`,
    fix: `install Docker’s plugin buildx on ${machine}, or choose another node under build.platforms`,
  });
}

/** The program has made the tag minutes ago, and a tag must always stand for the same content. @throws StepError */
export function assertUnchanged(build: ImageSource & Pick<Build, 'image'>): void {
  const { image, context, dockerfile = DOCKERFILE } = build;
  if (!isBuiltOnNodes(image) || image.endsWith(`:${tagOfSource(build)}`)) return;
  const [newest] = contextPaths(context, dockerfile)
    .map((place) => ({ place, status: lstatSync(join(context, place), { throwIfNoEntry: false }) }))
    .filter(({ status }) => !status?.isDirectory())
    .map(({ place, status }) => ({ place, time: status?.ctimeMs ?? Date.now() }))
    .sort((one, other) => other.time - one.time);
  throw new StepError({
    machine: image,
    step: `packing ${context}`,
    cause: `its files have changed during this run${newest ? `; the newest is ${newest.place}` : ''}`,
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
  const own = await ssh.run("reading the user's logins to registries", READ_CLIENT_CONFIGURATION, { signal });
  return withLogins(own, registries);
}

async function limitCache(ssh: SshConnection, { cacheGigabytes, seconds }: Build, context: StepContext): Promise<void> {
  const { signal } = context;
  await new EngineApi(ssh)
    .pruneBuildCache(cacheGigabytes * 1e9, { signal, timeoutSeconds: seconds })
    .catch((error: unknown) => {
      signal.throwIfAborted();
      context.warn(messageOf(error));
    });
}
