/** Finds out what the paths that a compose file mounts stand for. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import * as path from 'node:path';
import { besideCompose } from '../../../../core/compose/files';
import { isAnonymous, type MountKind, normalPath, type PathMount, pathMounts } from '../../../../core/compose/mounted';
import { listMounted } from '../../../../core/compose/mounted/listing';
import { readBuild } from '../../../../core/compose/read/build';
import type { Cursor } from '../../../../core/compose/yaml/cursor';
import { contextPaths, dockerfilePath } from '../../../../core/docker/build-context';
import { copiesOf } from '../../../../core/docker/dockerfile';
import { readSource } from '../../../../core/read-text';
import { grouped } from '../../../../core/records';
import { isIgnored } from '../../init/gitignore';

/** A path that services mount. */
export interface MountedPath {
  /** As it is written in the environment file and in flags. */
  path: string;
  /** Such as `web:/app`. */
  targets: string[];
  /** Undefined if it needs no line: a file that is only read, or a path on the nodes. */
  kind?: MountKind;
  reason: string;
  /** True if `kind` is only likely, and the user has to say. */
  isGuess?: boolean;
  /** Why no kind is right, unless the user says so. */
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

function judge(file: string, root: Cursor, place: string, mounts: readonly PathMount[]): Finding {
  const [first] = mounts;
  if (first && isAnonymous(first.mount)) return judgeAnonymous(root.at('services').at(first.service), first);
  if (place.startsWith('/')) return { reason: 'it is on the nodes' };
  const isWritable = mounts.some(({ mount }) => !mount.read_only);
  // What a service only reads from a home folder would be missing in a volume. The parser refuses it.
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
    return { kind: 'data', reason: 'its name or place is one for data', isGuess: true };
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

/** Docker compose hands such a volume on to the next container, and swarm doesn't. */
function judgeAnonymous(service: Cursor, { mount }: PathMount): Finding {
  const deploy = service.at('deploy');
  const isSingle = [service.at('scale'), deploy.at('replicas')].every((count) => (count.plain() ?? '1') === '1');
  // It only keeps a mount of the sources from hiding the image's folder, and must follow the image.
  const isMask = /\/(node_modules|vendor|\.venv|\.next|dist|build|target)$/.test(mount.target);
  const isKept = isSingle && !deploy.at('mode').present && !isMask && !mount.read_only;
  return { kind: isKept ? 'data' : undefined, reason: 'it is a volume' };
}

function isEmpty(folder: string): boolean {
  try {
    return readdirSync(folder).every((name) => /^\.(git(keep|ignore)|keep|DS_Store)$/.test(name));
  } catch {
    // A database on this computer keeps its folder to itself.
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
