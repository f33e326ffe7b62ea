/** Converts the service keys `tmpfs` and `shm_size`, which docker stack deploy ignores, to mounts. */
import type { MountModel, TmpfsModel } from '../model';
import { parseBytes } from '../units';
import { type Cursor, present } from '../yaml/cursor';
import { trimTarget } from './mounts';

/** Options that Docker gives every tmpfs. */
const DEFAULTS = ['nosuid', 'nodev', 'defaults', 'uid=0', 'gid=0'];

export function readTmpfs(service: Cursor): MountModel[] {
  const tmpfs = service.at('tmpfs');
  const entries = Array.isArray(tmpfs.value) ? tmpfs.items() : [tmpfs];
  const size = service.at('shm_size').bytes();
  const shared: MountModel[] = size ? [{ type: 'tmpfs', target: '/dev/shm', read_only: false, tmpfs: { size } }] : [];
  return [...present(entries.map(readEntry)), ...shared];
}

/** Reads `path` or `path:option,option`. */
function readEntry(entry: Cursor): MountModel | undefined {
  const text = entry.text();
  if (text === undefined) return undefined;
  const [target = '', ...rest] = text.split(':');
  if (!target.startsWith('/')) {
    entry.report(`${entry.quoted} is not an absolute path`);
    return undefined;
  }
  const mount: MountModel = { type: 'tmpfs', target: trimTarget(target), read_only: false };
  const tmpfs: TmpfsModel = {};
  for (const option of rest.join(':').split(',').filter(Boolean)) {
    const size = parseBytes(/^size=(.+)$/.exec(option)?.[1] ?? '');
    const mode = /^mode=0?([0-7]{1,4})$/.exec(option)?.[1];
    if (size !== undefined) tmpfs.size = size;
    else if (mode !== undefined) tmpfs.mode = Number.parseInt(mode, 8);
    else if (option === 'ro' || option === 'rw') mount.read_only = option === 'ro';
    else if (option === 'exec') tmpfs.exec = true;
    else if (option === 'noexec') delete tmpfs.exec;
    else if (!DEFAULTS.includes(option))
      entry.report(`swarm cannot set the option ${option}; it takes size in bytes, mode, ro and exec`);
  }
  return Object.keys(tmpfs).length > 0 ? { ...mount, tmpfs } : mount;
}
