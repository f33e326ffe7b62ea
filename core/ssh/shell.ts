/**
 * Builds the command lines that sshd gets. They work with any login shell, become root by sudo if asked, and keep
 * secrets out of the process list. `remoteCommand` and `terminalCommand` make the command print a start token first,
 * by which the caller knows that the login shell and sudo have let it start (greeting.ts).
 */
import { randomBytes } from 'node:crypto';
import { type Connection, DEFAULT_USER, usesOpenSsh } from './connection';
import { START_TOKEN, TERMINAL_START_TOKEN } from './greeting';

/** Quotes a word for a POSIX shell. */
export function quote(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}

export interface RemoteCommand {
  /** The command for sshd. Every user of the machine can read it in the process list. */
  commandLine: string;
  /** Input to write before the command's own standard input. */
  preamble: string;
}

export interface CommandOptions {
  /** Environment variables. Sent over standard input, so that the machine's process list doesn't show their values. */
  env?: Record<string, string>;
  /** True if the command has standard input of its own, which follows the preamble. */
  hasInput?: boolean;
  /** True to run a user's command with that user's login shell, as ssh does. Default, and with sudo: `sh`. */
  loginShell?: boolean;
  /** Set to run the command as root. Check a password with {@link CHECK_SUDO_PASSWORD} first. */
  sudo?: { password?: string };
}

export interface MarkedCommand extends RemoteCommand {
  /**
   * The password for sudo, with a line break. Send all other input only after the START_TOKEN has arrived: sudo-rs
   * 0.2.5 swallows input that arrives together with this line.
   */
  passwordLine?: string;
}

/**
 * Returns what sshd gets to run a command. The command prints the START_TOKEN first.
 * @throws Error if a name in `env` is invalid or a value contains NUL; the message doesn't quote the value
 */
export function remoteCommand(command: string, options: CommandOptions = {}): MarkedCommand {
  const { env = {}, hasInput = false, loginShell = false, sudo } = options;
  const withStartToken = (script: string): string => `echo ${START_TOKEN}; ${script}`;
  const { reader, preamble } = environmentReader(env, hasInput);
  if (sudo?.password !== undefined) {
    const commandLine = `${SUDO.withPassword} ${inSh(withStartToken(`${SKIP_PASSWORD}; ${reader}${command}`))}`;
    return { commandLine, passwordLine: `${sudo.password}\n`, preamble: `\n${preamble}` };
  }
  if (sudo) return { commandLine: `${SUDO.withoutPassword} ${inSh(withStartToken(reader + command))}`, preamble };
  // sshd passes the command line to the login shell anyway. Only variables need a detour: `sh` reads them, and then
  // starts the login shell.
  if (loginShell && reader === '') return { commandLine: withStartToken(command), preamble };
  const run = loginShell ? `exec "\${SHELL:-/bin/sh}" -c ${quote(withStartToken(command))}` : withStartToken(command);
  return { commandLine: `exec ${inSh(reader + run)}`, preamble };
}

/**
 * sudo's prompt for the password on a terminal. `format` is the argument of `sudo -p`, and `text` is what sudo prints
 * for it. The two differ, so that a message which quotes the command line isn't mistaken for the prompt.
 */
export const PASSWORD_PROMPT = { text: 'password-%-wanted', format: 'password-%%-wanted' };

/**
 * Returns what sshd gets to run a command on a terminal. The command prints the TERMINAL_START_TOKEN first. Send a
 * password only after the PASSWORD_PROMPT: sudo discards what is typed before, and doesn't always ask.
 */
export function terminalCommand(
  command: string,
  { loginShell, sudo }: Pick<CommandOptions, 'loginShell' | 'sudo'>,
): string {
  const script = `${TERMINAL_START_TOKEN.command}; ${command}`;
  if (!sudo) return loginShell ? script : `exec ${inSh(script)}`;
  const sudoCommand = sudo.password === undefined ? SUDO.withoutPassword : `sudo -p ${PASSWORD_PROMPT.format} --`;
  return `${sudoCommand} ${inSh(script)}`;
}

/**
 * Passes environment variables over standard input, as sshd only accepts those that its AcceptEnv lists. `preamble` has
 * the `export` lines to send, and `reader` is the shell code, put before the command, that reads and runs them.
 * If the command has input of its own, a random line marks the end of the `export` lines.
 */
function environmentReader(env: Record<string, string>, hasInput: boolean): { reader: string; preamble: string } {
  const exports = Object.entries(env).map(([name, value]) => `${exportLine(name, value)}\n`);
  if (exports.length === 0) return { reader: '', preamble: '' };
  const end = `end-${randomBytes(12).toString('hex')}`;
  return {
    reader: `${hasInput ? readUpTo(end) : '_p=$(cat)'}; eval "$_p"; `,
    preamble: exports.join('') + (hasInput ? `${end}\n` : ''),
  };
}

/** Joins its arguments to a script, a line each, and runs that without arguments. */
const RUN_LINES = 'eval "set --; $(printf "%s\\n" "$@")"';

/**
 * Returns a command line that runs a script with `sh`, whatever login shell reads it. Within single quotes, fish gives
 * a meaning to backslashes, and csh to `!` and line breaks; so these characters stay outside the quotes.
 */
export function inSh(script: string): string {
  const lines = script.split('\n').map((line) => `'${line.replaceAll(/['\\!]/g, "'\\$&'")}'`);
  return lines.length === 1 ? `sh -c ${lines.join('')}` : `sh -c '${RUN_LINES}' sh ${lines.join(' ')}`;
}

/**
 * Reads lines up to `end` into `$_p`; `$_n` is a line break. The shell's `read` reads byte by byte, so it consumes
 * nothing after that line.
 */
function readUpTo(end: string): string {
  return (
    `_n=$(printf '\\nx'); _n=\${_n%x}; _p=; ` + `while IFS= read -r _l && [ "$_l" != ${end} ]; do _p="$_p$_l$_n"; done`
  );
}

function exportLine(name: string, value: string): string {
  if (!/^[A-Za-z_]\w*$/.test(name)) {
    throw new Error(`${JSON.stringify(name)} is not a valid name for an environment variable`);
  }
  if (value.includes('\0')) throw new Error(`the value of the environment variable ${name} contains a NUL character`);
  return `export ${name}=${quote(value)}`;
}

/** Returns true if commands must be run with sudo. */
export function needsSudo(connection: Pick<Connection, 'sudo' | 'user' | 'client'>): boolean {
  // With OpenSSH, ~/.ssh/config chooses a user that isn't set, so that user may not be root.
  const { sudo, user = usesOpenSsh(connection) ? undefined : DEFAULT_USER } = connection;
  return sudo === true && user !== 'root';
}

/**
 * Succeeds if sudo accepts the password on its standard input. LC_ALL=C: sudoFix() recognises the English messages.
 */
export const CHECK_SUDO_PASSWORD = "LC_ALL=C sudo -S -p '' -v";

const SUDO = { withoutPassword: 'sudo -n --', withPassword: "sudo -S -p '' --" };

/** Skips to the empty line after the password. If sudo needs no password, it leaves the password in standard input. */
const SKIP_PASSWORD = 'while IFS= read -r _p && [ -n "$_p" ]; do :; done; unset _p';

/**
 * Runs a command as root with sudo, for Pulumi's plugin `command`, which sends all input at once.
 * @param password for sudo, one line, sent over standard input. Check it with {@link CHECK_SUDO_PASSWORD} first: after
 * a wrong password, sudo reads the following input as further attempts, and may lock the user out. Undefined if sudo
 * needs no password
 */
export function asRoot(commandLine: string, password?: string): RemoteCommand {
  if (password === undefined)
    return { commandLine: `${SUDO.withoutPassword} sh -c ${quote(commandLine)}`, preamble: '' };
  const script = `${SKIP_PASSWORD}; ${commandLine}`;
  return { commandLine: `${SUDO.withPassword} sh -c ${quote(script)}`, preamble: `${password}\n\n` };
}

/**
 * Returns a command that atomically replaces a file by its standard input, and creates missing parent folders.
 * @param bytes size of the content: if less arrives because the connection was lost, the old file stays
 */
export function fileWriter(path: string, bytes: number, mode: number): string {
  const script =
    `set -e; umask 022; mkdir -p "$(dirname "$1")"; t=$(mktemp "$1.XXXXXX"); trap 'rm -f "$t"' EXIT; cat >"$t"; ` +
    `[ "$(wc -c <"$t")" -eq ${bytes} ] || { echo "only a part of the file arrived" >&2; exit 1; }; ` +
    `chmod ${mode.toString(8).padStart(4, '0')} "$t"; mv -f "$t" "$1"`;
  return `sh -c ${quote(script)} sh ${quote(path)}`;
}
