/** Copies the files of a volume from one machine to another, through this computer: machines have no login for each other. */
import { type Duplex, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { messageOf, StepError } from '../../core/errors';
import { wholeNumber } from '../../core/hosts/numbers';
import { type Content, type PathState } from '../../core/swarm/data/places';
import { sizeText } from '../../core/text/sizes';
import { scriptCall, type ScriptCall } from '../../core/ssh/script';
import { type SshConnection } from '../../core/ssh/session';
import { type ConnectedMachine } from '../access/access';
import { type StepContext } from '../context';
import script from './files.sh';

type Machine = Pick<SshConnection, 'machine' | 'run' | 'converse'>;

/** A folder on a machine. */
export interface Folder {
  ssh: Machine;
  path: string;
}

/** The functions of files.sh, each with its name in messages. */
const STEPS = {
  sizes: 'measuring its volumes',
  kept: 'listing the kept copies of volumes',
  prepare: 'preparing a folder for the copy',
  discard: 'removing a copy',
  empty: 'emptying the volume',
  pack: 'reading the volume',
  unpack: 'writing the copy',
  digest: 'reading the files to compare them',
  place: 'putting the copy in place',
  inspect: 'looking for files in its volumes and folders',
  mark: 'marking its volumes',
  write_notes: 'noting which volumes it backs up',
  replace_notes: 'noting which volumes it backs up',
  mark_within: 'marking files as half set up',
  set_aside: 'keeping the files of an unnamed volume',
  take: 'moving the files of an unnamed volume',
  seed: 'creating a folder for the volume of an image',
  give: 'giving a new volume to the user of its service',
};

/** Beside a volume's files; or apart, if those are on another file system. Source: backup/program/restore.sh. */
const KEPT = /^volumes\/([\w.-]+)\/_data\.before-\w+-\d[\w.-]*$|^restore\/([\w.-]+)\.before-restore-[\w-]+$/;

const PROGRESS_MILLISECONDS = 10_000;

/** An inspection ends at the first file of each folder. */
const INSPECT_SECONDS = 60;

function callOf(action: keyof typeof STEPS, paths: readonly string[]): ScriptCall {
  const isStreamed = action === 'pack' || action === 'unpack';
  return scriptCall({ shell: 'bash', text: script, parameters: [action, ...paths], isStreamed });
}

/** Runs a function of files.sh, by default without a time limit, as volumes have any size. @returns its output */
export async function runOnFiles(
  ssh: Machine,
  action: keyof typeof STEPS,
  paths: readonly string[],
  signal: AbortSignal,
  timeoutSeconds = Infinity,
): Promise<string> {
  const { command, stdin } = callOf(action, paths);
  return (await ssh.run(STEPS[action], command, { stdin, signal, timeoutSeconds })).trimEnd();
}

/** Returns the bytes of each folder; undefined where that is unknown. */
export async function sizesOf(
  ssh: Machine,
  paths: readonly string[],
  signal: AbortSignal,
): Promise<(number | undefined)[]> {
  const lines = (await runOnFiles(ssh, 'sizes', paths, signal)).split('\n');
  return paths.map((_, index) => wholeNumber(lines[index]));
}

/** @param paths each with the file since which its files count as written; with an empty text, all files count */
export async function inspectPaths(
  ssh: Machine,
  paths: ReadonlyMap<string, string>,
  signal: AbortSignal,
): Promise<Map<string, PathState>> {
  if (paths.size === 0) return new Map();
  const lines = (await runOnFiles(ssh, 'inspect', [...paths].flat(), signal, INSPECT_SECONDS)).split('\n');
  return new Map(
    [...paths.keys()].map((path, index) => {
      const [content = 'unknown', fileSystem] = lines[index]?.match(/\S+/g) ?? [];
      return [path, { content: content as Content, fileSystem }];
    }),
  );
}

/** Lists the folders in which restores and moves have kept the files that they replaced. */
export async function keptFolders(
  { api, ssh }: ConnectedMachine,
  signal: AbortSignal,
): Promise<{ volume: string; path: string }[]> {
  const { DockerRootDir: root } = await api.info({ signal });
  return (await runOnFiles(ssh, 'kept', [root], signal)).split('\n').flatMap((folder) => {
    const [, beside, apart] = KEPT.exec(folder) ?? [];
    const volume = beside ?? apart;
    return volume === undefined ? [] : [{ volume, path: `${root}/${folder}` }];
  });
}

/** Copies a folder to a new one. @throws StepError if that fails, or if the two differ afterwards */
export async function copyFolder(
  from: Folder,
  to: Folder,
  context: Pick<StepContext, 'signal' | 'status'>,
): Promise<void> {
  const { signal } = context;
  const failure = { subject: to.ssh.machine, step: `copying the files from ${from.ssh.machine}` };
  await transfer(from, to, context).catch((error: unknown) => {
    throw error instanceof StepError ? error : new StepError({ ...failure, cause: messageOf(error) });
  });
  context.status('comparing the copy');
  const [original, copy] = await Promise.all(
    [from, to].map(({ ssh, path }) => runOnFiles(ssh, 'digest', [path], signal)),
  );
  if (original === copy) return;
  const fix = `stop any other program that writes to ${from.path}, then run it again`;
  throw new StepError({ ...failure, cause: 'the copy differs from the original', fix });
}

async function transfer(
  from: Folder,
  to: Folder,
  { signal, status }: Pick<StepContext, 'signal' | 'status'>,
): Promise<void> {
  const start = async (action: 'pack' | 'unpack', { ssh, path }: Folder): Promise<Duplex> => {
    const { command, stdin } = callOf(action, [path]);
    const stream = await ssh.converse(STEPS[action], command, signal);
    // It may fail before the pipeline exists, which then reports that.
    stream.on('error', () => undefined).write(stdin);
    return stream;
  };
  const [reader, writer] = await Promise.all([start('pack', from), start('unpack', to)]);
  async function* withProgress(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    let bytes = 0;
    let shownAt = Date.now();
    for await (const chunk of chunks) {
      yield chunk;
      bytes += chunk.length;
      if (Date.now() - shownAt < PROGRESS_MILLISECONDS) continue;
      shownAt = Date.now();
      status(`${sizeText(bytes)} copied`);
    }
  }
  // The writer's exit status arrives with the end of its output.
  const ignored = new Writable({
    write: (_chunk, _encoding, done) => {
      done();
    },
  });
  await pipeline(reader, withProgress, writer, ignored, { signal });
}
