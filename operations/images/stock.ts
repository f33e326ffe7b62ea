/** Lists and removes the images of a machine. */
import { normalImage, repositoryOf } from '../../core/compose/image';
import { scriptCall } from '../../core/ssh/script';
import { type SshConnection } from '../../core/ssh/session';
import { KEPT_RELEASES } from '../../core/swarm/releases/history';
import { ignoreNotFound } from '../access/services';
import { type Stock } from './plan';
import removeScript from './remove.sh';
import { ImageStore } from './transfer/store';

const LIST_SECONDS = 60;

/** Returns a machine's platform, and whether the machine has the image. */
export async function stockOf(ssh: SshConnection, image: string, signal: AbortSignal): Promise<Stock> {
  const store = ImageStore.of(ssh);
  const [platform, found] = await Promise.all([
    platformOf(store, signal),
    store.inspect(image, signal).catch(ignoreNotFound),
  ]);
  return { platform, hasImage: found !== undefined };
}

/** Lists a machine's images that differ from `image` at most by their tag, the newest first. */
export async function versionsOf(ssh: SshConnection, image: string, signal: AbortSignal): Promise<string[]> {
  const listed = repositoryOf(normalImage(image));
  const images = await ImageStore.of(ssh).api.images({ reference: [listed] }, { signal, timeoutSeconds: LIST_SECONDS });
  const names = images.flatMap(({ RepoTags }) => RepoTags ?? []).filter((name) => name.startsWith(`${listed}:`));
  return names.map((name) => repositoryOf(image) + name.slice(listed.length));
}

/**
 * Uses the engine's architecture, as a 64-bit kernel may run a 32-bit system. For 32-bit ARM, adds the variant from the
 * kernel's architecture, as only that tells ARMv6 from ARMv7.
 */
async function platformOf(store: ImageStore, signal: AbortSignal): Promise<string> {
  const { Arch } = await store.version(signal);
  if (Arch !== 'arm') return `linux/${Arch}`;
  return `linux/arm/v${/^armv([56])/.exec((await store.api.info({ signal })).Architecture)?.[1] ?? 7}`;
}

/**
 * Removes the old tags of an image. Keeps KEPT_RELEASES of them: `image`, `previous`, and then the newest.
 * @param previous the version that services still run
 */
export async function removeOldVersions(
  ssh: SshConnection,
  image: string,
  previous: string,
  signal: AbortSignal,
): Promise<void> {
  const versions = await versionsOf(ssh, image, signal);
  const old = [...new Set([image, previous, ...versions])].slice(KEPT_RELEASES);
  if (old.length === 0) return;
  const { command, stdin } = scriptCall({ shell: 'sh', text: removeScript, parameters: old });
  await ssh.exec(command, { stdin, step: 'removing old images', signal });
}
