/** The command `pulumi-swarm`. Exit status: 0; 2 for usage errors; 1 or Pulumi's status for other failures. */
import { Command, CommanderError } from 'commander';
import { PACKAGE } from '../core/command-line';
import { messageOf } from '../core/errors';
import { description, version } from '../package.json';
import { addAdd } from './add/subcommand';
import { addBackup } from './backup';
import { addCompletion } from './completion';
import { addDocker } from './docker';
import { addDown } from './down';
import { addEnv } from './env';
import { addExec } from './exec';
import { addInit } from './init/subcommand';
import { addJob } from './job';
import { addLogs } from './logs';
import { addOff } from './off';
import { addOn } from './on';
import { addOutputs } from './outputs';
import { addPreview } from './preview';
import { ProgramFailure } from './process';
import { UsageError } from './project';
import { addRestart } from './restart';
import { addRestore } from './restore';
import { addReview } from './review/subcommands';
import { addRun } from './run';
import { addSecret } from './secret/subcommands';
import { addSetup } from './setup';
import { addSsh } from './ssh';
import { addState } from './state/subcommands';
import { addStatus } from './status';
import { addTasks } from './tasks';
import { addTunnel } from './tunnel';
import { addUp } from './up';
import { addUpdate } from './update';
import { addVolumes } from './volumes';

const SUBCOMMANDS = [
  ...[addInit, addAdd, addSecret, addPreview, addUp, addDown],
  ...[addStatus, addLogs, addTasks, addExec, addTunnel, addRestart, addJob],
  ...[addSsh, addDocker, addRun, addUpdate],
  ...[addOff, addOn, addVolumes, addBackup, addRestore],
  ...[addReview, addState, addOutputs, addEnv, addSetup, addCompletion],
];

export function createProgram(): Command {
  const program = new Command(PACKAGE)
    .description(description)
    .version(version)
    .exitOverride()
    .showHelpAfterError(`see: ${PACKAGE} --help`);
  for (const add of SUBCOMMANDS) add(program);
  return program;
}

/** Runs the command. @param words arguments after the command's name */
export async function main(words: readonly string[]): Promise<void> {
  try {
    await createProgram().parseAsync(words, { from: 'user' });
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
    console.error(`error: ${messageOf(error)}`);
    process.exitCode = error instanceof UsageError ? 2 : 1;
  }
}
