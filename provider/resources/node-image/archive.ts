/** Packs a build context for `docker build -`. */
import { execFile } from 'node:child_process';
import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { contentTag, contextPaths, readContext } from '../../../core/docker/build-context';
import { messageOf, StepError } from '../../../core/errors';
import { isBuiltOnNodes } from '../../../core/registries';
import { type NodeImageInputs } from '../../../core/settings/values';

export type Build = Required<Pick<NodeImageInputs, 'image' | 'context' | 'dockerfile' | 'args'>>;

/** Maximum size of the archive, which is kept in memory. */
const MOST_BYTES = 2 ** 30;

/** Returns the context as a compressed tar archive, without ignored and withheld files. @throws StepError */
export async function packContext({ image, context, dockerfile, args }: Build): Promise<Buffer> {
  const failure = (cause: string, fix: string): StepError =>
    new StepError({ machine: image, step: `packing ${context}`, cause, fix });
  const archive = await tar(context, dockerfile).catch((error: unknown) => {
    throw failure(messageOf(error), 'list files that are unreadable, or make it larger than 1 GiB, in .dockerignore');
  });
  // The program has made the tag minutes ago, and a tag must stand for the same content on all nodes.
  const content = readContext(context, dockerfile);
  const tag = contentTag({ ...content, args, platforms: [] });
  if (isBuiltOnNodes(image) && !image.endsWith(`:${tag}`)) {
    const [newest] = content.files
      .map(({ path }) => ({
        path,
        time: lstatSync(join(context, path), { throwIfNoEntry: false })?.ctimeMs ?? Date.now(),
      }))
      .sort((one, other) => other.time - one.time);
    throw failure(
      `its files have changed during this run${newest ? `; the newest is ${newest.path}` : ''}`,
      'run it again; list files that keep changing in .dockerignore',
    );
  }
  return archive;
}

async function tar(folder: string, dockerfile: string): Promise<Buffer> {
  const paths = contextPaths(folder, dockerfile);
  // The tar of macOS would add extended attributes, which Linux refuses, and files named ._*.
  const packing = promisify(execFile)('tar', ['-czf', '-', '--no-xattrs', '--no-recursion', '--null', '-T', '-'], {
    cwd: folder,
    env: { ...process.env, COPYFILE_DISABLE: '1' },
    encoding: 'buffer',
    maxBuffer: MOST_BYTES,
  });
  // If tar ends early, its own error says why.
  packing.child.stdin?.on('error', () => undefined).end(paths.map((path) => `./${path}\0`).join(''));
  return (await packing).stdout;
}
