import * as path from 'node:path';
import { knownText } from '../../components/deferred';
import type { ConnectionArgs } from '../../components/resources';
import type { Problem } from '../../core/problem';
import { type Connection, DEFAULT_PORT, DEFAULT_USER, usesOpenSsh } from '../../core/ssh/connection';
import { absentKey, isAbsentKey, publicHalf } from '../../core/ssh/keys/private-key';
import { cacheFolder, expandHome } from '../file/paths';
import type { EnvironmentFile, JumpHostEntry, LoginKeys, NodeEntry } from '../schema';
import { type HostKeyEndpoint, HostKeys, type SshTarget } from './host-keys';
import { choosesAgentKey, KeyFiles } from './key-files';

export type { SshTarget } from './host-keys';

export const DEFAULT_KEY_FILE = '~/.ssh/id_ed25519';

type Ssh = EnvironmentFile['ssh'];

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
  private readonly hostKeys: HostKeys;

  /**
   * @param isPreview true if nothing will be changed, so that missing key files are only a warning
   * @param isMocked true in a unit test of a program, which gets placeholders for the keys in files
   */
  constructor(
    private readonly ssh: Ssh,
    private readonly isPreview: boolean,
    isMocked = false,
  ) {
    this.keys = new KeyFiles(isPreview, isMocked);
    this.hostKeys = new HostKeys(ssh);
  }

  get warnings(): Problem[] {
    return [...this.keys.warnings, ...this.hostKeys.warnings];
  }

  get problems(): Problem[] {
    return [...this.keys.problems, ...this.otherProblems, ...this.hostKeys.problems];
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
      ...this.login({ ...node, port: node.port ?? ssh.port }, node.name, at),
      ...privileges(node, ssh),
    };
    return {
      ...this.hostKeys.pinned(place, node.hostKey, node.name, at),
      ...(jump ? { jumpHost: this.jumpHost(jump, node.jumpHost ? `${at}.jumpHost` : 'ssh.jumpHost') } : {}),
    };
  }

  private jumpHost(jump: JumpHostEntry, at: string): SshTarget {
    const { host } = jump;
    const place = { host, ...this.login(jump, `jump host ${knownText(host) ?? ''}`.trim(), at) };
    return this.hostKeys.pinned(place, jump.hostKey, 'jump host', at);
  }

  /**
   * Combines a node's own login with the shared one. Key, password and agent are taken from one of them, never mixed. The
   * client `openssh` gets no defaults: its configuration has the user's own.
   */
  private login(own: LoginKeys, name: string, at: string): Omit<HostKeyEndpoint, 'host'> {
    const { ssh: shared } = this;
    const proof = provesIdentity(own) ? own : shared;
    const proofAt = proof === own ? at : 'ssh';
    if (proof.privateKey !== undefined) this.keys.checkGiven(proof, name, proofAt);
    const isOpenSsh = usesOpenSsh(shared);
    // OpenSSH has its own configuration for these.
    const defaults = isOpenSsh ? {} : { port: DEFAULT_PORT, user: DEFAULT_USER };
    return withoutUndefined({
      port: own.port ?? defaults.port,
      user: own.user ?? shared.user ?? defaults.user,
      client: isOpenSsh ? shared.client : undefined,
      knownHostsFile: shared.knownHostsFile,
      ...this.key(proof, name, `${proofAt}.privateKeyFile`),
      privateKeyPassword: proof.privateKeyPassword,
      password: proof.password,
      agentSocketPath: proof.agentSocketPath && (isOpenSsh ? proof.agentSocketPath : expandHome(proof.agentSocketPath)),
    });
  }

  /** Returns the key itself; or only its file, if `ssh` or an agent has to use it. */
  private key(proof: LoginKeys, name: string, at: string): Pick<HostKeyEndpoint, 'privateKey' | 'privateKeyFile'> {
    const { privateKey, privateKeyPassword, agentSocketPath } = proof;
    if (privateKey !== undefined) return { privateKey };
    const isOpenSsh = usesOpenSsh(this.ssh);
    const defaultFile = isOpenSsh || provesIdentity(proof) ? undefined : DEFAULT_KEY_FILE;
    const file = proof.privateKeyFile ?? defaultFile;
    if (file === undefined) return {};
    if (!isOpenSsh && !(agentSocketPath !== undefined && choosesAgentKey(file, privateKeyPassword))) {
      return { privateKey: this.keys.read(file, name, at, newKey(file), privateKeyPassword) };
    }
    this.keys.checkExists(file, name, at);
    return { privateKeyFile: file };
  }
}

function newKey(file: string): string {
  return `ssh-keygen -t ed25519 -f ${file}`;
}

/** Returns the sudo settings of a node. The shared sudo password only applies to the shared user. */
function privileges(own: NodeEntry, shared: Ssh): Pick<ConnectionArgs, 'sudo' | 'sudoPassword'> {
  const isOther = own.user !== undefined && own.user !== shared.user;
  const sudoPassword = own.sudoPassword ?? (isOther ? undefined : shared.sudoPassword);
  if (!(own.sudo ?? shared.sudo ?? sudoPassword !== undefined)) return {};
  return { sudo: true, ...(sudoPassword === undefined ? {} : { sudoPassword }) };
}

function provesIdentity(login: LoginKeys): boolean {
  return [login.privateKey, login.privateKeyFile, login.password, login.agentSocketPath].some(
    (value) => value !== undefined,
  );
}

function withoutUndefined<T extends object>(value: T): T {
  return Object.fromEntries(Object.entries(value).filter(([, field]) => field !== undefined)) as T;
}
