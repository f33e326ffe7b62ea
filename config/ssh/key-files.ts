import { commandLine } from '../../core/command-line';
import type { Problem } from '../../core/problem';
import { readText } from '../../core/read-text';
import { USE_OPENSSH } from '../../core/ssh/errors/dial-errors';
import {
  absentKey,
  foreignFormat,
  needsPassphrase,
  publicKeyIn,
  withoutIndentation,
} from '../../core/ssh/keys/private-key';
import { expandHome } from '../file/paths';
import type { LoginKeys } from '../schema';

/**
 * Reads private key files, each once. Each unusable file results in one problem that lists the affected nodes. In a
 * preview, which connects to no machine, a missing file is only a warning: reviewers and CI have no keys.
 */
export class KeyFiles {
  private readonly keys = new Map<string, string>();
  private readonly failures = new Map<string, UnusableKey>();

  /** @param isMocked true to read no file, so that a unit test has the same result on every computer */
  constructor(
    private readonly isPreview: boolean,
    private readonly isMocked: boolean,
  ) {}

  get problems(): Problem[] {
    return [...this.failures.values()].filter(({ isAbsent }) => !isAbsent).map(problemOf);
  }

  get warnings(): Problem[] {
    return [...this.failures.values()].filter(({ isAbsent }) => isAbsent).map(problemOf);
  }

  /**
   * Returns the key; a placeholder in a test, or in a preview without the file; undefined if it is unusable.
   * @param setting path of the setting that names the file
   * @param createCommand a command that creates the file, for the message
   */
  read(file: string, node: string, setting: string, createCommand: string, passphrase?: unknown): string | undefined {
    if (this.isMocked) return absentKey(file);
    const failed = this.failures.get(`${setting} ${file}`);
    if (failed) failed.names.push(node);
    else if (!this.keys.has(file)) this.readFirst(file, node, setting, createCommand, passphrase);
    return this.keys.get(file);
  }

  /** Checks that a key file can be read, for a key whose path is passed on to `ssh` or chooses a key of an agent. */
  checkExists(file: string, node: string, setting: string): void {
    if (this.isMocked) return;
    const read = readText(expandHome(file));
    if ('text' in read) return;
    const names = [...(this.failures.get(`${setting} ${file}`)?.names ?? []), node];
    const reason = `key file ${file}: ${read.failure}; ${commandLine('up')} needs it, so correct its path`;
    this.failures.set(`${setting} ${file}`, { path: setting, names, reason, isAbsent: this.isPreview });
  }

  /** Checks a key that is given as a text, and not as a file. @param at path of the login */
  checkGiven({ privateKey, privateKeyFile, privateKeyPassword }: LoginKeys, node: string, at: string): void {
    const path = `${at}.privateKey`;
    const reason =
      privateKeyFile === undefined ? textRefusal(privateKey, privateKeyPassword) : 'remove it, or privateKeyFile';
    const names = [...(this.failures.get(path)?.names ?? []), node];
    if (reason !== undefined) this.failures.set(path, { path, names, reason, isAbsent: false });
  }

  /** Reads a file for the first time, and stores its key or its failure. */
  private readFirst(file: string, node: string, setting: string, createCommand: string, passphrase?: unknown): void {
    const fail = (reason: string, isAbsent = false): void => {
      const failure = { path: setting, names: [node], reason: `private key file ${file}: ${reason}`, isAbsent };
      this.failures.set(`${setting} ${file}`, failure);
    };
    const read = readText(expandHome(file));
    if ('text' in read) {
      const reason = fileRefusal(read.text, file, passphrase);
      if (reason === undefined) this.keys.set(file, withoutIndentation(read.text));
      else fail(reason);
    } else if (this.isPreview && read.kind === 'missing') {
      this.keys.set(file, absentKey(file));
      fail(
        `${read.failure}; this preview assumes that the key is unchanged, but ${commandLine('up')} needs the file; create it with: ${createCommand}`,
        true,
      );
    } else {
      fail(`${read.failure}; create it with: ${createCommand}`);
    }
  }
}

/**
 * Returns true for a key file that only an agent can use: a public key, or a private one whose passphrase isn't set.
 */
export function choosesAgentKey(file: string, passphrase: unknown): boolean {
  const read = readText(expandHome(file));
  if (!('text' in read)) return file.endsWith('.pub');
  if (publicKeyIn(read.text) === undefined) return false;
  return !read.text.includes('PRIVATE KEY') || (passphrase === undefined && needsPassphrase(read.text));
}

interface UnusableKey extends Omit<Problem, 'message'> {
  /** Nodes that use the key. */
  names: string[];
  reason: string;
  /** True if a preview can go on without the file, as when it is missing. That is only a warning. */
  isAbsent: boolean;
}

function problemOf({ path, names, reason }: UnusableKey): Problem {
  return { path, message: `${names.join(', ')}: ${reason}` };
}

/** Returns why a given key can't be used; undefined if it can, or if it is only known later. */
function textRefusal(key: LoginKeys['privateKey'], passphrase: unknown): string | undefined {
  if (typeof key !== 'string') return undefined;
  if (!key.includes('PRIVATE KEY'))
    return 'is not a private key; give the content of the key file, or its path as privateKeyFile';
  return passphrase === undefined && needsPassphrase(key)
    ? 'is protected by a passphrase; set privateKeyPassword'
    : undefined;
}

/** Returns why the text of a file can't be used as a private key; undefined if it can. */
function fileRefusal(text: string, file: string, passphrase: unknown): string | undefined {
  const format = foreignFormat(text, file);
  if (format !== undefined) return format;
  if (!text.includes('PRIVATE KEY'))
    return `is not a private key; use the file name without .pub; for a key in an agent, also set agentSocketPath, or ${USE_OPENSSH}`;
  if (publicKeyIn(text)?.startsWith('sk-'))
    return `is a hardware key, which the built-in client can't use; ${USE_OPENSSH}`;
  if (passphrase !== undefined || !needsPassphrase(text)) return undefined;
  return (
    'is protected by a passphrase; let an SSH agent hold the key (agentSocketPath: the value of $SSH_AUTH_SOCK), ' +
    `set the passphrase, encrypted, as privateKeyPassword, or ${USE_OPENSSH}`
  );
}
