/**
 * The questions of `init`: which servers are managers and workers, and the SSH user. Choices that need knowledge of
 * Pulumi or of this package are never asked; they are only options of the command line.
 */
import { createInterface } from 'node:readline/promises';
import { traitsOf } from '../../../config/machines/kinds';
import { configuredUsers, hasOpenSsh } from '../local-ssh';
import type { ProjectSettings } from './project-files';

/** Example addresses (RFC 5737), which the user replaces in the environment file. */
export const EXAMPLE_MANAGER = '192.0.2.11';
export const EXAMPLE_WORKERS = '192.0.2.12, 192.0.2.13';

const QUESTIONS = {
  managers: `Which server should manage the swarm? It also runs services, so one is enough.
Name three, with commas, if the swarm must survive the loss of one.
Without a server, answer "containers" for a swarm in this computer's Docker.
IP address or host name [fill in later]: `,
  workers: `
Which further servers should only run services, as workers?
IP addresses or host names [none]: `,
  user: `
As which user do you log in with SSH? That must be root, or a user with sudo.
User [root]: `,
};

type MachineOptions = Partial<Pick<ProjectSettings, 'kind'> & Record<keyof typeof QUESTIONS, string>>;

type Answers = Omit<ProjectSettings, 'environment' | 'portOffset'>;

/** Asks for the missing options. Asks nothing without a terminal, or if the command line names the managers. */
export async function askForMachines(options: MachineOptions): Promise<Answers> {
  const { kind = 'existing' } = options;
  if (traitsOf(kind).isCreated) return createdMachines(kind);
  const lacksManagers = options.managers === undefined;
  const terminal = lacksManagers && process.stdin.isTTY ? createInterface(process.stdin, process.stdout) : undefined;
  const answer = async (option: keyof typeof QUESTIONS, otherwise: string): Promise<string> => {
    const given = options[option];
    if (given !== undefined) return given;
    if (!terminal) return otherwise;
    return (await terminal.question(QUESTIONS[option])).trim() || otherwise;
  };
  try {
    const managers = listed(await answer('managers', EXAMPLE_MANAGER));
    if (terminal && managers.join() === 'containers') return createdMachines('containers');
    // Without options and without a terminal, the file gets example workers beside the example manager.
    const workersAnswer = await answer('workers', lacksManagers && !terminal ? EXAMPLE_WORKERS : '');
    const workers = terminal && /^(n|no|none)$/i.test(workersAnswer) ? [] : listed(workersAnswer);
    const settings = { kind, managers, workers, hasOpenSsh: hasOpenSsh() };
    // If ~/.ssh/config names a user for every machine, the user is neither asked for nor written.
    const mayUseSshConfig = settings.hasOpenSsh && options.user === undefined;
    const users = mayUseSshConfig ? configuredUsers([...managers, ...workers]) : undefined;
    if (users) return { ...settings, sudo: users.some((user) => user !== 'root') };
    const user = await answer('user', 'root');
    return { ...settings, user, sudo: user !== 'root' };
  } finally {
    terminal?.close();
  }
}

/** Returns the answers for machines that `up` creates, which need no addresses and no login. */
function createdMachines(kind: ProjectSettings['kind']): Answers {
  return { kind, managers: [], workers: [], sudo: false, hasOpenSsh: false };
}

/** Splits a list of addresses at commas and spaces. */
export function listed(text: string): string[] {
  return text.split(/[\s,]+/).filter(Boolean);
}
