/** Opens a shell on a node. */
import type { Command } from 'commander';
import { withEnvironment } from '../open';
import { ENVIRONMENT_HELP, targetOf } from '../target';
import { interruption } from '../terminal/process';
import { remoteCommand, SPLIT_WARNING } from '../terminal/remote-command';
import { runWithStdio, type TtyOptions, withTtyOption } from '../terminal/stdio';
import { nodeNamed } from './run-on';

/** Starts root's shell in root's home folder. Without `cd`, sudo would stay in that of the user who has logged in. */
const LOGIN_SHELL = 'cd; exec "${SHELL:-/bin/sh}" -l';

interface SshOptions extends TtyOptions {
  literal?: true;
}

export function addSsh(program: Command): void {
  withTtyOption(program.command('ssh'))
    .description('open a root shell on a node, or run a command there with your input')
    .argument('[environment]', ENVIRONMENT_HELP)
    .argument('<node>', 'name of the node')
    .argument('[command...]', "command for the node's shell, after --")
    .option('--literal', "pass each word as one argument, without the node's shell splitting or expanding it")
    .action(async (environment: string, name: string, words: string[], { tty, literal }: SshOptions) => {
      const { command, splitsWords } = remoteCommand(words, literal);
      if (splitsWords) console.error(SPLIT_WARNING);
      const what =
        words.length > 0
          ? { step: 'running a command', command, loginShell: true }
          : { step: 'running a shell', command: LOGIN_SHELL };
      await withEnvironment(targetOf(environment), { signal: interruption() }, async ({ nodes, connect, signal }) => {
        const { ssh } = await connect(nodeNamed(nodes, name));
        await runWithStdio(ssh, { ...what, tty }, signal);
      });
    });
}
