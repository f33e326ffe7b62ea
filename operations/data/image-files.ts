/** Compares the files that two images bring in a `VOLUME` (core/swarm/data/undecided.ts). */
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
  const [image, before] = [imageOf(next), imageOf(running.Spec)];
  if (!node || !inventory.images.has(image) || !inventory.images.has(before)) return false;
  const machine = await reader.connect(node);
  const files = await hashOfFiles(machine, image, path, logins, context);
  return files !== '' && files !== (await hashOfFiles(machine, before, path, logins, context));
}

/** Returns an empty text if the image has no files at the path. Docker copies them into the volume of a new container. */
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
