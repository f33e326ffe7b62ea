/** The subcommand `exec`: runs a command in a task of a service, or with `--fresh` in a new container (fresh.ts). */
import { type Command, Option } from 'commander';
import { type Failure, usageError } from '../../core/errors';
import { quote } from '../../core/ssh/shell';
import { type RunningEnvironment, withEnvironment } from '../open';
import { targetOf } from '../target';
import { interruption } from '../terminal/process';
import { runWithStdio, type TtyOptions, usesTerminal, withTtyOption } from '../terminal/stdio';
import { inFreshContainer } from './fresh';
import { type ReachedTask, reachTask, type TaskChoice, withTaskChoice } from './reach-task';
import { serviceCommand } from './services';

const SHELL = ['sh', '-c', 'if command -v bash >/dev/null; then exec bash; fi; exec sh'];

interface ExecOptions extends TaskChoice, TtyOptions {
  user?: string;
  fresh?: true;
  /** False after --no-entrypoint. */
  entrypoint: boolean;
}

export function addExec(program: Command): void {
  const description = 'open a shell or run a command in a container of a service';
  const fresh = new Option('--fresh', 'use a new container, and remove it afterwards; the service need not run');
  withTtyOption(withTaskChoice(serviceCommand(program, 'exec', description)))
    .argument('[command...]', 'the program and its arguments, after --; default: bash, or else sh')
    .option('--user <name>', "user in the container; default: the service's")
    .addOption(fresh.conflicts('replica'))
    .option('--no-entrypoint', "with --fresh: run the command itself, not through the service's entrypoint")
    .action(async (environment: string, service: string, words: string[], options: ExecOptions) => {
      // A fresh container has to be removed even if the terminal is closed, which sends SIGHUP.
      const signal = interruption(options.fresh ? ['SIGHUP'] : []);
      await withEnvironment(targetOf(environment), { signal }, (running) =>
        (options.fresh ? execFresh : execInTask)(running, service, words, options),
      );
    });
}

async function execInTask(
  { environment, guest, nodes, onManager, connect, signal }: RunningEnvironment,
  service: string,
  words: readonly string[],
  options: ExecOptions,
): Promise<void> {
  const search = {
    environment,
    guest,
    service,
    nodes,
    node: options.node,
    replica: options.replica,
    offersFresh: true,
  };
  const reached = await reachTask(search, onManager, connect);
  if (needsShell(words) && (await lacksShell(reached, signal))) throw noShell(service);
  await execIn(reached, service, words, options, signal);
}

/** True if the command is `sh` or `bash`, or if there is none, which opens a shell. */
function needsShell([program = 'sh']: readonly string[]): boolean {
  return /^(\/bin\/)?(ba)?sh$/.test(program);
}

async function lacksShell({ machine, container }: ReachedTask, signal: AbortSignal): Promise<boolean> {
  const command = ['sh', '/bin/sh', 'bash']
    .map((shell) => `docker exec ${quote(container)} ${shell} -c : 2>&1`)
    .join(' || ');
  const { code, stdout } = await machine.ssh.exec(command, { step: 'looking for a shell', signal });
  return code !== 0 && stdout.includes('executable file not found');
}

function noShell(service: string): Failure {
  return usageError(`the image of ${service} has no shell`, 'name one of its programs as the command');
}

function execFresh(
  running: RunningEnvironment,
  service: string,
  words: readonly string[],
  options: ExecOptions,
): Promise<void> {
  return inFreshContainer(running, service, options, async ({ entrypoint, hasShell, ...reached }) => {
    if (needsShell(words) && !hasShell) throw noShell(service);
    const command = words.length > 0 && options.entrypoint ? [...entrypoint, ...words] : words;
    await execIn(reached, service, command, options, running.signal);
  });
}

async function execIn(
  { machine, container, location }: ReachedTask,
  service: string,
  words: readonly string[],
  options: ExecOptions,
  signal: AbortSignal,
): Promise<void> {
  const { user, tty } = options;
  const hasTerminal = usesTerminal(options);
  if (hasTerminal) console.error(`${service}, ${location}`);
  const flags = ['--interactive', ...(hasTerminal ? ['--tty'] : []), ...(user ? [`--user=${user}`] : [])];
  const args = [...flags, container, ...(words.length > 0 ? words : SHELL)];
  const command = `exec docker exec ${args.map(quote).join(' ')}`;
  await runWithStdio(machine.ssh, { step: `running a command in ${service}`, command, tty }, signal);
}
