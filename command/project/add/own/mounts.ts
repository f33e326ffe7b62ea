/**
 * Proposes to `add` what each path that a compose file mounts should become on the swarm, whose nodes don't have the
 * files of this computer. The kinds are `data` (a volume), `content` (files that are sent to the nodes, read-only) and
 * `source` (the mount is left out, as the image has the files).
 */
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
import { isIgnored } from '../../init/gitignore';

/** A path that services mount. */
export interface MountedPath {
  /** As it is written in the environment file and in flags: `./uploads`, or `web:/data` for an unnamed volume. */
  path: string;
  /** The services and mount points, such as `web:/app`. */
  targets: string[];
  /** Undefined if the path needs no entry under `mounts`: a file that is only read, or a path on the nodes. */
  kind?: MountKind;
  /** Why the path has this kind, in words for the user. */
  reason: string;
  /** True if `kind` is only likely, and the user has to confirm it. */
  isGuess?: boolean;
  /** Why `add` refuses the path, unless a flag names its kind. */
  problem?: string;
  isFile?: boolean;
}

type Classification = Omit<MountedPath, 'path' | 'targets'>;

/**
 * Returns the usual spelling of a path in compose files: `data` becomes `./data`. These get no `./`: `/srv`, `~/data`,
 * `.`, `../data`, and `web:/data` for an unnamed volume.
 */
export function writtenPath(mounted: string): string {
  return normalPath(mounted).replace(/^(?![/~]|\.\.?(\/|$)|[\w-]+:\/)/, './');
}

/**
 * Lists each mounted path once, with its proposed kind.
 * @param file path of the compose file
 */
export function mountedPaths(file: string, root: Cursor): MountedPath[] {
  return [...grouped(pathMounts(root.at('services')), (mount) => mount.path)].map(([mounted, mounts]) => ({
    path: writtenPath(mounted),
    targets: mounts.map(({ service, mount }) => `${service}:${mount.target}`),
    ...classify(file, root, mounted, mounts),
  }));
}

/**
 * Guesses the kind of a path, and prefers `data`, as only a volume keeps the files that a service writes. Examples:
 * - `./uploads:/app/uploads` is data: for certain if the folder is empty or missing, and otherwise likely, by its name.
 * - `./src:/app/src` is likely source if the Dockerfile has `COPY . /app`.
 * - `./site:/www:ro` is content, as the service only reads it.
 */
function classify(file: string, root: Cursor, mounted: string, mounts: readonly PathMount[]): Classification {
  const [first] = mounts;
  if (first && isAnonymous(first.mount)) return classifyUnnamedVolume(root.at('services').at(first.service), first);
  if (mounted.startsWith('/')) return { reason: 'it is on the nodes' };
  const isWritable = mounts.some(({ mount }) => !mount.read_only);
  // A writable path in a home folder is likely data. A read-only one gets no kind, as a volume would lack its files;
  // the parser then refuses that mount.
  if (mounted.startsWith('~'))
    return { kind: isWritable ? 'data' : undefined, reason: 'it is in a home folder', isGuess: isWritable };
  const onDisk = besideCompose({ file }, mounted);
  if (!existsSync(onDisk)) {
    // A missing path is data, as docker compose would create an empty folder for it. But it gets no kind if it may be
    // a forgotten file: if it is read-only, or named like `.env` or `app.conf` (but not like `conf.d`).
    const isNamedLikeFile = /^\.|\.(?!d$)\w+$/.test(path.basename(mounted));
    const mayBeFile = !isWritable || isNamedLikeFile;
    return mayBeFile ? { reason: 'it is missing' } : { kind: 'data', reason: 'it does not exist yet' };
  }
  if (!statSync(onDisk).isDirectory()) return { ...classifyFile(onDisk, isWritable), isFile: true };
  if (isWritable && isEmpty(onDisk)) return { kind: 'data', reason: 'it is empty' };
  // The signs of data come before those of source and content, which would both lose what the service writes.
  if (isWritable && isIgnored(onDisk)) return { kind: 'data', reason: 'git ignores it', isGuess: true };
  const names = [mounted, ...mounts.map(({ mount }) => mount.target)];
  if (isWritable && names.some((name) => TYPICAL_OF_DATA.test(name)))
    return { kind: 'data', reason: 'its name or mount point is typical of data', isGuess: true };
  if (mounts.every(({ service, mount }) => isInImage(file, root.at('services').at(service), onDisk, mount.target)))
    return { kind: 'source', reason: 'the Dockerfile copies it there', isGuess: true };
  if (!isWritable) return { kind: 'content', reason: 'it is only read' };
  // The listing fails if, for example, the folder has too many files or bytes to be sent as configs.
  return 'failure' in listMounted(onDisk, true)
    ? { kind: 'data', reason: 'it cannot be sent to the nodes', isGuess: true }
    : { kind: 'content', reason: 'it has a few files', isGuess: true };
}

/**
 * Matches paths below /var/lib or /var/log, names that end in `data` (`pgdata`), and names whose last word is one like
 * `db` or `uploads` (`./user-uploads`, but not `./profiles`).
 */
const TYPICAL_OF_DATA = /^\/var\/(lib|log)\/|(data|(^|[/_-])(db|uploads?|media|storage|logs?|backups?|files|cache))$/i;

/**
 * Classifies a single mounted file. A read-only file needs no kind. A writable text file, such as nginx.conf, is
 * content. Any other writable file, such as app.sqlite, is a problem: a config can't be written to, and a volume can't
 * be a single file.
 */
function classifyFile(file: string, isWritable: boolean): Classification {
  if (!isWritable) return { reason: 'it is a file' };
  const read = readSource(file);
  const isText = 'text' in read && read.text.trim() !== '' && !read.text.includes('\0');
  if (isText && !/\.(db|log|sqlite\d?)$/.test(file)) return { kind: 'content', reason: 'it is a file' };
  return {
    reason: 'it is a file',
    problem: 'it looks like a file that the service writes to, but swarm can only keep folders',
  };
}

/**
 * Makes an unnamed volume `data`, and so a named volume: docker compose reuses an unnamed volume for the next
 * container, but swarm doesn't. It gets no kind if it is read-only or has code, or if the service sets `deploy.mode` or
 * a number of replicas other than 1.
 */
function classifyUnnamedVolume(service: Cursor, { mount }: PathMount): Classification {
  const deploy = service.at('deploy');
  const isSingle = [service.at('scale'), deploy.at('replicas')].every((count) => (count.plain() ?? '1') === '1');
  // A volume such as /app/vendor may only keep mounted sources from hiding that folder of the image. With `data`, a
  // release would no longer check whether it hides the code of a new image.
  const hasCode = /\/(node_modules|vendor|\.venv|\.next|dist|build|target)$/.test(mount.target);
  const needsNamedVolume = isSingle && !deploy.at('mode').present && !hasCode && !mount.read_only;
  return { kind: needsNamedVolume ? 'data' : undefined, reason: 'it is a volume' };
}

function isEmpty(folder: string): boolean {
  try {
    return readdirSync(folder).every((name) => /^\.(git(keep|ignore)|keep|DS_Store)$/.test(name));
  } catch {
    // The folder of a local database is often readable only by the database's user.
    return false;
  }
}

/** True if the service's Dockerfile copies the folder to its mount point, and the build context includes the folder. */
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
