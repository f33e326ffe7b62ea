/** Classifies the paths that a compose file mounts: as data, as content for the nodes, or as source code. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import * as path from 'node:path';
import { besideCompose } from '../../../../core/compose/files';
import { isAnonymous, type MountKind, normalPath, type PathMount, pathMounts } from '../../../../core/compose/mounted';
import { listMounted } from '../../../../core/compose/mounted/listing';
import { readBuild } from '../../../../core/compose/read/build';
import type { Cursor } from '../../../../core/compose/yaml/cursor';
import { contextPaths, dockerfilePath } from '../../../../core/docker/build/build-context';
import { copiesOf } from '../../../../core/docker/build/dockerfile';
import { readSource } from '../../../../core/read-text';
import { grouped } from '../../../../core/records';
import { holdsCode } from '../../../../core/swarm/data/paths';
import { isIgnored } from '../../init/gitignore';

/** A path that services mount. */
export interface MountedPath {
  /** As it is written in the environment file and in flags. */
  path: string;
  /** Such as `web:/app`. */
  targets: string[];
  /** Undefined if the path needs no entry under `mounts`: a file that is only read, or a path on the nodes. */
  kind?: MountKind;
  reason: string;
  /** True if `kind` is only likely, and the user has to confirm it. */
  isGuess?: boolean;
  /** Why `add` refuses the path, unless a flag names its kind. */
  problem?: string;
  isFile?: boolean;
}

type Finding = Omit<MountedPath, 'path' | 'targets'>;

/** Returns the usual spelling of a path in compose files: `./data`. */
export function writtenPath(place: string): string {
  return normalPath(place).replace(/^(?![/~]|\.\.?(\/|$)|[\w-]+:\/)/, './');
}

/** @param file path of the compose file */
export function mountedPaths(file: string, root: Cursor): MountedPath[] {
  return [...grouped(pathMounts(root.at('services')), (mount) => mount.path)].map(([place, mounts]) => ({
    path: writtenPath(place),
    targets: mounts.map(({ service, mount }) => `${service}:${mount.target}`),
    ...judge(file, root, place, mounts),
  }));
}

/**
 * Guesses the kind of a path, and prefers `data`, as only a volume keeps the files that a service writes. Examples:
 * - `./uploads:/app/uploads` is data: for certain if the folder is empty or missing, and otherwise likely, by its name.
 * - `./src:/app/src` is likely source if the Dockerfile has `COPY . /app`.
 * - `./site:/www:ro` is content, as the service only reads it.
 */
function judge(file: string, root: Cursor, place: string, mounts: readonly PathMount[]): Finding {
  const [first] = mounts;
  if (first && isAnonymous(first.mount)) return judgeAnonymous(root.at('services').at(first.service), first);
  if (place.startsWith('/')) return { reason: 'it is on the nodes' };
  const isWritable = mounts.some(({ mount }) => !mount.read_only);
  // A read-only path in a home folder gets no kind, as a volume would lack its files. The parser refuses such a mount.
  if (place.startsWith('~'))
    return { kind: isWritable ? 'data' : undefined, reason: 'it is in a home folder', isGuess: isWritable };
  const onDisk = besideCompose({ file }, place);
  if (!existsSync(onDisk)) {
    // Docker compose would create an empty folder, also where a file was forgotten.
    const mayBeFile = !isWritable || /^\.|\.(?!d$)\w+$/.test(path.basename(place));
    return mayBeFile ? { reason: 'it is missing' } : { kind: 'data', reason: 'it does not exist yet' };
  }
  if (!statSync(onDisk).isDirectory()) return { ...judgeFile(onDisk, isWritable), isFile: true };
  if (isWritable && isEmpty(onDisk)) return { kind: 'data', reason: 'it is empty' };
  // First the signs of data: any other answer would lose what the service writes.
  if (isWritable && isIgnored(onDisk)) return { kind: 'data', reason: 'git ignores it', isGuess: true };
  if (isWritable && [place, ...mounts.map(({ mount }) => mount.target)].some((one) => FOR_DATA.test(one)))
    return { kind: 'data', reason: 'its name or mount point is typical of data', isGuess: true };
  if (mounts.every(({ service, mount }) => isInImage(file, root.at('services').at(service), onDisk, mount.target)))
    return { kind: 'source', reason: 'the Dockerfile copies it there', isGuess: true };
  if (!isWritable) return { kind: 'content', reason: 'it is only read' };
  return 'failure' in listMounted(onDisk, true)
    ? { kind: 'data', reason: 'it cannot be sent to the nodes', isGuess: true }
    : { kind: 'content', reason: 'it has a few files', isGuess: true };
}

const FOR_DATA = /^\/var\/(lib|log)\/|(data|(^|[/_-])(db|uploads?|media|storage|logs?|backups?|files|cache))$/i;

/** A config can't be written to, and a volume can't be a single file. */
function judgeFile(file: string, isWritable: boolean): Finding {
  if (!isWritable) return { reason: 'it is a file' };
  const read = readSource(file);
  const isText = 'text' in read && read.text.trim() !== '' && !read.text.includes('\0');
  if (isText && !/\.(db|log|sqlite\d?)$/.test(file)) return { kind: 'content', reason: 'it is a file' };
  return {
    reason: 'it is a file',
    problem: 'it looks like a file that the service writes to, but swarm can only keep folders',
  };
}

/** Docker compose reuses an anonymous volume for the next container. Swarm doesn't, so the data needs a named volume. */
function judgeAnonymous(service: Cursor, { mount }: PathMount): Finding {
  const deploy = service.at('deploy');
  const isSingle = [service.at('scale'), deploy.at('replicas')].every((count) => (count.plain() ?? '1') === '1');
  // Such a volume only keeps mounted sources from hiding a folder of the image. Its files must change with the image.
  const isMask = holdsCode(mount.target);
  const isKept = isSingle && !deploy.at('mode').present && !isMask && !mount.read_only;
  return { kind: isKept ? 'data' : undefined, reason: 'it is a volume' };
}

function isEmpty(folder: string): boolean {
  try {
    return readdirSync(folder).every((name) => /^\.(git(keep|ignore)|keep|DS_Store)$/.test(name));
  } catch {
    // The folder of a local database is often readable only by the database's user.
    return false;
  }
}

/** Returns true if the service's Dockerfile copies the folder to the place where it is mounted. */
function isInImage(file: string, service: Cursor, folder: string, target: string): boolean {
  const build = readBuild(service.at('build'));
  if (!build) return false;
  const { dockerfile = 'Dockerfile' } = build;
  const context = besideCompose({ file }, build.context);
  const read = readSource(dockerfilePath(context, dockerfile));
  const isCopied = ('text' in read ? copiesOf(read.text) : []).some(({ source, destination }) => {
    const below = path.relative(path.join(context, source), folder);
    return !below.startsWith('..') && path.posix.join(destination, below) === target;
  });
  const inContext = path.relative(context, folder);
  return (
    isCopied && contextPaths(context, dockerfile).some((one) => inContext === '' || one.startsWith(`${inContext}/`))
  );
}
