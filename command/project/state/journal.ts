/**
 * Makes `up` safe with `checkpoints: false`, where Pulumi writes the state only at the end of a run. If such a run is
 * killed, the next `up` has to find its work on the machines. A journal in `.state/journal/<environment>` keeps what
 * can't be found there: the host keys of first contacts, which the provider writes, and the file `parts`, which lists
 * the nodes and stacks that the run may have created.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { commandLine } from '../../../core/command-line';
import { Failure } from '../../../core/errors';
import { CONTINUED } from '../../../core/failure-notes';
import { isRecord } from '../../../core/records';
import type { CommandTarget } from '../../target';
import { printError } from '../../terminal/print';
import { wasKilled, type Exit } from '../../terminal/process';
import { type CommandSettings } from '../settings-file';
import { isSelectionOption } from '../pulumi/selection';

/** Returns the journal's folder, which exists as long as the state may lack something. */
function journalOf({ project, environment }: CommandTarget): string {
  return project.statePath('journal', environment);
}

export function hasJournal(target: CommandTarget): boolean {
  return existsSync(path.join(journalOf(target), 'parts'));
}

/**
 * @throws Error if there is a journal: the state may lack what a killed run has created, and a deletion would miss it
 */
export function requireCompleteState(target: CommandTarget): void {
  if (!hasJournal(target)) return;
  const again = commandLine('up', target.environment);
  throw new Failure({
    cause: `the last run of ${target.environment} has not written the state, which may lack nodes and stacks`,
    fix: `complete it first: ${again}; or, to leave those nodes and stacks on the machines, delete ${journalOf(target)}`,
  });
}

/**
 * Runs `up` with a journal. If a killed run has left one, the caller has put `--refresh` among the options, and Pulumi
 * runs twice: first without the refresh to complete that run, and then with it to find the run's other changes.
 * @param run runs `pulumi up` with these options
 * @returns the exit status
 */
export async function upWithJournal(
  target: CommandTarget,
  { checkpoints }: CommandSettings,
  run: (options: readonly string[]) => Promise<Exit>,
): Promise<number> {
  const { environment, options } = target;
  const isContinued = hasJournal(target);
  beginJournal(target);
  process.env.SWARM_JOURNAL = journalOf(target);
  // Tells the provider that the state may lack the work of a killed run.
  if (isContinued) process.env[CONTINUED] = environment;
  if (!checkpoints) process.env.PULUMI_SKIP_CHECKPOINTS = 'true';
  if (isContinued) {
    // No refresh yet: it only asks the managers in the state. If the killed run has replaced them, the refresh would
    // take the swarm for gone.
    const { status, isInterrupted } = await run([...options, '--refresh=false']);
    if (isInterrupted || wasKilled(status)) return status === 0 ? 130 : status;
    printError(`environment ${environment}: checking all machines for other changes of that run`);
  }
  const { status } = await run(options);
  // Pulumi writes the state unless it is killed. But the work of an earlier killed run is only in the state after a
  // successful run of all resources.
  const hasFoundAll = status === 0 && !options.some(isSelectionOption);
  const isStateComplete = isContinued ? hasFoundAll : !wasKilled(status);
  if (isStateComplete) rmSync(journalOf(target), { recursive: true });
  return status;
}

/**
 * Writes the nodes and stacks of the environment file into the journal.
 * @throws Error if one from a killed run's journal has left the file: the state may lack it, so no run would remove it
 */
function beginJournal(target: CommandTarget): void {
  const { project, environment } = target;
  const file = path.join(journalOf(target), 'parts');
  const declared = removableEntries(project.fileOf(environment).merged.value);
  if (hasJournal(target)) {
    const recorded = readFileSync(file, 'utf8').split('\n');
    const gone = recorded.filter((entry) => entry !== '' && !declared.includes(entry));
    if (gone.length > 0) {
      throw new Failure({
        cause:
          `the last run of ${environment} has not written the state, and may have created parts that are no longer in the environment file: ` +
          gone.join(', '),
        fix: `put those parts back for one run; or remove them from the swarm by hand, and their lines from ${file}`,
      });
    }
    printError(`environment ${environment}: continuing a run that was killed before it wrote the state`);
  }
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(`${file}.new`, `${declared.join('\n')}\n`, { flush: true });
  renameSync(`${file}.new`, file);
}

/** Lists what a run removes from the machines when it leaves the file: `node n1`, `stack shop`, `backup`. */
function removableEntries(environment: unknown): string[] {
  const { nodes, stacks, backup } = isRecord(environment) ? environment : {};
  return [
    ...(Array.isArray(nodes) ? nodes : []).filter(isRecord).map(({ name }) => `node ${String(name)}`),
    ...Object.keys(isRecord(stacks) ? stacks : {}).map((name) => `stack ${name}`),
    ...(backup ? ['backup'] : []),
  ];
}
