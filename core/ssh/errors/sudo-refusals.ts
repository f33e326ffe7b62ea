/** Advice for the refusals of sudo and of sudo-rs, the default of Ubuntu since 25.10. */
import { commandLine } from '../../command-line';

const PASSWORD_REQUIRED = 'sudo(-rs)?: .*(password|interactive authentication) is required';

/** The first match counts: after a wrong password, both programs also complain that there is no further one. */
const REFUSALS: [words: RegExp, fix: (user: string) => string][] = [
  [
    /^sudo(-rs)?: .*(incorrect (password|authentication) attempt|no password was provided|Authentication failed)/m,
    (user) => `correct the sudoPassword of user ${user}`,
  ],
  [
    /^sudo: .*must have a tty/m,
    (user) => `allow sudo without a terminal: \`Defaults:${user} !requiretty\` in a file in /etc/sudoers.d`,
  ],
  [
    /^(sudo(-rs)?: .*(not allowed|I'm afraid I can't do that)|(sudo(-rs)?: )?Sorry, user .*(may not run|not allowed)|\S+ is not in the sudoers)/m,
    (user) => `allow user ${user} to run all commands with sudo (a file in /etc/sudoers.d), or connect as root`,
  ],
  [
    new RegExp(`^${PASSWORD_REQUIRED}`, 'm'),
    (user) =>
      `set the sudoPassword of user ${user}, or allow sudo without one (NOPASSWD in /etc/sudoers.d)\n       ` +
      `for all nodes: ${commandLine('secret set <environment> ssh.sudoPassword')}`,
  ],
  [/\bsudo: (command )?not found|Unknown command: sudo/i, () => 'install sudo on the machine, or connect as root'],
];

/** Returns the fix if the error output says that sudo refused a command, else undefined. */
export function sudoFix(stderr: string, user: string): string | undefined {
  return REFUSALS.find(([words]) => words.test(stderr))?.[1](user);
}

/** True if a message quotes sudo's request for a password. */
export function asksForPassword(message: string): boolean {
  return new RegExp(PASSWORD_REQUIRED).test(message);
}
