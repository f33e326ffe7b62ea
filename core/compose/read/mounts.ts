/** Reads and checks the `volumes` of a service, in the short and the long syntax. */
import * as path from 'node:path';
import type { MountModel } from '../model';
import { BIND_KEYS, MOUNT_KEYS, TMPFS_KEYS, VOLUME_OPTION_KEYS } from '../support/parts';
import { compact, type Cursor, present } from '../yaml/cursor';
import { readMode } from './file-mode';

const PROPAGATIONS = ['private', 'rprivate', 'shared', 'rshared', 'slave', 'rslave'] as const;

/**
 * Returns the mounts of a service from `volumes`, together with `tmpfsMounts`, in the long syntax, sorted by target.
 */
export function readMounts(volumes: Cursor, tmpfsMounts: readonly MountModel[]): MountModel[] {
  const mounts = [...present(volumes.items().map(readMount)), ...tmpfsMounts].sort((one, other) =>
    one.target < other.target ? -1 : 1,
  );
  mounts.forEach((mount, index) => {
    if (mounts[index - 1]?.target === mount.target) volumes.report(`${mount.target} is the target of two mounts`);
  });
  return mounts;
}

export function readMount(volume: Cursor): MountModel | undefined {
  const mount = typeof volume.value === 'object' ? readLong(volume) : readShort(volume);
  const problem = mount === undefined ? undefined : mountProblem(mount);
  if (problem === undefined) return mount;
  volume.report(problem);
  return undefined;
}

function mountProblem({ type, source, target, volume }: MountModel): string | undefined {
  if (volume?.subpath !== undefined) {
    if (source === undefined) return 'a subpath needs a source: the volume that contains it';
    if (/^\/|^\.\.(?:\/|$)/.test(path.normalize(volume.subpath)))
      return 'subpath leads out of the volume; write it without a leading / or ..';
  }
  if (!target.startsWith('/')) return `target ${target} is not an absolute path`;
  if (type === 'tmpfs' && source !== undefined) return 'a tmpfs mount has no source; remove it';
  return type === 'bind' && !source ? 'a bind mount needs a source' : undefined;
}

function readLong(volume: Cursor): MountModel | undefined {
  volume.support(MOUNT_KEYS);
  const type = volume.at('type').oneOf(['bind', 'volume', 'tmpfs'] as const);
  const target = volume.checked(volume.at('target').text(), 'target is missing');
  if (!volume.at('type').present) volume.report('type is missing: bind, volume or tmpfs');
  if (type === undefined || target === undefined) return undefined;
  for (const other of ['bind', 'volume', 'tmpfs']) {
    if (other !== type && volume.at(other).present) volume.at(other).report(`not allowed with type ${type}`);
  }
  const propagation = volume.at('bind').support(BIND_KEYS).at('propagation').oneOf(PROPAGATIONS);
  const options = volume.at('volume').support(VOLUME_OPTION_KEYS);
  const [nocopy, subpath] = [options.at('nocopy').flag() === true || undefined, options.at('subpath').text()];
  const tmpfs = volume.at('tmpfs').support(TMPFS_KEYS);
  const [size, mode] = [tmpfs.at('size').bytes(), readMode(tmpfs.at('mode'))];
  return compact<MountModel>({
    type,
    source: volume.at('source').text(),
    target: trimTarget(target),
    read_only: volume.at('read_only').flag() ?? false,
    bind: propagation === undefined ? undefined : { propagation },
    volume: nocopy || subpath ? compact({ nocopy, subpath }) : undefined,
    tmpfs: (size ?? mode) === undefined ? undefined : compact({ size, mode }),
  });
}

/** Reads `[source:]target[:options]`. A source that isn't a path is the name of a volume. */
function readShort(volume: Cursor): MountModel | undefined {
  const fields = (volume.text() ?? '').split(':');
  if (fields.some((field) => field === '') || fields.length > 3) {
    volume.report('is not a mount such as data:/var/lib/data:ro');
    return undefined;
  }
  const [first = '', target, options = ''] = fields;
  if (target === undefined) return { type: 'volume', target: trimTarget(first), read_only: false };
  const type = /^[./~]/.test(first) ? ('bind' as const) : ('volume' as const);
  const mount: MountModel = { type, source: first, target: trimTarget(target), read_only: false };
  for (const option of options === '' ? [] : options.split(',')) applyOption(volume, mount, option);
  return mount;
}

function applyOption(volume: Cursor, mount: MountModel, option: string): void {
  const propagation = PROPAGATIONS.find((candidate) => candidate === option);
  if (option === 'ro' || option === 'rw') mount.read_only = option === 'ro';
  else if (option === 'nocopy' && mount.type === 'volume') mount.volume = { nocopy: true };
  else if (propagation && mount.type === 'bind') mount.bind = { propagation };
  else if (['cached', 'consistent', 'delegated'].includes(option))
    volume.warn(`has no effect: ${option} is only for Docker Desktop on macOS`);
  else if (option === 'z' || option === 'Z')
    volume.warn('swarm does not relabel files for SELinux: if the nodes enforce it, label the files yourself');
  else volume.report(`unknown option ${option}; supported are ro, rw, nocopy (volumes) and propagation (binds)`);
}

/** Removes slashes at the end of a path in the container. */
export function trimTarget(target: string): string {
  let end = target.length;
  while (end > 1 && target[end - 1] === '/') end -= 1;
  return target.slice(0, end);
}
