/**
 * Compares the files that a service's running image and its next image have in a `VOLUME`. If they differ, the kept
 * mount would hide the next image's files, and the user has to decide (core/swarm/data/undecided.ts).
 */
import { homesOf, type Inventory } from '../../core/swarm/data/inventory';
import type { InheritedVolume } from '../../core/swarm/data/undecided';
import { imageOf } from '../../core/swarm/specs';
import type { ConnectedMachine } from '../access/access';
import type { Logins } from '../access/registry-logins';
import type { StepContext } from '../context';
import { digestOf } from './copy';
import { inspectPaths } from './files';
import type { NodeReader } from './reader';
import { withIdleContainer } from './secure';

/** True if the next image has files at the path, and other ones than the running image. False if no node can tell. */
export async function bringsOtherFiles(
  { running, next, path }: InheritedVolume,
  inventory: Inventory,
  { reader, logins }: { reader: NodeReader; logins: Logins },
  context: StepContext,
): Promise<boolean> {
  const node = homesOf(running, inventory).find(({ ID }) => inventory.disks.has(ID));
  const image = imageOf(next);
  const runningImage = imageOf(running.Spec);
  if (!node || !inventory.images.has(image) || !inventory.images.has(runningImage)) return false;
  const machine = await reader.connect(node);
  const files = await hashOfFiles(machine, image, path, logins, context);
  return files !== '' && files !== (await hashOfFiles(machine, runningImage, path, logins, context));
}

/**
 * Returns a hash of the files that an image has at a path; '' if it has none. It creates a container with a new volume
 * at the path, as Docker then copies the image's files into that volume.
 */
async function hashOfFiles(
  machine: ConnectedMachine,
  image: string,
  path: string,
  logins: Logins,
  context: StepContext,
): Promise<string> {
  const { ssh } = machine;
  const mount = { Type: 'volume', Target: path };
  const hash = await withIdleContainer(machine, { image, mount, logins }, path, context, async (folder) => {
    const found = await inspectPaths(ssh, new Map([[folder, '']]), context.signal);
    return found.get(folder)?.content === 'files' ? digestOf({ ssh, path: folder }, context.signal) : '';
  });
  return hash ?? '';
}
