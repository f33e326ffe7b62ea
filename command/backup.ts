import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import type { Command } from 'commander';
import { commandLine, page } from '../core/command-line';
import { parseResult, RESULT_FILE, RUNNING_FILE } from '../operations/backup/result';
import { BACKUP_PROGRAM } from '../provider/backup/program';
import { parseSnapshots, restorationsOf } from '../provider/backup/snapshots';
import { environmentCommand, targetOf, type Target } from './environment';
import { nodesOf, resourcesOf, runOn, textOf, type Resource, type Target as Node } from './nodes';
import type { Project } from './project';
import { tellAbout } from './swarm';

/** Waits for a backup that is being made already. One that was killed leaves only the result of the backup before it. */
const BACK_UP = `systemctl start --wait swarm-backup; test ! -e ${RUNNING_FILE} && cat ${RESULT_FILE}`;

/** Parts of a project that can be made again. */
const LEFT_OUT = ['./node_modules', './.git', './dist', './coverage'];
const MAX_PROJECT_BYTES = 2 ** 30;

export function addBackup(program: Command): void {
  environmentCommand(program, 'backup', 'back up volumes, folders, the state of the swarm and this project now')
    .option(
      '--verify',
      'then restore the newest backups into a temporary folder of another node, and compare the files',
    )
    .action(async (name: string | undefined, { verify }: { verify?: true }) => {
      const target = targetOf(name);
      const nodes = nodesWithBackups(target);
      const failures = [
        await backUpNodes(nodes),
        await storeProject(target, nodes),
        verify ? await verifyBackups(nodes) : 0,
      ];
      const failed = failures.reduce((sum, count) => sum + count, 0);
      if (failed > 0) throw new Error(`${failed} of the steps failed, see above\n  fix: ${page('backups.md')}`);
    });
}

/** @throws Error with the settings to add, if the environment has no backups */
function nodesWithBackups(target: Target): Node[] {
  const resources = resourcesOf(target);
  const names = new Set(resources.filter(isBackup).map(({ inputs }) => (inputs as { name: string }).name));
  if (names.size > 0) return nodesOf(target, resources).filter(({ name }) => names.has(name));
  throw new Error(
    `${target.environment} has no backups yet\n` +
      `  fix: say in Pulumi.${target.environment}.yaml where they go, then run: ${commandLine('up', target.environment)}\n` +
      '    backup:\n      repository: sftp:backup@nas.lan:/srv/backups\n      password: …\n      volumes: { shop_database: {} }\n' +
      `    ${page('backups.md')} has more`,
  );
}

function isBackup({ type }: Resource): boolean {
  return type === 'swarm:index:Backup';
}

/** Backs up all nodes side by side. @returns the number of nodes where something failed */
async function backUpNodes(nodes: readonly Node[]): Promise<number> {
  const tell = tellAbout(nodes);
  const results = await runOn(nodes, BACK_UP, (result) => {
    const lines = parseResult(result.stdout)?.lines ?? [textOf(result)];
    tell(result.name, lines.join('\n') || 'has none of the volumes and folders');
  });
  return results.filter(({ stdout }) => !parseResult(stdout)?.succeeded).length;
}

/** Stores the project with the state of its environments, through the first node that takes it. @returns 0 or 1 */
async function storeProject({ project, environment }: Target, nodes: readonly Node[]): Promise<number> {
  const archive = archiveOf(project, environment);
  for (const node of nodes) {
    const [result] = await runOn([node], `${BACKUP_PROGRAM} store`, () => undefined, archive);
    if (result?.status === 0) {
      console.log(`project: ${Math.ceil(archive.length / 1e6)} MB saved, with the state and what decrypts it`);
      return 0;
    }
    if (result) tellAbout(nodes)(node.name, `the project could not be stored: ${textOf(result)}`);
  }
  return 1;
}

/**
 * Returns the project's folder as a compressed archive, with a copy of Pulumi's state and of a passphrase that the user has
 * set: both may be kept outside of the folder.
 */
function archiveOf(project: Project, environment: string): Buffer {
  const copy = path.join(project.folder, '.state', 'copy');
  try {
    mkdirSync(copy, { recursive: true, mode: 0o700 });
    const options = { mode: 0o600 };
    const state = project.pulumi(['stack', 'export', '--stack', environment]);
    writeFileSync(path.join(copy, `${environment}.json`), state, options);
    const { PULUMI_CONFIG_PASSPHRASE: given, PULUMI_CONFIG_PASSPHRASE_FILE: file } = process.env;
    const passphrase = given ?? (file ? readFileSync(path.resolve(project.folder, file)) : undefined);
    if (passphrase !== undefined) writeFileSync(path.join(copy, 'passphrase'), passphrase, options);
    const args = ['-C', project.folder, ...LEFT_OUT.map((part) => `--exclude=${part}`), '-czf', '-', '.'];
    const { status, stdout, stderr, error } = spawnSync('tar', args, { maxBuffer: MAX_PROJECT_BYTES });
    // 1: a file has changed while it was read.
    if (error || (status !== 0 && status !== 1)) {
      throw new Error(`the project can't be packed: ${error?.message ?? stderr.toString().trim()}`, { cause: error });
    }
    return stdout;
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

/** Restores the newest backups of each node on the next one. @returns how many could not be restored */
async function verifyBackups(nodes: readonly Node[]): Promise<number> {
  const [first] = nodes;
  const [list] = first ? await runOn([first], `${BACKUP_PROGRAM} snapshots`, () => undefined) : [];
  if (list?.status !== 0) throw new Error(`the backups can't be listed: ${list ? textOf(list) : 'no node'}`);
  const snapshots = parseSnapshots(list.stdout);
  const tell = tellAbout(nodes);
  let failed = 0;
  await Promise.all(
    nodes.map(async ({ name }, index) => {
      const other = nodes[(index + 1) % nodes.length];
      for (const { kind, name: item, snapshot } of restorationsOf(name, snapshots)) {
        const [result] = other ? await runOn([other], `${BACKUP_PROGRAM} verify ${snapshot}`, () => undefined) : [];
        const isGood = result?.status === 0;
        if (!isGood) failed++;
        const end = isGood
          ? `${result.stdout.trim()} restored and compared`
          : `failed: ${result ? textOf(result) : ''}`;
        tell(name, `${kind} ${item}, on ${other?.name ?? ''}: ${end}`);
      }
    }),
  );
  return failed;
}
