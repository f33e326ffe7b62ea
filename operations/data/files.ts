/** Inspects and moves the files of volumes within a machine. */
import { wholeNumber } from '../../core/hosts/numbers';
import { type Content, type PathState } from '../../core/swarm/data/places';
import { scriptCall } from '../../core/ssh/script';
import { type SshConnection } from '../../core/ssh/session';
import { type ConnectedMachine } from '../access/access';
import script from './files.sh';

type Machine = Pick<SshConnection, 'machine' | 'run' | 'converse'>;

/** The functions of files.sh, each with its name in messages. */
const STEPS = {
  sizes: 'measuring its volumes',
  kept: 'listing the kept copies of volumes',
  prepare: 'preparing a folder for the copy',
  discard: 'removing a copy',
  empty: 'emptying the volume',
  place: 'putting the copy in place',
  inspect: 'looking for files in its volumes and folders',
  start_times: 'reading when its containers have started',
  changed_since: 'looking for changed files',
  mark: 'marking its volumes',
  write_notes: 'noting which volumes it backs up',
  replace_notes: 'noting which volumes it backs up',
  mark_within: 'marking files as half set up',
  set_aside: 'keeping the files of an unnamed volume',
  take: 'moving the files of an unnamed volume',
  seed: 'creating a folder for the volume of an image',
  give: 'giving a new volume to the user of its service',
};

/**
 * Matches a folder, below Docker's root, in which a restore or move has kept the replaced files of a volume. It is in
 * `volumes/<name>/`, beside the volume's files, or in `restore/` if those are on another file system. Both groups
 * capture the volume's name. Source: backup/program/restore.sh.
 */
const KEPT = /^volumes\/([\w.-]+)\/_data\.before-\w+-\d[\w.-]*$|^restore\/([\w.-]+)\.before-restore-[\w-]+$/;

/** An inspection ends at the first file of each folder. */
const INSPECT_SECONDS = 60;

/** Runs a function of files.sh, by default without a time limit, as volumes have any size. @returns its output */
export async function runOnFiles(
  ssh: Machine,
  action: keyof typeof STEPS,
  paths: readonly string[],
  signal: AbortSignal,
  timeoutSeconds = Infinity,
): Promise<string> {
  const { command, stdin } = scriptCall({ shell: 'bash', text: script, parameters: [action, ...paths] });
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

/**
 * Returns the content of each path, such as `missing`, `empty` or `files`, and the type of its file system.
 * @param paths each path with a reference file, or with '' for none. The content is `unchanged` in place of `files` if
 * no file has changed since the reference file was written
 */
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
