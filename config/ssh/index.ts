import * as path from 'node:path';
import { isLater, knownText } from '../../components/later';
import type { ConnectionArgs } from '../../components/resources';
import type { Problem } from '../../core/problem';
import { readText } from '../../core/read-text';
import type { Connection } from '../../core/ssh/connection';
import { isLastResort } from '../../core/ssh/host-key';
import { absentKey, isAbsentKey, publicHalf } from '../../core/ssh/private-key';
import { cacheFolder, expandHome } from '../file/paths';
import { usesOfficialCommandPlugin } from '../plugins';
import type { EnvironmentFile, JumpHostEntry, Login, NodeEntry } from '../schema';
import { KeyFiles } from './key-files';
import { KnownHosts } from './known-hosts';

type Ssh = EnvironmentFile['ssh'];
type Place = ConnectionArgs & { port: number };

/** A machine and how to log in to it. If the connection has no host key, the key is recorded on first contact. */
export interface SshTarget {
  connection: Place;
  /** Host keys from known_hosts, the preferred one first. */
  knownHostKeys: string[];
}

/** Login of a lab machine. Its address and host key are known once the machine exists. */
export type LabLogin = Pick<Connection, 'user' | 'privateKey'>;

/** The login that is set up on a machine when the program creates it. */
export interface NewLogin {
  user: string;
  /** Undefined if the program should generate a key. */
  key?: Pick<ConnectionArgs, 'privateKeyPassword'> & { privateKey: string; publicKey: string };
}

/**
 * Creates the SSH connections of an environment's nodes and collects problems. The private keys and passwords in them
 * are plain text; the caller must mark them as secret.
 */
export class Connections {
  private readonly keys: KeyFiles;
  private readonly otherProblems: Problem[] = [];
  private readonly otherWarnings: Problem[] = [];
  private knownHosts?: KnownHosts;

  /** @param isPreview true if nothing will be changed, so that missing key files are only a warning */
  constructor(
    private readonly ssh: Ssh,
    private readonly isPreview: boolean,
  ) {
    this.keys = new KeyFiles(isPreview);
  }

  get warnings(): Problem[] {
    return [...this.keys.warnings, ...this.otherWarnings];
  }

  get problems(): Problem[] {
    return [...this.keys.problems, ...this.otherProblems];
  }

  /**
   * Returns the login of a lab machine: root with the lab's own key. Every computer has a different lab key, so
   * previews leave it out in order to look the same everywhere.
   */
  forLab(name: string): LabLogin {
    const file = path.join(cacheFolder(), 'lab', 'id_ed25519');
    const privateKey = this.isPreview ? absentKey(file) : this.keys.read(file, name, 'machines', 'lab/lab prepare');
    return { user: 'root', privateKey };
  }

  /** Returns the login for a machine that the program creates: user and key file from `ssh`, if set. */
  forNew(name: string): NewLogin {
    const { user = 'root', privateKeyFile, privateKeyPassword } = this.ssh;
    if (privateKeyFile === undefined) return { user };
    const at = 'ssh.privateKeyFile';
    const privateKey = this.keys.read(privateKeyFile, name, at, newKey(privateKeyFile), privateKeyPassword) ?? '';
    const publicKey = isAbsentKey(privateKey) ? privateKey : (publicHalf(privateKey) ?? '');
    const isReported = this.otherProblems.some(({ path: reported }) => reported === at);
    if (privateKey !== '' && publicKey === '' && !isReported) {
      const message = `${privateKeyFile} isn't in OpenSSH format; convert it with: ssh-keygen -p -f ${privateKeyFile}`;
      this.otherProblems.push({ path: at, message });
    }
    return { user, key: withoutUndefined({ privateKey, publicKey, privateKeyPassword }) };
  }

  /** Returns the connection to an existing machine, and to its jump host if it has one. */
  forExisting(node: NodeEntry, at: string): SshTarget & { jumpHost?: SshTarget } {
    const { ssh } = this;
    const jump = node.jumpHost ?? ssh.jumpHost;
    const place = {
      host: node.host ?? node.address ?? '',
      port: node.port ?? ssh.port ?? 22,
      ...this.login(node, ssh, node.name, at),
      ...privileges(node, ssh),
    };
    return {
      ...this.pinned(place, node.hostKey, node.name, at),
      ...(jump ? { jumpHost: this.jumpHost(jump, node.jumpHost ? `${at}.jumpHost` : 'ssh.jumpHost') } : {}),
    };
  }

  private jumpHost(jump: JumpHostEntry, at: string): SshTarget {
    const { host, port = 22 } = jump;
    const place = { host, port, ...this.login(jump, this.ssh, `jump host ${knownText(host) ?? ''}`.trim(), at) };
    return this.pinned(place, jump.hostKey, 'jump host', at);
  }

  /**
   * Adds the host key to a connection. Keys from known_hosts are pinned here only if `recordHostKeys` is off; otherwise
   * each computer would pin a different one.
   */
  private pinned(target: Place, given: Place['hostKey'], name: string, at: string): SshTarget {
    const place = { host: knownText(target.host) ?? '<its address>', port: target.port };
    if (given !== undefined) {
      this.warnOfOldKey(knownText(given), `${at}.hostKey`, () => oldHostKey(name, place));
      return { connection: { ...target, hostKey: given }, knownHostKeys: [] };
    }
    const file = this.ssh.knownHostsFile ?? '~/.ssh/known_hosts';
    this.knownHosts ??= new KnownHosts(this.readKnownHosts(file));
    const knownHostKeys = this.knownHosts.keysOf(place.host, place.port);
    this.warnOfOldKey(knownHostKeys[0], at, () => oldHostKey(name, place, file));
    if (this.ssh.recordHostKeys ?? true) return { connection: target, knownHostKeys };
    const [hostKey] = knownHostKeys;
    const message = isLater(target.host)
      ? `${name} needs a hostKey, as its address is only known later`
      : unknownHostKey(name, place, file);
    if (hostKey === undefined) this.otherProblems.push({ path: at, message });
    return { connection: { ...target, hostKey }, knownHostKeys };
  }

  private warnOfOldKey(hostKey: string | undefined, path: string, message: () => string): void {
    if (isLastResort(hostKey) && usesOfficialCommandPlugin()) this.otherWarnings.push({ path, message: message() });
  }

  /**
   * Reads known_hosts. Only the default file may be missing: without a file that was named, any host key would be
   * trusted.
   */
  private readKnownHosts(file: string): string {
    const read = readText(expandHome(file));
    if ('text' in read) return read.text;
    const isOptional = this.ssh.knownHostsFile === undefined && read.kind === 'missing';
    const at = 'ssh.knownHostsFile';
    if (!isOptional) this.otherProblems.push({ path: at, message: `${file}: ${read.failure}` });
    return '';
  }

  /**
   * Combines a node's own login with the shared one. Key, password and agent are taken from one of them, never mixed.
   */
  private login(own: Login, shared: Login, name: string, at: string): Omit<ConnectionArgs, 'host' | 'port'> {
    const proof = provesIdentity(own) ? own : shared;
    const file = proof.privateKeyFile ?? (provesIdentity(proof) ? undefined : '~/.ssh/id_ed25519');
    const place = `${proof === own ? at : 'ssh'}.privateKeyFile`;
    if (proof.privateKey !== undefined) this.keys.checkGiven(proof, name, proof === own ? at : 'ssh');
    return withoutUndefined({
      user: own.user ?? shared.user ?? 'root',
      privateKey:
        proof.privateKey ?? (file && this.keys.read(file, name, place, newKey(file), proof.privateKeyPassword)),
      privateKeyPassword: proof.privateKeyPassword,
      password: proof.password,
      agentSocketPath: proof.agentSocketPath && expandHome(proof.agentSocketPath),
    });
  }
}

function newKey(file: string): string {
  return `ssh-keygen -t ed25519 -f ${file}`;
}

function unknownHostKey(name: string, place: Connection, file: string): string {
  return `${name} at ${place.host} has no known host key: hostKey isn't set and ${file} has no entry; add one with: ${scan(place)} >> ${file} ${COMPARE}`;
}

/** Returns a warning. It is no error because servers older than OpenSSH 8.8 still accept the key. */
function oldHostKey(name: string, place: Connection, file?: string): string {
  const other = `${scan(place, '-t ecdsa,ed25519 ')}${file === undefined ? '' : ` >> ${file}`}`;
  return (
    `only an ssh-rsa host key is known for ${name}, with which Pulumi's command plugin can't connect to OpenSSH 8.8 and ` +
    `later; ${file === undefined ? 'set another of its keys' : 'add its other keys'}: ${other} ${COMPARE}`
  );
}

function scan({ host, port }: Connection, options = ''): string {
  return `ssh-keyscan ${options}${port === 22 ? '' : `-p ${port} `}${host}`;
}

const COMPARE = '(first compare the fingerprint with the one shown on the machine)';

/** Returns the sudo settings of a node. The shared sudo password only applies to the shared user. */
function privileges(own: NodeEntry, shared: Ssh): Pick<ConnectionArgs, 'sudo' | 'sudoPassword'> {
  const isOther = own.user !== undefined && own.user !== shared.user;
  const sudoPassword = own.sudoPassword ?? (isOther ? undefined : shared.sudoPassword);
  if (!(own.sudo ?? shared.sudo ?? sudoPassword !== undefined)) return {};
  return { sudo: true, ...(sudoPassword === undefined ? {} : { sudoPassword }) };
}

function provesIdentity(login: Login): boolean {
  return [login.privateKey, login.privateKeyFile, login.password, login.agentSocketPath].some(
    (value) => value !== undefined,
  );
}

function withoutUndefined<T extends object>(value: T): T {
  return Object.fromEntries(Object.entries(value).filter(([, field]) => field !== undefined)) as T;
}
