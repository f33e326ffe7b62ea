/** Opens a shell on a node. */
import type { Command } from 'commander';
import { targetOf } from './environment';
import { nodesOf } from './nodes';
import { remoteCommand, SPLIT_WARNING } from './remote-command';
import { runWithStdio, type TtyOptions, withTtyOption } from './stdio';
import { interruption, nodeNamed, withSwarm } from './swarm';

/** sudo stays in the folder of the user who has logged in. */
const LOGIN_SHELL = 'cd; exec "${SHELL:-/bin/sh}" -l';

interface Options extends TtyOptions {
  literal?: true;
}

export function addSsh(program: Command): void {
  withTtyOption(program.command('ssh'))
    .description('open a root shell on a node, or run a command there with this input and output')
    .argument('<environment>', 'name of the environment')
    .argument('<node>', 'name of the node')
    .argument('[command...]', "command for the node's shell, after --")
    .option('--literal', "pass each word as one argument, without the node's shell splitting or expanding it")
    .action(async (environment: string, name: string, words: string[], { tty, literal }: Options) => {
      const target = targetOf(environment);
      const nodes = nodesOf(target);
      const node = nodeNamed(nodes, name);
      const { command, splitsWords } = remoteCommand(words, literal);
      if (splitsWords) console.error(SPLIT_WARNING);
      const what =
        words.length > 0
          ? { step: 'running a command', command, loginShell: true }
          : { step: 'running a shell', command: LOGIN_SHELL };
      const signal = interruption();
      await withSwarm(
        target,
        signal,
        async (_, connect) => runWithStdio((await connect(node)).ssh, { ...what, tty }, signal),
        nodes,
      );
    });
}
