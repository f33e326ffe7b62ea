/** The command `pulumi-swarm`. Exit status: 0; 2 for usage errors; 1 or Pulumi's status for other failures. */
import { Command, CommanderError } from 'commander';
import { PACKAGE, page } from '../core/command-line';
import { hasCode, messageOf } from '../core/errors';
import { description, version } from '../package.json';
import { addBackup } from './data/backup';
import { addRestore } from './data/restore';
import { addVolumes } from './data/volumes';
import { addDown } from './deploy/down';
import { addPreview } from './deploy/preview';
import { addRollback } from './deploy/rollback';
import { addUp } from './deploy/up';
import { reserveForOwners } from './guests/refusals';
import { addGuests } from './guests/subcommands';
import { addDocker } from './nodes/docker';
import { addOff } from './nodes/off';
import { addOn } from './nodes/on';
import { addRepair } from './nodes/repair';
import { addRun } from './nodes/run';
import { addSsh } from './nodes/ssh';
import { addUpdate } from './nodes/update';
import { addAdd } from './project/add/subcommand';
import { addEnv } from './project/env';
import { addInit } from './project/init/subcommand';
import { addOutputs } from './project/outputs';
import { addSecret } from './project/secret/subcommands';
import { addSetup } from './project/setup';
import { addState } from './project/state/subcommands';
import { addReview } from './review/subcommands';
import { addExec } from './services/exec';
import { addJob } from './services/job';
import { addLogs } from './services/logs';
import { addRestart } from './services/restart';
import { addStatus } from './services/status';
import { addTasks } from './services/tasks';
import { addTunnel } from './services/tunnel';
import { withEnvironmentName } from './target-name';
import { addCompletion } from './terminal/completion';
import { printError } from './terminal/print';
import { INTERRUPTED, ProgramFailure } from './terminal/process';
import { separateRemoteCommand } from './terminal/remote-command';

/** The subcommands under their headings in `--help`, by the pages of the manual that explain them. */
const GROUPS = [
  { title: 'Start', page: 'tutorial.md', subcommands: [addInit, addAdd, addSecret] },
  { title: 'Releases', page: 'releases.md', subcommands: [addPreview, addUp, addRollback] },
  { title: 'Schedules', page: 'schedules.md', subcommands: [addJob] },
  {
    title: 'Operations',
    page: 'operations.md',
    subcommands: [
      addStatus,
      addLogs,
      addTasks,
      addExec,
      addTunnel,
      addRestart,
      addRepair,
      addSsh,
      addDocker,
      addRun,
      addUpdate,
      addOff,
      addOn,
      addDown,
    ],
  },
  { title: 'Volumes', page: 'volumes.md', subcommands: [addVolumes] },
  { title: 'Backups', page: 'backups.md', subcommands: [addBackup, addRestore] },
  { title: 'State, staging and CI', page: 'teams.md', subcommands: [addState, addOutputs, addReview, addGuests] },
  { title: 'This computer', page: 'command.md', subcommands: [addEnv, addSetup, addCompletion] },
];

export function createProgram(): Command {
  const program = new Command(PACKAGE)
    .description(description)
    .version(version)
    .exitOverride()
    .showHelpAfterError(`see: ${PACKAGE} --help`)
    .addHelpText('after', () => `\nThe manual: ${page('')}`);
  for (const { title, page: name, subcommands } of GROUPS) {
    program.commandsGroup(`${title} (${name}):`);
    for (const add of subcommands) add(program);
  }
  return program.helpCommand(true);
}

/** Runs the command. @param words arguments after the command's name */
export async function main(words: readonly string[]): Promise<void> {
  try {
    const program = createProgram();
    reserveForOwners(program);
    await program.parseAsync(separateRemoteCommand(withEnvironmentName(program, words)), { from: 'user' });
  } catch (error) {
    if (error instanceof CommanderError) {
      // Commander has already printed the message. Requested help has exit code 0.
      process.exitCode = error.exitCode === 0 ? 0 : 2;
      return;
    }
    if (error instanceof ProgramFailure) {
      process.exitCode = error.status;
      return;
    }
    // Work that has something to say about its interruption throws another error.
    if (error instanceof DOMException && error.name === 'AbortError') {
      process.exitCode = INTERRUPTED;
      return;
    }
    printError(`error: ${messageOf(error)}`);
    process.exitCode = hasCode(error, 'usage') ? 2 : 1;
  }
}
