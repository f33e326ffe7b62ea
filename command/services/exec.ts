/** Runs a command in a task of a service. */
import type { Command } from 'commander';
import { quote } from '../../core/ssh/shell';
import { withEnvironment } from '../open';
import { targetOf } from '../target';
import { interruption } from '../terminal/process';
import { runWithStdio, type TtyOptions, usesTerminal, withTtyOption } from '../terminal/stdio';
import { reachTask, type TaskChoice, withTaskChoice } from './reach-task';
import { serviceCommand } from './services';

const SHELL = ['sh', '-c', 'if command -v bash >/dev/null; then exec bash; fi; exec sh'];

interface ExecOptions extends TaskChoice, TtyOptions {
  user?: string;
}

export function addExec(program: Command): void {
  const description = 'open a shell or run a command in a task of a service, on whichever node runs it';
  withTtyOption(withTaskChoice(serviceCommand(program, 'exec', description)))
    .argument('[command...]', 'the program and its arguments, after --; default: bash, or else sh')
    .option('--user <name>', "user in the container; default: the service's")
    .action(async (environment: string, service: string, words: string[], options: ExecOptions) => {
      const { node, replica, user, tty } = options;
      const hasTerminal = usesTerminal(options);
      await withEnvironment(
        targetOf(environment),
        { signal: interruption() },
        async ({ nodes, onManager, connect, signal }) => {
          const search = { environment, service, nodes, node, replica };
          const { machine, container, place } = await reachTask(search, onManager, connect);
          if (hasTerminal) console.error(`${service}, ${place}`);
          const flags = ['--interactive', ...(hasTerminal ? ['--tty'] : []), ...(user ? [`--user=${user}`] : [])];
          const args = [...flags, container, ...(words.length > 0 ? words : SHELL)];
          const command = `exec docker exec ${args.map(quote).join(' ')}`;
          await runWithStdio(machine.ssh, { step: `running a command in ${service}`, command, tty }, signal);
        },
      );
    });
}
