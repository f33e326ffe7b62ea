/** Lists and removes the images of a machine. */
import { repositoryOf } from '../../core/compose/image';
import { scriptCall } from '../../core/ssh/script';
import { type SshConnection } from '../../core/ssh/session';
import { quote } from '../../core/ssh/shell';
import { KEPT_RELEASES } from '../../core/swarm/releases/history';
import { type Stock } from './plan';
import removeScript from './remove.sh';

/** Lets `docker image prune --all` spare these images, which can't be pulled again. */
export const BUILT_LABEL = 'pulumi-swarm.built';
const LIST_SECONDS = 60;

/** Returns a machine's platform, and its images that differ from `image` at most by their tag. */
export async function stockOf(ssh: SshConnection, image: string, signal: AbortSignal): Promise<Stock> {
  const repository = repositoryOf(image);
  // The engine's architecture, as a 64-bit kernel may run a 32-bit system. Only the kernel tells ARMv6 from ARMv7.
  const command = `docker version --format '{{.Server.Arch}}' && uname -m && docker image ls --format '{{.Tag}}' ${quote(repository)}`;
  const output = await ssh.run('listing its images', command, { signal, timeoutSeconds: LIST_SECONDS });
  const [architecture = '', processor = '', ...tags] = output.trim().split('\n');
  const variant = architecture === 'arm' ? `/v${/^armv([56])/.exec(processor)?.[1] ?? 7}` : '';
  return { platform: `linux/${architecture}${variant}`, versions: tags.map((tag) => `${repository}:${tag}`) };
}

const LAYERS = `docker image inspect --format '{{join .RootFS.Layers " "}}'`;

/** Returns the digests of an image's layers, the lowest first. */
export async function layersOf(ssh: SshConnection, image: string, signal: AbortSignal): Promise<string[]> {
  const command = `${LAYERS} ${quote(image)}`;
  return digestsIn(await ssh.run(`inspecting ${image}`, command, { signal, timeoutSeconds: LIST_SECONDS }));
}

/** Returns the layers of each image of a machine. An image that can't be inspected is left out. */
export async function allLayers(ssh: SshConnection, signal: AbortSignal): Promise<string[][]> {
  const command = `docker image ls --quiet | sort -u | xargs -r ${LAYERS}`;
  const { stdout } = await ssh.exec(command, { step: 'listing its layers', signal });
  return stdout.split('\n').map(digestsIn);
}

function digestsIn(text: string): string[] {
  return text.match(/sha256:[0-9a-f]{64}/g) ?? [];
}

/** Removes old versions of an image. @param previous the version that services still run */
export async function removeOldVersions(
  ssh: SshConnection,
  image: string,
  previous: string,
  signal: AbortSignal,
): Promise<void> {
  const { versions } = await stockOf(ssh, image, signal);
  const old = [...new Set([image, previous, ...versions])].slice(KEPT_RELEASES);
  if (old.length === 0) return;
  const { command, stdin } = scriptCall({ shell: 'sh', text: removeScript, parameters: old });
  await ssh.exec(command, { stdin, step: 'removing old images', signal });
}
