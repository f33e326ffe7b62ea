/** Turns a script and its values into a command and its standard input. */
import { quote } from './shell';

export interface RemoteScript {
  /** `sh` for machines that may lack bash. */
  shell: 'sh' | 'bash';
  text: string;
  /** Set before the text, and not exported. */
  variables?: Readonly<Record<string, string>>;
  /** The script's `$1`, `$2` and so on. */
  parameters?: readonly string[];
  /** Seconds after which the machine sends the script SIGTERM. Default: no limit. */
  limitSeconds?: number;
  /**
   * True if the script reads input that the caller writes after `stdin`, as with `SshConnection.converse`. The shell
   * exits when the script has ended. Needs bash, as dash reads ahead. Default: the script has no input.
   */
  isStreamed?: boolean;
}

export interface ScriptCall {
  command: string;
  stdin: string;
}

/**
 * Returns what `run`, `exec` or `converse` of a connection need to run a script. The text and the values are in
 * `stdin`, as every user of a machine can read the arguments of its processes.
 */
export function scriptCall(script: RemoteScript): ScriptCall {
  const { shell, text, variables = {}, parameters, limitSeconds, isStreamed = false } = script;
  const setParameters = parameters ? `set -- ${parameters.map(quote).join(' ')}\n` : '';
  const body = `${assignments(variables)}${setParameters}${text}\n`;
  return { command: shellCommand(shell, limitSeconds), stdin: isStreamed ? `{\n${body}}; exit\n` : asGroup(body) };
}

/**
 * Returns the command that runs a script from standard input. The command is stored in Pulumi's state, so it must not
 * change.
 */
export function shellCommand(shell: RemoteScript['shell'], limitSeconds?: number): string {
  // --norc: bash reads ~/.bashrc if its standard input is a socket, as over SSH.
  const command = shell === 'bash' ? 'bash --norc -s' : 'sh -s';
  // A script that ignores SIGTERM is killed after another 30 s.
  return limitSeconds === undefined ? command : `timeout -k 30 ${limitSeconds} ${command}`;
}

/** Returns a line for each variable. */
export function assignments(variables: Readonly<Record<string, string>>): string {
  const lines = Object.entries(variables).map(([name, value]) => `${name}=${quote(value)}\n`);
  return lines.join('');
}

/**
 * Wraps the lines in `{ … }`, with an empty input. A shell reads such a group completely before it runs it, so no
 * command can consume the rest of the script as its input.
 */
export function asGroup(lines: string): string {
  return `{\n${lines}} </dev/null\n`;
}
