/**
 * The subcommand `backup`. Each node has the backup program that its timer starts at night. This starts the program on
 * all nodes now, and adds an encrypted archive of the project. `--list` shows the backups, `--verify` test-restores
 * them.
 */
import { type Command, Option } from 'commander';
import { commandLine, page } from '../../core/command-line';
import { Failure, messageOf, withFix } from '../../core/errors';
import { scriptCall } from '../../core/ssh/script';
import { requiredVolumes } from '../../core/swarm/data/backup-notes';
import { type DataRecord } from '../../core/swarm/data/record';
import { lostRecords } from '../../core/swarm/data/record-copies';
import { volumesText } from '../../core/swarm/data/volumes/local';
import { type SwarmSnapshot } from '../../core/swarm/snapshot';
import { readSwarm } from '../../operations/access/services';
import { backupList } from '../../operations/backup/list';
import { restoreStep, START_SCRIPT } from '../../operations/backup/program';
import {
  type BackupResult,
  failureIn,
  mentions,
  parseResult,
  unmentionedVolumes,
  warningsIn,
} from '../../operations/backup/result';
import { formatTime, restorationsOf } from '../../operations/backup/snapshots';
import { replaceBackupNotes } from '../../operations/data/backup-notes';
import { NodeReader } from '../../operations/data/reader';
import { readRecords } from '../../operations/data/record';
import { type RunningEnvironment, withEnvironment } from '../open';
import { createScreen } from '../screen';
import type { Screen } from '../screen/screen';
import { type StoredNode } from '../stored';
import { environmentCommand, targetOf } from '../target';
import { print, printError } from '../terminal/print';
import { INTERRUPTED } from '../terminal/process';
import { type BackupNode, nodesWithBackups, readSnapshots } from './backup-nodes';
import { storeProject } from './project-backup';

/** The nodes that make backups, and the connections to them. */
interface Fleet {
  nodes: readonly [BackupNode, ...BackupNode[]];
  running: RunningEnvironment;
}

/** What the swarm knows of the volumes of its stacks, whichever program has deployed them. */
interface StackData {
  records: DataRecord[];
  snapshot: SwarmSnapshot;
}

/** The result of each node's backup, in the order of the nodes; undefined for a node that has given no result. */
type Results = readonly (BackupResult | undefined)[];

export function addBackup(program: Command): void {
  environmentCommand(program, 'backup', 'back up volumes, folders, the state of the swarm and this project now')
    .option(
      '--verify',
      'then restore the newest backups into a temporary folder of another node, and compare the files',
    )
    .addOption(new Option('--list', 'only list the existing backups').conflicts('verify'))
    .action(async (name: string | undefined, { verify, list }: { verify?: true; list?: true }) => {
      await withEnvironment(targetOf(name), {}, async (running) => {
        const fleet = { nodes: nodesWithBackups(running), running };
        // `--list` also works if the state has no nodes, as the list is needed most when the swarm is gone.
        if (!list || running.storedNodes.length > 0) await running.requireOwnSwarm();
        await (list ? listBackups(fleet) : backUp(fleet, verify ?? false));
      });
    });
}

async function backUp(fleet: Fleet, verify: boolean): Promise<void> {
  const screen = await createScreen(fleet.running, 'backing up');
  const data = await screen.during('listing the volumes', () => updateNotes(fleet, screen));
  const exitOnInterrupt = (): never => {
    screen.endSteps();
    printError(
      `interrupted; the nodes finish their backups by themselves, see: ${commandLine('backup', fleet.running.environment, '--list')}`,
    );
    process.exit(INTERRUPTED);
  };
  process.once('SIGINT', exitOnInterrupt);
  const [results, isProjectSaved] = await screen.during('saving the data and the project', () =>
    Promise.all([
      Promise.all(fleet.nodes.map((node) => backUpNode(fleet, node, screen))),
      // A project that can't be packed must not keep the nodes from saving their data.
      storeProject(fleet.running, fleet.nodes, screen).catch((error: unknown) => {
        screen.printResult('failed', messageOf(error));
        return false;
      }),
    ]),
  );
  process.off('SIGINT', exitOnInterrupt);
  let failed = reportFailures(fleet, results, data, screen) + (isProjectSaved ? 0 : 1);
  if (verify) failed += await screen.during('verifying the backups', () => verifyBackups(fleet, results, data, screen));
  screen.endSteps();
  if (failed > 0) throw new Failure({ cause: `${failed} of the steps failed, see above`, fix: page('backups.md') });
  print(`${fleet.running.environment}: backed up (${screen.elapsed})`);
}

function warn(screen: Screen, text: string): void {
  screen.tell({ urn: '', severity: 'warning', text });
}

/** Prints a line of a node's result. */
function printLine(screen: Screen, node: string, line: string): void {
  const [warning] = warningsIn(line);
  const failure = failureIn(line);
  if (warning) warn(screen, withFix(`${node}: ${warning.cause}`, warning.fix));
  else if (failure !== undefined) screen.printResult('failed', `${node}: ${failure}`);
  else if (line.includes(': saved in ')) screen.printResult('done', `${node}: ${line}`);
  else screen.say(`${node}: ${line}`);
}

async function listBackups({ nodes, running }: Fleet): Promise<void> {
  const [snapshots, data] = await Promise.all([
    readSnapshots(nodes, running),
    // Without the swarm, the list only lacks the volumes that have no backup.
    readStackData(running).catch(() => undefined),
  ]);
  const volumes = expectedVolumes(nodes, data).map((name) => volumesText([name]));
  const folders = nodes.flatMap(({ backup }) => Object.keys(backup.folders ?? {})).map((path) => `folder ${path}`);
  console.log(backupList(snapshots, [...new Set([...volumes, ...folders])], new Date()));
}

async function readStackData(running: RunningEnvironment): Promise<StackData> {
  const { onManager, signal } = running;
  const [records, snapshot] = await Promise.all([readRecords(onManager, signal), readSwarm(onManager, running)]);
  return { records: [...records.values(), ...lostRecords(snapshot, records, running.copies.recordOf)], snapshot };
}

/**
 * Rewrites the notes on each node that say which volumes it saves, as the node may have missed a deployment. If the
 * swarm can't be asked, this only warns and returns undefined: a swarm without quorum needs its backup all the more.
 */
async function updateNotes({ running }: Fleet, screen: Screen): Promise<StackData | undefined> {
  try {
    const data = await readStackData(running);
    await replaceBackupNotes(data.records, data.snapshot, new NodeReader(running.machineOf, running.signal));
    return data;
  } catch (error) {
    warn(screen, `the nodes save the volumes that they know of, as the swarm can't be asked: ${messageOf(error)}`);
    return undefined;
  }
}

/** Lists the volumes that some node has to save. */
function expectedVolumes(nodes: readonly BackupNode[], data: StackData | undefined): string[] {
  const listed = nodes.flatMap(({ backup }) => Object.keys(backup.volumes ?? {}));
  const excluded = nodes.flatMap(({ backup }) => backup.excludedVolumes ?? []);
  return [...new Set([...listed, ...volumesOfStacks(data)])].filter((name) => !excluded.includes(name));
}

function volumesOfStacks(data: StackData | undefined): string[] {
  return data?.records.flatMap((record) => requiredVolumes(record, data.snapshot)) ?? [];
}

/**
 * Counts the failures: the nodes whose backup has failed, which are printed already. If all nodes have succeeded,
 * prints and counts the expected volumes that none of them has saved.
 */
function reportFailures(
  { nodes, running }: Fleet,
  results: Results,
  data: StackData | undefined,
  screen: Screen,
): number {
  const complete = results.flatMap((result) => (result?.succeeded ? [result] : []));
  if (complete.length < results.length) return results.length - complete.length;
  const missing = unmentionedVolumes(expectedVolumes(nodes, data), complete);
  const fix = `check that a node has it, and run: ${commandLine('up', running.environment)}`;
  for (const name of missing)
    screen.printResult('failed', withFix(`${volumesText([name])}: no node has saved it`, fix));
  return missing.length;
}

async function backUpNode(
  { running: { logIn, signal } }: Fleet,
  node: StoredNode,
  screen: Screen,
): Promise<BackupResult | undefined> {
  const onStderr = (text: string): void => {
    for (const line of text.split('\n').filter(Boolean)) {
      if (line.startsWith('saving ')) screen.setStatus(`${node.name}: ${line}`);
      else screen.say(`${node.name}: ${line}`);
    }
  };
  try {
    const ssh = await logIn(node);
    const { command, stdin } = scriptCall({ shell: 'bash', text: START_SCRIPT });
    const options = { stdin, onStderr, timeoutSeconds: Infinity, signal };
    const result = parseResult(await ssh.run('backing up', command, options));
    if (!result) throw new Error(`${node.name}: its result can't be read`);
    if (result.lines.length === 0) screen.say(`${node.name} has none of the volumes and folders`);
    for (const line of result.lines) printLine(screen, node.name, line);
    return result;
  } catch (error) {
    screen.printResult('failed', messageOf(error));
    return undefined;
  }
}

/**
 * Restores the backups that each node has just made, and compares the files. Those of node1 are restored on node2, and
 * so on. If the next node doesn't see a backup, as with a folder on each node's own disk, its own node restores it.
 * @returns how many backups could not be restored
 */
async function verifyBackups(
  fleet: Fleet,
  results: Results,
  data: StackData | undefined,
  screen: Screen,
): Promise<number> {
  const { nodes } = fleet;
  const { logIn, signal } = fleet.running;
  const snapshots = await readSnapshots(fleet.nodes, fleet.running);
  let failed = 0;
  await Promise.all(
    nodes.map(async (node, index) => {
      const next = nodes[(index + 1) % nodes.length] ?? node;
      const mayHaveOtherRepository = next !== node && node.backup.repository.startsWith('/');
      const snapshotsOfNext = mayHaveOtherRepository
        ? await readSnapshots([next], fleet.running).catch(() => [])
        : snapshots;
      for (const backup of restorationsOf(node.name, snapshots)) {
        const item = `${backup.kind} ${backup.name}`;
        if (!mentions(results[index], item)) continue;
        const verifier = snapshotsOfNext.some(({ id }) => id === backup.snapshot) ? next : node;
        try {
          const size = await restoreStep(await logIn(verifier), 'verify', 'verify', backup, signal);
          const isListed = Object.hasOwn(node.backup.volumes ?? {}, backup.name);
          // Warns of an empty backup if a container ran on the volume, and only `backup.volumes` asks for it. The
          // volumes of stacks are saved without being listed, and get no warning.
          const isUseless =
            size === 'no files' &&
            backup.usage === 'in use' &&
            isListed &&
            !volumesOfStacks(data).includes(backup.name);
          const [subject, time] = [`${node.name}: ${item}, on ${verifier.name}`, formatTime(backup.time)];
          if (isUseless) warn(screen, `${subject}: it is in use, but its backup has no files (${time})`);
          else screen.printResult('done', `${subject}: ${size} restored and compared (${time})`);
        } catch (error) {
          failed++;
          screen.printResult('failed', `${node.name}: ${item}: ${messageOf(error)}`);
        }
      }
    }),
  );
  return failed;
}
