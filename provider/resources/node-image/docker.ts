/**
 * Builds and lists images with the docker command of a machine. Unlike the Engine API, it uses BuildKit if the machine
 * has buildx, and the machine's logins for base images.
 */
import { stripVTControlCharacters } from 'node:util';
import { StepError } from '../../../core/errors';
import { type ExecOptions, type SshConnection } from '../../../core/ssh/session';
import { quote } from '../../../core/ssh/shell';
import { type Build } from './archive';

/** Lets `docker image prune --all` spare these images, which can't be pulled again. */
export const BUILT_LABEL = 'pulumi-swarm.built';
/** Versions of an image that stay on a machine, for rollbacks. */
const KEPT_VERSIONS = 5;
/** Lines of a failed build's output to show. */
const SHOWN_LINES = 10;
const LIST_SECONDS = 60;

/** @param archive the build context @throws StepError with the end of the builder's output */
export async function buildImage(
  ssh: SshConnection,
  { image, context, dockerfile, args }: Build,
  archive: Buffer,
  options: ExecOptions,
): Promise<void> {
  const step = `building ${context}`;
  const words = [
    `--tag=${image}`,
    `--file=${dockerfile}`,
    `--label=${BUILT_LABEL}=true`,
    ...Object.entries(args).map(([name, value]) => `--build-arg=${name}=${value}`),
  ];
  const command = `docker build --force-rm ${words.map(quote).join(' ')} - 2>&1`;
  const { code, stdout, stderr } = await ssh.exec(command, { ...options, step, stdin: archive });
  if (code === 0) return;
  const output = stripVTControlCharacters(stdout + stderr).trim();
  // Without buildx, the output has all steps, and the ids of their layers.
  const lines = output
    .slice(output.lastIndexOf('\nStep ') + 1)
    .split('\n')
    .filter((line) => !/^ *(--|$)/.test(line));
  throw new StepError({
    machine: ssh.machine,
    step,
    cause: lines.slice(-SHOWN_LINES).join('\n') || `docker build ended with status ${code}`,
    fix: output.includes('requires BuildKit')
      ? 'add docker-buildx (from Docker’s repository: docker-buildx-plugin) to hosts.packages'
      : `correct ${context}/${dockerfile} or its files, and check that ${ssh.machine} can pull its base images`,
  });
}

/** Lists the images that differ from `image` at most by their tag, the newest first. */
export async function versionsOf(ssh: SshConnection, image: string, signal: AbortSignal): Promise<string[]> {
  const repository = image.slice(0, image.lastIndexOf(':'));
  const command = `docker image ls --format '{{.Tag}}' ${quote(repository)}`;
  const tags = await ssh.run('listing its images', command, { signal, timeoutSeconds: LIST_SECONDS });
  return tags.split('\n').flatMap((tag) => (tag === '' ? [] : `${repository}:${tag}`));
}

/** Removes old versions of an image. @param previous the version that services still run */
export async function removeOldVersions(
  ssh: SshConnection,
  image: string,
  previous: string,
  signal: AbortSignal,
): Promise<void> {
  const old = [...new Set([image, previous, ...(await versionsOf(ssh, image, signal))])].slice(KEPT_VERSIONS);
  if (old.length === 0) return;
  // Docker refuses to remove an image that a container uses, which is no failure.
  await ssh.exec(`docker image rm ${old.map(quote).join(' ')}`, { step: 'removing old images', signal });
}
