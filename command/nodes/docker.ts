/** Runs Docker's own command line on a manager. */
import type { Command } from 'commander';
import { quote } from '../../core/ssh/shell';
import { withEnvironment } from '../open';
import { ENVIRONMENT_HELP, targetOf } from '../target';
import { interruption } from '../terminal/process';
import { runWithStdio, type TtyOptions, withTtyOption } from '../terminal/stdio';
import { nodeNamed } from './run-on';

interface DockerOptions extends TtyOptions {
  node?: string;
}

export function addDocker(program: Command): void {
  withTtyOption(program.command('docker'))
    .description('run docker on a manager that answers, with your input')
    .argument('[environment]', ENVIRONMENT_HELP)
    .argument('<arguments...>', 'arguments of docker, after --; paths refer to files on the node')
    .option('--node <name>', 'run docker on this node, which may be a worker or lack quorum')
    .action(async (environment: string, words: string[], { node: name, tty }: DockerOptions) => {
      const command = `exec docker ${words.map(quote).join(' ')}`;
      await withEnvironment(
        targetOf(environment),
        { signal: interruption() },
        async ({ nodes, onManager, connect, signal }) => {
          const node = name === undefined ? undefined : nodeNamed(nodes, name);
          // The command runs outside of onManager, which would repeat it after a lost connection.
          const { ssh } = await (node ? connect(node) : onManager((manager) => Promise.resolve(manager)));
          await runWithStdio(ssh, { step: 'running docker', command, tty }, signal);
        },
      );
    });
}
