/** Explains why an SSH connection failed, with a fix for each cause. */
import { messageOf, StepError, type FailureParts } from '../errors';
import { type Authentication, CredentialsError } from './authentication';
import { isConnectFailure, isNotStarted } from './channel';
import { addressOf, type Connection, DEFAULT_PER_DIAL_TIMEOUT, DEFAULT_PORT } from './connection';
import { fingerprint } from './host-key';
import { TimeLimitError } from './time-limit';

/** The machine refused every login method. */
export class LoginError extends Error {
  constructor(authentication: Authentication, reason?: string) {
    super(authentication.describe() + (reason ? `: ${reason}` : ''));
  }
}

/** The machine's host key differs from the pinned one. */
export class HostKeyError extends Error {
  constructor(
    readonly expected: Buffer,
    readonly shown: Buffer,
  ) {
    super(`its host key is ${fingerprint(shown)}, but ${fingerprint(expected)} was expected`);
  }
}

/** The pinned host key can't be parsed. */
export class PinnedKeyError extends Error {
  constructor() {
    super('hostKey is not a public key in the format of ssh-keyscan, `ssh-ed25519 AAAA…`');
  }
}

/** Error codes of the operating system that can occur while a machine boots. */
const TRANSIENT_CODES = [
  'ECONNREFUSED',
  'ECONNRESET',
  'EPIPE',
  'ETIMEDOUT',
  'EHOSTUNREACH',
  'EHOSTDOWN',
  'ENETUNREACH',
  'EAI_AGAIN',
];

/** Returns true if a retry may succeed without anybody changing anything. */
export function isTransient(error: unknown): boolean {
  if (error instanceof TimeLimitError) return true;
  const { code } = error as { code?: unknown };
  if (isConnectFailure(error) || isNotStarted(error)) return true;
  return (typeof code === 'string' && TRANSIENT_CODES.includes(code)) || isClosedBeforeLogin(error);
}

/**
 * The machine closed the connection before the login: sshd is starting, or has too many unauthenticated connections.
 */
function isClosedBeforeLogin(error: unknown): boolean {
  return messageOf(error).startsWith('Connection lost');
}

/** Returns the error to show if the connection failed. */
export function connectionFailure(machine: string, connection: Connection, error: unknown, tries: number): StepError {
  if (error instanceof StepError) return error;
  return new StepError({ machine, step: 'connecting over SSH', ...explain(connection, error, tries) });
}

/** Returns the error for a machine that has no address because it is stopped. */
export function stoppedError(machine: string, { instanceId = '' }: Connection): StepError {
  return new StepError({
    machine,
    step: 'connecting over SSH',
    kind: 'unreachable',
    cause: `its instance ${instanceId} was stopped at the last refresh, and has no address`,
    fix: 'start it with `pulumi-swarm on`; if it runs again, `pulumi-swarm up --refresh` finds its address',
  });
}

type Explanation = Pick<FailureParts, 'cause' | 'fix' | 'kind'>;

function explain(connection: Connection, error: unknown, tries: number): Explanation {
  const cause = messageOf(error);
  const user = connection.user ?? 'root';
  if (error instanceof PinnedKeyError) {
    return { kind: 'host-key', cause, fix: `copy it from the output of \`ssh-keyscan ${connection.host}\`` };
  }
  if (error instanceof HostKeyError) {
    return {
      kind: 'host-key',
      cause: `${cause} (${addressOf(connection)})`,
      fix: 'if the machine was reinstalled, set hostKey to its new key, or record it again: pulumi up --replace with the URN of its HostKey; otherwise this may be an attack, or the address belongs to another machine',
    };
  }
  if (error instanceof CredentialsError) {
    return {
      kind: 'credentials',
      cause: `the private key can't be used: ${cause}`,
      fix: 'set the content of the whole file and, if it is encrypted, its passphrase; `ssh-keygen -p -f <file>` converts other formats to OpenSSH',
    };
  }
  if (error instanceof LoginError) {
    return {
      kind: 'login',
      cause,
      fix: `check that \`ssh ${user}@${connection.host}\` works with the same key: its public half must be in ~${user}/.ssh/authorized_keys on the machine`,
    };
  }
  return unreachable(connection, error, tries);
}

function unreachable(connection: Connection, error: unknown, tries: number): Explanation {
  const address = addressOf(connection);
  const times = tries === 1 ? '1 try' : `${tries} tries`;
  const { code } = error as { code?: unknown };
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') {
    return {
      kind: 'unreachable',
      cause: `the host name ${connection.host} cannot be resolved`,
      fix: "correct the machine's host, or set its IP address",
    };
  }
  if (code === 'ECONNREFUSED' || isConnectFailure(error)) {
    return {
      kind: 'unreachable',
      cause: `${address} refuses connections (${times})`,
      fix: 'start sshd on the machine, or correct its host and port',
    };
  }
  if (
    error instanceof TimeLimitError ||
    ['ETIMEDOUT', 'EHOSTUNREACH', 'EHOSTDOWN', 'ENETUNREACH'].includes(String(code))
  ) {
    const seconds = connection.perDialTimeout ?? DEFAULT_PER_DIAL_TIMEOUT;
    return {
      kind: 'unreachable',
      cause: `${address} doesn't answer (${times} of ${seconds} s)`,
      fix: `check that the machine is running and that no firewall blocks TCP port ${connection.port ?? DEFAULT_PORT}`,
    };
  }
  if (isTransient(error)) {
    return {
      kind: 'unreachable',
      cause: `${address} closes the connection before the login (${times})`,
      fix: 'see the log of sshd on the machine, `journalctl -u ssh`, and check that no other program listens on that port',
    };
  }
  return { kind: 'unreachable', cause: `${messageOf(error)} (${address})` };
}
