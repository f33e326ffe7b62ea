/** Finds out what the paths that a compose file mounts stand for. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, statSync } from 'node:fs';
import * as path from 'node:path';
import { besideCompose } from '../../../../core/compose/files';
import { type BindMount, bindMounts, type MountKind, normalPath } from '../../../../core/compose/mounted';
import { listMounted } from '../../../../core/compose/mounted/listing';
import { readBuild } from '../../../../core/compose/read/build';
import type { Cursor } from '../../../../core/compose/yaml/cursor';
import { readSource } from '../../../../core/read-text';
import { grouped } from '../../../../core/records';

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
}

type Finding = Omit<MountedPath, 'path' | 'targets'>;

/** Returns the usual spelling of a path in compose files: `./data`. */
export function writtenPath(place: string): string {
  return normalPath(place).replace(/^(?![/~]|\.\.?(\/|$))/, './');
}

/** @param file path of the compose file */
export function mountedPaths(file: string, root: Cursor): MountedPath[] {
  return [...grouped(bindMounts(root.at('services')), (mount) => mount.path)].map(([place, mounts]) => ({
    path: writtenPath(place),
    targets: mounts.map(({ service, mount }) => `${service}:${mount.target}`),
    ...judge(file, root, place, mounts),
  }));
}

function judge(file: string, root: Cursor, place: string, mounts: readonly BindMount[]): Finding {
  if (place.startsWith('/')) return { reason: 'it is on the nodes' };
  if (place.startsWith('~')) return { kind: 'data', reason: 'it is in a home folder', isGuess: true };
  const onDisk = besideCompose({ file }, place);
  const isWritable = mounts.some(({ mount }) => !mount.read_only);
  if (!existsSync(onDisk)) {
    // Docker compose would create an empty folder, also where a file was forgotten.
    const mayBeFile = !isWritable || /^\.|\.(?!d$)\w+$/.test(path.basename(place));
    return mayBeFile ? { reason: 'it is missing' } : { kind: 'data', reason: 'it does not exist yet' };
  }
  const found = statSync(onDisk);
  // An empty file is there to be written to, so the warning about it has to stay.
  if (!found.isDirectory())
    return { kind: isWritable && found.size > 0 ? 'content' : undefined, reason: 'it is a file' };
  if (isWritable && isEmpty(onDisk)) return { kind: 'data', reason: 'it is empty' };
  if (mounts.every(({ service }) => isCopiedByBuild(file, root.at('services').at(service), onDisk)))
    return { kind: 'source', reason: 'the Dockerfile copies it', isGuess: true };
  if (!isWritable) return { kind: 'content', reason: 'it is only read' };
  if (isIgnoredByGit(onDisk)) return { kind: 'data', reason: 'git ignores it', isGuess: true };
  return 'failure' in listMounted(onDisk, true)
    ? { kind: 'data', reason: 'it cannot be sent to the nodes', isGuess: true }
    : { kind: 'content', reason: 'it has a few files', isGuess: true };
}

function isEmpty(folder: string): boolean {
  try {
    return readdirSync(folder).every((name) => /^\.(git(keep|ignore)|keep|DS_Store)$/.test(name));
  } catch {
    // A database on this computer keeps its folder to itself.
    return false;
  }
}

/** Returns true if an instruction of the service's Dockerfile seems to copy the folder, or something in it. */
function isCopiedByBuild(file: string, service: Cursor, folder: string): boolean {
  const build = readBuild(service.at('build'));
  if (!build || isIgnoredByGit(folder)) return false;
  const context = besideCompose({ file }, build.context);
  const read = readSource(path.join(context, build.dockerfile ?? 'Dockerfile'));
  const lines = 'text' in read ? [...read.text.matchAll(/^[ \t]*(?:COPY|ADD)[ \t]+(?!.*--from)(.+)/gim)] : [];
  const sources = lines.flatMap(([, words = '']) => (words.match(/[^\s"',[\]]+/g) ?? []).slice(0, -1));
  const isIn = (inner: string, outer: string): boolean => !path.relative(outer, inner).startsWith('..');
  return sources
    .filter((source) => !source.startsWith('--'))
    .map((source) => path.join(context, source))
    .some((copied) => isIn(copied, folder) || isIn(folder, copied));
}

function isIgnoredByGit(place: string): boolean {
  const options = { cwd: path.dirname(place), env: process.env, stdio: 'ignore' } as const;
  return spawnSync('git', ['check-ignore', '--quiet', '--', `./${path.basename(place)}`], options).status === 0;
}
