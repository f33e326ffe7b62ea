/**
 * Copies the files of a volume from one machine to another, through this computer: machines have no login for each other.
 *
 * The first pass copies and compares all files while their services run. The second pass, after the stop, keeps a file
 * only if it was equal then and still has the inode and ctime that it had before; it sends and compares all others.
 */
import { type Duplex, PassThrough, Transform } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { messageOf, StepError } from '../../core/errors';
import { scriptCall } from '../../core/ssh/script';
import { type SshConnection } from '../../core/ssh/session';
import { sizeText } from '../../core/text/sizes';
import { type StepContext } from '../context';
import script from './copy.sh';

/** A folder on a machine. */
export interface Folder {
  ssh: Pick<SshConnection, 'machine' | 'run' | 'converse'>;
  /** Absolute. */
  path: string;
}

type Context = Pick<StepContext, 'signal' | 'status'>;

/** The functions of copy.sh, each with its name in messages. */
const STEPS = {
  list_settled: 'listing the files of the volume',
  note_settled: 'storing the list of files',
  pack_running: 'reading the volume',
  hash_all: 'reading the files to compare them',
  note_verified: 'reading the files to compare them',
  list_all: 'listing the files of the volume',
  prune: 'removing outdated files from the copy',
  pack_listed: 'reading the volume',
  unpack: 'writing the copy',
  sent_files: 'listing the files to compare',
  digest_listed: 'reading the files to compare them',
  digest_sent: 'reading the files to compare them',
  digest: 'reading the files to compare them',
};

/** A function of copy.sh, and the folder that it works on. */
type Call = readonly [keyof typeof STEPS, Folder];
type Calls = [Call, ...Call[]];

const PROGRESS_MILLISECONDS = 10_000;

/**
 * The first pass: copies a folder that is in use to a new one, which is incomplete until {@link finishCopy}. Copies
 * nothing if `list_settled` finds no file whose next change would show in its inode or ctime, as the second pass would
 * then send all files again.
 * @throws StepError
 */
export async function startCopy(from: Folder, to: Folder, context: Context): Promise<void> {
  const pipe = pipeBetween(from, to, context);
  if ((await pipe(['list_settled', from], ['note_settled', to])) === '') return;
  await pipe(['pack_running', from], ['unpack', to]);
  context.status('checking the files copied so far');
  await pipe(['hash_all', from], ['note_verified', to]);
}

/**
 * The second pass: makes the copy equal to a folder that is no longer in use.
 * @throws StepError if that fails, or if the two differ afterwards
 */
export async function finishCopy(from: Folder, to: Folder, context: Context): Promise<void> {
  const pipe = pipeBetween(from, to, context);
  await pipe(['list_all', from], ['prune', to], ['pack_listed', from], ['unpack', to]);
  context.status('comparing the copy');
  const [original, copy] = await Promise.all([
    pipe(['sent_files', to], ['digest_listed', from]),
    pipe(['digest_sent', to]),
  ]);
  if (original === copy) return;
  const fix = `stop any other program that writes to ${from.path}, then run it again`;
  throw new StepError({ ...copying(from, to), cause: 'the copy differs from the original', fix });
}

/** Returns a hash of the names, types, owners, modes, links and contents in a folder. */
export function digestOf({ ssh, path }: Folder, signal: AbortSignal): Promise<string> {
  const { command, stdin } = scriptCall({ shell: 'bash', text: script, parameters: ['digest', path] });
  return ssh.run(STEPS.digest, command, { stdin, signal, timeoutSeconds: Infinity });
}

function copying(from: Folder, to: Folder): { subject: string; step: string } {
  return { subject: to.ssh.machine, step: `copying the files from ${from.ssh.machine}` };
}

/** Returns a function that calls {@link runPipeline}, and turns its errors into ones that name the two machines. */
function pipeBetween(from: Folder, to: Folder, context: Context): (...calls: Calls) => Promise<string> {
  return (...calls) =>
    runPipeline(calls, context).catch((error: unknown) => {
      throw error instanceof StepError ? error : new StepError({ ...copying(from, to), cause: messageOf(error) });
    });
}

/** Connects the calls like a shell pipeline, though they run on different machines. @returns the last call's output */
async function runPipeline([first, ...others]: Calls, { signal, status }: Context): Promise<string> {
  const streams = await Promise.all([start(first, signal), ...others.map((call) => start(call, signal))]);
  const earlyFailure = streams.find(({ errored }) => errored)?.errored;
  if (earlyFailure) {
    for (const stream of streams) stream.destroy();
    throw earlyFailure;
  }
  const [source, ...stages] = streams;
  if (others.at(-1)?.[0] === 'unpack') stages.splice(-1, 0, progress(status));
  // The exit status of a call arrives with the end of its output.
  const output = new PassThrough({ signal });
  const [printed] = await Promise.all([text(output), pipeline([source, ...stages, output])]);
  return printed;
}

async function start([action, { ssh, path }]: Call, signal: AbortSignal): Promise<Duplex> {
  const { command, stdin } = scriptCall({ shell: 'bash', text: script, parameters: [action, path], isStreamed: true });
  const stream = await ssh.converse(STEPS[action], command, signal);
  // It may fail while other calls are starting. `runPipeline` then reports that.
  stream.on('error', () => undefined).write(stdin);
  return stream;
}

/** Returns a stream that shows how many bytes have passed it. */
function progress(status: Context['status']): Duplex {
  let bytes = 0;
  let shownAt = Date.now();
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      bytes += chunk.length;
      if (Date.now() - shownAt >= PROGRESS_MILLISECONDS) {
        shownAt = Date.now();
        status(`${sizeText(bytes)} copied`);
      }
      done(null, chunk);
    },
  });
}
