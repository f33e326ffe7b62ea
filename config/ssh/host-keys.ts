/**
 * Decides which SSH host key each existing machine has to show: its `hostKey`, a key from known_hosts, or the key that
 * it shows on first contact.
 */
import { isDeferred, knownText } from '../../components/deferred';
import type { ConnectionArgs } from '../../components/resources';
import type { Problem } from '../../core/problem';
import { readText } from '../../core/read-text';
import { type Connection, DEFAULT_PORT, KNOWN_HOSTS_FILE, usesOpenSsh } from '../../core/ssh/connection';
import { USE_OPENSSH } from '../../core/ssh/errors/dial-errors';
import { isLastResort } from '../../core/ssh/keys/host-key';
import { KnownHosts } from '../../core/ssh/keys/known-hosts';
import { expandHome } from '../file/paths';
import { usesOfficialCommandPlugin } from '../plugins';
import type { EnvironmentFile } from '../schema';

export type HostKeyEndpoint = ConnectionArgs & { port?: number };

/** A machine and how to log in to it. If the connection has no host key, the key is recorded on first contact. */
export interface SshTarget {
  connection: HostKeyEndpoint;
  /** Host keys from known_hosts, the preferred one first. */
  knownHostKeys: string[];
}

/** Finds the host keys of an environment's machines, and collects problems. */
export class HostKeys {
  readonly problems: Problem[] = [];
  readonly warnings: Problem[] = [];
  private readonly file: string;
  private lines?: Record<'trusted' | 'revoked' | 'authorities', KnownHosts>;

  constructor(private readonly ssh: EnvironmentFile['ssh']) {
    this.file = ssh.knownHostsFile ?? KNOWN_HOSTS_FILE;
  }

  /**
   * Returns the connection with the host key that the machine has to show (SSH's "pinning"), if the settings fix one.
   * - A `hostKey` in the settings is always used.
   * - With `recordHostKeys: false`, the key comes from known_hosts, and a missing entry is a problem.
   * - Otherwise the connection gets no key, as each computer's known_hosts may have a different one. The keys from
   *   known_hosts are only returned beside it, for the first contact.
   * @param at path of the machine in the settings
   */
  pinned(target: HostKeyEndpoint, given: HostKeyEndpoint['hostKey'], name: string, at: string): SshTarget {
    const endpoint = { host: knownText(target.host) ?? '<its address>', port: target.port ?? DEFAULT_PORT };
    if (given !== undefined) {
      this.warnOfOldKey(knownText(given), `${at}.hostKey`, () => oldHostKey(name, endpoint));
      return { connection: { ...target, hostKey: given }, knownHostKeys: [] };
    }
    const { knownHostsFile, recordHostKeys = true } = this.ssh;
    // Only ssh knows which name and port an alias stands for. It looks the key up on first contact.
    if (usesOpenSsh(target) && knownHostsFile === undefined && recordHostKeys) {
      return { connection: target, knownHostKeys: [] };
    }
    const knownHostKeys = this.lookUp(endpoint, name, at);
    if (recordHostKeys) return { connection: target, knownHostKeys };
    const [hostKey] = knownHostKeys;
    const message = isDeferred(target.host)
      ? `${name} needs a hostKey, as its address is only known later`
      : unknownHostKey(name, endpoint, this.file);
    if (hostKey === undefined) this.problems.push({ path: at, message });
    return { connection: { ...target, hostKey }, knownHostKeys };
  }

  /**
   * Returns the keys of a machine in known_hosts, without revoked ones. If all of them are revoked, it returns them
   * anyway, so that the connection is refused and no other key is recorded on first contact.
   */
  private lookUp(endpoint: { host: string; port: number }, name: string, at: string): string[] {
    const { trusted, revoked, authorities } = (this.lines ??= this.read());
    const { host, port } = endpoint;
    const keys = trusted.keysOf(host, port);
    const valid = keys.filter((key) => !revoked.keysOf(host, port).includes(key));
    if (keys.length === 0 && !usesOpenSsh(this.ssh) && authorities.keysOf(host, port).length > 0) {
      const message = `the built-in client doesn't check ${name} against the @cert-authority in ${this.file}; set its hostKey, or ${USE_OPENSSH}`;
      this.warnings.push({ path: at, message });
    }
    this.warnOfOldKey(valid[0], at, () => oldHostKey(name, endpoint, this.file));
    return valid.length > 0 ? valid : keys;
  }

  /** Warns of an ssh-rsa key if the official plugin `command` will connect with it. */
  private warnOfOldKey(hostKey: string | undefined, path: string, message: () => string): void {
    if (!isLastResort(hostKey) || usesOpenSsh(this.ssh) || !usesOfficialCommandPlugin()) return;
    this.warnings.push({ path, message: message() });
  }

  /**
   * Reads known_hosts. Only the default file may be missing: without a file that was named, any host key would be
   * trusted.
   */
  private read(): NonNullable<HostKeys['lines']> {
    const read = readText(expandHome(this.file));
    if (!('text' in read) && (this.ssh.knownHostsFile !== undefined || read.kind !== 'missing')) {
      this.problems.push({ path: 'ssh.knownHostsFile', message: `${this.file}: ${read.failure}` });
    }
    const text = 'text' in read ? read.text : '';
    return {
      trusted: new KnownHosts(text),
      revoked: new KnownHosts(text, '@revoked'),
      authorities: new KnownHosts(text, '@cert-authority'),
    };
  }
}

function unknownHostKey(name: string, endpoint: Connection, file: string): string {
  return `${name} at ${endpoint.host} has no known host key: hostKey isn't set and ${file} has no entry; add one with: ${scan(endpoint)} >> ${file} ${COMPARE}`;
}

/**
 * Returns the warning about an ssh-rsa key. It is no error, because servers older than OpenSSH 8.8 still accept the
 * key.
 */
function oldHostKey(name: string, endpoint: Connection, file?: string): string {
  const scanCommand = `${scan(endpoint, '-t ecdsa,ed25519 ')}${file === undefined ? '' : ` >> ${file}`}`;
  return (
    `only an ssh-rsa host key is known for ${name}, with which Pulumi's command plugin can't connect to OpenSSH 8.8 and ` +
    `later; ${file === undefined ? 'set another of its keys' : 'add its other keys'}: ${scanCommand} ${COMPARE}`
  );
}

function scan({ host, port }: Connection, options = ''): string {
  return `ssh-keyscan ${options}${port === 22 ? '' : `-p ${port} `}${host}`;
}

const COMPARE = '(first compare the fingerprint with the one shown on the machine)';
