/**
 * Reads the log of this computer's `ssh` for the cause of a failure, and for the host key. Only the text can tell the
 * cause, as ssh has one exit code for all failures. The text is always English.
 */
import { type Connection } from '../connection';
import { OpenSshError } from '../errors/dial-errors';
import { fingerprint, type PublicHostKey } from '../keys/host-key';
import { lastLines } from '../output';
import { destination } from './options';

/** Lines that add nothing to the cause. Those that start with `@` are the box around a warning of ssh. */
const NOISE = /^(debug\d:|OpenSSH_|Warning: Permanently added|Connection closed by UNKNOWN|Disconnected from|@)/;

/** Failures that another attempt may overcome, as while a machine boots. */
const TRANSIENT =
  /Connection (refused|timed out|reset|closed)|Operation timed out|No route to host|Network is unreachable|Host is down|Temporary failure in name|exchange_identification/;

/** Returns why ssh has ended without a login. */
export function failureIn(log: string, connection: Connection): OpenSshError {
  const lines = log.split('\n').filter((line) => !NOISE.test(line));
  const text = lines.join('\n');
  const cause = lastLines(text) || 'ssh ended without a message';
  const words = destination(connection).filter((word) => word !== '--');
  const ssh = `\`ssh ${words.join(' ')}\``;
  if (text.includes('Host key verification failed')) {
    return new OpenSshError(
      'host-key',
      cause,
      `run ${ssh}, which says what is wrong with the key, or asks to accept it`,
    );
  }
  if (text.includes('Too many authentication failures')) {
    const fix = 'name the key as privateKeyFile, or with IdentityFile and IdentitiesOnly in ~/.ssh/config';
    return new OpenSshError('login', cause, fix);
  }
  if (/Permission denied \(|Unable to negotiate/.test(text)) {
    const fix = `make ${ssh} work without a question at the terminal: ssh-add gives a key to the agent, and SSH_ASKPASS names a program that asks for PINs and codes`;
    return new OpenSshError('login', cause, fix);
  }
  const fix = `check that the machine is running, and that ${ssh} works`;
  return new OpenSshError('unreachable', cause, fix, TRANSIENT.test(text));
}

/**
 * Returns true if the debug log shows a finished key exchange, in which the machine has proven that it owns its key.
 */
export function hasProvenHostKey(log: string): boolean {
  return /^debug1: SSH2_MSG_NEWKEYS received/m.test(log);
}

/** Returns the type and fingerprint of the last host key in a debug log. For a certificate, it is the certified key. */
export function acceptedKey(log: string): Pick<PublicHostKey, 'type'> & { hash: string } {
  const lines = log.matchAll(/^debug1: Server host (?:key|certificate): (\S+) (SHA256:[\w+/]+)/gm);
  const [, type = '', hash = ''] = [...lines].at(-1) ?? [];
  return { type: type.replace('-cert-v01@openssh.com', ''), hash };
}

export function isAcceptedKey(key: Buffer, log: string): boolean {
  const { type, hash } = acceptedKey(log);
  return fingerprint(key) === `${type} ${hash}`;
}
