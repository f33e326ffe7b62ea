/**
 * Sends a build context to the machine that builds it. The machine keeps its copy between builds, with a list of the
 * files' digests, so only changed files are sent.
 */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { type Entries, type Entry, readEntries } from '../../core/docker/build/build-context';
import { messageOf, StepError } from '../../core/errors';
import { lastLines } from '../../core/ssh/output';
import { scriptCall } from '../../core/ssh/script';
import { type SshConnection } from '../../core/ssh/session';
import { quote } from '../../core/ssh/shell';
import { listOf, tarCall } from '../../core/tar';
import folderScript from './contexts.sh';
import listScript from './list-context.sh';
import { contextChanges } from './plan';
import removeScript from './remove-contexts.sh';
import { pipe } from './streams';

/** Enough for the list of a million files. */
const LIST_BYTES = 256 * 2 ** 20;

/**
 * The builder's list of digests is discarded once it has this many more than twice the number of entries. The margin
 * keeps a small context with large files from being hashed again often.
 */
const SPARE_DIGESTS = 1000;

/**
 * With `-m`, a file gets the time of its arrival. BuildKit takes a file for unchanged if its size and time are the
 * same, and the times in an archive have only whole seconds.
 */
const UNPACK = 'tar -xzmpf - --no-same-owner';

export interface Context {
  /** The folder on this computer. */
  context: string;
  dockerfile: string;
  /** Names the copy, together with `context`. */
  repository: string;
}

/** @returns the folder of the copy, and the number of bytes that were sent @throws StepError */
export async function sendContext(
  ssh: SshConnection,
  { context, dockerfile, repository }: Context,
  limits: { signal: AbortSignal; seconds: number },
): Promise<{ folder: string; bytes: number }> {
  const step = `receiving ${context}`;
  const options = { signal: limits.signal, timeoutSeconds: limits.seconds };
  const NAME = prefixOf(repository) + shortHash(context);
  const { command, stdin } = scriptCall({ shell: 'sh', text: folderScript + listScript, variables: { NAME } });
  const { folder, entries, digestCount } = parseCopy(
    await ssh.run(step, command, { ...options, stdin, outputLimit: LIST_BYTES }),
  );
  const { remove, send } = contextChanges(readWanted(context, dockerfile), entries);
  // The list of digests keeps growing, as it keeps those of removed files, such as assets with a hash in their name.
  if (digestCount > 2 * entries.size + SPARE_DIGESTS) remove.push(`../${NAME}.digests`);
  const inFolder = `cd ${quote(folder)} &&`;
  if (remove.length > 0) await ssh.run(step, `${inFolder} xargs -0 rm -rf`, { ...options, stdin: listOf(remove) });
  if (send.length === 0) return { folder, bytes: 0 };
  const sent = await pipe(ssh, `${inFolder} ${UNPACK}`, { ...limits, step, input: pack(context, send) });
  if (sent.code === 0) return { folder, bytes: sent.bytes };
  const fix = `make room for ${folder}, or list more files in .dockerignore`;
  throw new StepError({ subject: ssh.machine, step, cause: lastLines(sent.text), fix });
}

/** Removes the copies from which the images of these repositories were built, whatever computer has sent them. */
export async function removeContexts(
  ssh: SshConnection,
  repositories: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  if (repositories.length === 0) return;
  const parameters = repositories.map(prefixOf);
  const { command, stdin } = scriptCall({ shell: 'sh', text: folderScript + removeScript, parameters });
  await ssh.run('removing the copies of build contexts', command, { stdin, signal });
}

function prefixOf(repository: string): string {
  return `${shortHash(repository)}-`;
}

function shortHash(value: string): string {
  return createHash('sha256').update(value).digest('hex').slice(0, 12);
}

function readWanted(context: string, dockerfile: string): Entries {
  try {
    return readEntries(context, dockerfile);
  } catch (error) {
    const fix = 'list files that are unreadable, or keep changing, in .dockerignore';
    throw new StepError({ subject: context, step: 'reading the build context', cause: messageOf(error), fix });
  }
}

const KINDS = new Map<string, Entry['kind']>([
  ['f', 'file'],
  ['l', 'link'],
  ['d', 'folder'],
]);

/**
 * Parses the output of list-context.sh, whose records end with NUL: the copy's folder; `<sha256>  ./<path>` for the
 * files; then two records for each entry, `<type> <mode> <path>` and the target of a link. A file without a digest gets
 * an empty one, and so is sent again.
 */
export function parseCopy(output: string): { folder: string; entries: Entries; digestCount: number } {
  const [folder = '', ...records] = output.split('\0');
  const digests = new Map<string, string>();
  const entries = new Map<string, Entry>();
  for (let index = 0; index < records.length; index++) {
    const record = records[index] ?? '';
    const [, digest, file] = /^([0-9a-f]{64}) [ *]\.\/(.+)$/s.exec(record) ?? [];
    if (digest !== undefined && file !== undefined) digests.set(file, digest);
    const [, type = '', mode = '', path] = /^(\w) ([0-7]+) (.+)$/s.exec(record) ?? [];
    if (path === undefined) continue;
    const kind = KINDS.get(type) ?? 'other';
    const target = records[++index] ?? '';
    const content = kind === 'file' ? (digests.get(path) ?? '') : target;
    entries.set(path, { kind, mode: kind === 'link' ? 0 : parseInt(mode, 8), content });
  }
  return { folder, entries, digestCount: digests.size };
}

/** Returns paths of a folder as a compressed tar archive. Of a folder among them, only the folder itself is packed. */
export async function* pack(folder: string, paths: readonly string[]): AsyncGenerator<Buffer> {
  const { args, env, input } = tarCall(paths, '--gzip', '--no-recursion');
  const tar = spawn('tar', args, { cwd: folder, env });
  const ending = Promise.all([once(tar, 'close'), text(tar.stderr)]);
  ending.catch(() => undefined);
  // If tar ends early, its own error says why.
  tar.stdin.on('error', () => undefined).end(input);
  try {
    yield* tar.stdout as AsyncIterable<Buffer>;
    const [, errors] = await ending;
    if (tar.exitCode !== 0) throw new Error(`packing it on this computer: ${lastLines(errors)}`);
  } finally {
    tar.kill();
  }
}
