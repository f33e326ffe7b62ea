/** Runs a table of logins. `ssh` judges each row; the client `openssh` has to agree, the built-in one to agree or to say so. */
import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { environmentSchema } from '../../../config/schema';
import { Connections, type SshTarget } from '../../../config/ssh';
import { EngineApi } from '../../../core/docker/engine-api';
import { messageOf } from '../../../core/errors';
import { type Connection } from '../../../core/ssh/connection';
import { formatHostKey } from '../../../core/ssh/keys/host-key';
import { ConnectionPool } from '../../../core/ssh/pool';
import { type SshConnection } from '../../../core/ssh/session';
import { SshConfig } from '../hosts/ssh-config';
import { LoginMachine } from './machine';

export const ALIAS = 'alpha.invalid';
export const PASSWORD = `a "b' $c \\n!`;
export type Client = 'built-in' | 'openssh';

export interface Login {
  /** Default root. Any other user is created. */
  user?: string;
  shell?: string;
  /** True to give the user the PASSWORD. */
  hasPassword?: true;
  /** What follows the user's name in sudoers. With it, the environment file has `sudo: true`. */
  sudoers?: string;
  /** Runs on the machine once the user exists. */
  script?: string;
  sshd?: string;
  keyOptions?: string;
  /** Lines for the alias in ssh_config, which go before the usual ones. */
  config?: string;
  knownHosts?: string;
  /** Keys under `ssh` in the environment file, for both clients. */
  both?: Record<string, unknown>;
  /** Keys of the node, for both clients. */
  node?: Record<string, unknown>;
  /** Keys under `ssh` with which the built-in client gets what ssh_config has. */
  builtIn?: Record<string, unknown>;
  /** Options that tell the judge what `both` says. */
  judge?: string[];
}

export interface Row {
  name: string;
  login: Login | ((scene: Scene) => Login | Promise<Login>);
  /** Set if ssh doesn't get in, or doesn't become root: what both clients have to say. */
  refusal?: RegExp;
  /** Set if only the built-in client doesn't get in: what it has to say, besides the line that switches. */
  builtInLacks?: RegExp;
  /** True for a row that only `make test-all` runs. */
  isRare?: true;
  /** More to try with each client that gets in. */
  also?: (ssh: SshConnection, scene: Scene) => Promise<void>;
}

/** A script with everything that shells disagree about. */
const SCRIPT = `printf '%s\\n' 'a\\\\b' "it's" '!x $y'\n\nid -u; cat`;
const OUTPUT = "a\\\\b\nit's\n!x $y\n0\ninput";

/** The machine, and a home of `ssh` that has nothing of this computer's. */
export class Scene {
  readonly machine = new LoginMachine();
  private readonly config = new SshConfig();
  private readonly agents: ChildProcess[] = [];
  private readonly before = { ...process.env };
  private pools: ConnectionPool[] = [];
  private login: Login = {};

  async start(layer?: string): Promise<void> {
    const { machine } = this;
    await machine.start(layer);
    machine.write('password', PASSWORD);
    machine.write('askpass', `#!/bin/sh\ncat ${machine.path('password')}\n`, 0o755);
    Object.assign(process.env, this.config.variables, { HOME: machine.folder });
  }

  async stop(): Promise<void> {
    await this.closeAll();
    Object.assign(process.env, this.before);
    this.config.remove();
    await this.machine.stop();
  }

  async closeAll(): Promise<void> {
    await Promise.all(this.pools.map((pool) => pool.close()));
    this.pools = [];
    for (const agent of this.agents.splice(0)) agent.kill();
  }

  /** Starts an agent with keys in this order. @returns its socket */
  async agent(...keys: string[]): Promise<string> {
    const socket = this.machine.path(`agent-${String(process.hrtime.bigint())}`);
    const agent = spawn('ssh-agent', ['-D', '-a', socket], { stdio: ['ignore', 'pipe', 'ignore'] });
    this.agents.push(agent);
    await once(agent.stdout, 'data');
    const env = { ...process.env, ...this.answering, SSH_AUTH_SOCK: socket };
    execFileSync('ssh-add', ['-q', ...keys.map((key) => this.machine.path(key))], { env });
    return socket;
  }

  arrange(login: Login): void {
    const { machine } = this;
    const { user = 'root', shell = '/bin/bash', sudoers, script = '', config = '', knownHosts = '' } = login;
    this.login = login;
    machine.configure(login.sshd, login.keyOptions);
    const usual = [
      'HostName 127.0.0.1',
      `Port ${machine.port}`,
      `User ${user}`,
      ...(config.includes('IdentityFile') ? [] : [`IdentityFile ${machine.path('key')}`]),
      'StrictHostKeyChecking accept-new',
    ];
    this.config.write([`Host ${ALIAS}`, config, 'Host *', ...usual].join('\n'), knownHosts);
    const steps = [
      ...(user === 'root' ? [] : [`useradd --create-home --password '*' --shell ${shell} ${user}`]),
      ...(sudoers === undefined ? [] : [`echo '${user} ${sudoers}' >/etc/sudoers.d/${user}`]),
      ...(login.hasPassword
        ? [`{ printf %s: ${user}; cat ${machine.path('password')}; echo; } | chpasswd -c SHA512`]
        : []),
      script,
    ];
    if (steps.join('') !== '') machine.run(steps.join('\n'));
  }

  /** Returns true if ssh runs a command as root. */
  judge(): Promise<boolean> {
    const { sudoers, both = {}, judge = [] } = this.login;
    const { sudoPassword } = both as { sudoPassword?: string };
    const sudo = sudoers === undefined ? '' : `sudo ${sudoPassword === undefined ? '-n' : '-S'} `;
    const asks = 'password' in both || 'privateKeyPassword' in both;
    const env = { ...process.env, ...(asks && this.answering) };
    const words = ['-T', '-o', `BatchMode=${asks ? 'no' : 'yes'}`, ...judge, ALIAS, `${sudo}id -u`];
    return new Promise((resolve) => {
      execFile('ssh', words, { env }, (error, stdout) => {
        resolve(!error && stdout.endsWith('0\n'));
      }).stdin?.end(`${sudoPassword ?? ''}\n`);
    });
  }

  /** Goes the way of a run: the environment file, first contacts, the login. */
  async connect(client: Client): Promise<SshConnection> {
    const pool = new ConnectionPool();
    this.pools.push(pool);
    return pool.get('alpha', await this.connection(client, pool));
  }

  async connection(client: Client, pool: ConnectionPool): Promise<Connection> {
    const { machine } = this;
    const { user = 'root', sudoers, both, builtIn, node } = this.login;
    const files = { privateKeyFile: machine.path('key'), knownHostsFile: this.config.knownHostsFile };
    const own = client === 'openssh' ? { client } : { user, port: machine.port, ...files, ...builtIn };
    const { ssh, nodes } = environmentSchema.parse({
      machines: { kind: 'existing' },
      ssh: { ...own, ...(sudoers !== undefined && { sudo: true }), ...both },
      nodes: [{ name: 'alpha', role: 'manager', host: client === 'openssh' ? ALIAS : '127.0.0.1', ...node }],
    });
    const connections = new Connections(ssh, false);
    const [reach] = nodes.map((one) => connections.forExisting(one, 'nodes[0]'));
    if (!reach || connections.problems[0]) throw new Error(connections.problems[0]?.message);
    const pinned = async ({ connection, knownHostKeys }: SshTarget, proxy?: Connection): Promise<Connection> => {
      const place = { ...(connection as Connection), proxy, dialErrorLimit: 1, perDialTimeout: 60 };
      const hostKey = place.hostKey ?? knownHostKeys[0] ?? formatHostKey(await pool.hostKeyOf('alpha', place));
      return { ...place, hostKey };
    };
    return pinned(reach, reach.jumpHost && (await pinned(reach.jumpHost)));
  }

  private get answering(): Record<string, string> {
    return { SSH_ASKPASS: this.machine.path('askpass'), SSH_ASKPASS_REQUIRE: 'force' };
  }
}

/** @returns `works`, or the error */
async function outcome(scene: Scene, client: Client, { also }: Row): Promise<string> {
  try {
    const ssh = await scene.connect(client);
    expect(await ssh.run('trying', SCRIPT, { stdin: 'input' })).toBe(OUTPUT);
    expect(await new EngineApi(ssh).info()).toEqual({ Name: 'alpha' });
    await also?.(ssh, scene);
    return 'works';
  } catch (error) {
    return messageOf(error);
  }
}

export function describeLogins(scene: Scene, rows: readonly Row[]): void {
  it.each(rows.map((row) => [`${row.name}: ${verdictOf(row)}`, row] as const))('%s', async (_title, row) => {
    const { login, refusal, builtInLacks } = row;
    scene.arrange(typeof login === 'function' ? await login(scene) : login);
    const [openSsh, builtIn] = [await outcome(scene, 'openssh', row), await outcome(scene, 'built-in', row)];
    // Last, as it adds to known_hosts.
    expect(await scene.judge()).toBe(refusal === undefined);
    expect(openSsh).toMatch(refusal ?? /^works$/);
    expect(builtIn).toMatch(builtInLacks ?? refusal ?? /^works$/);
    if (builtInLacks) expect(builtIn).toContain('set `client: openssh` under `ssh`');
    if (refusal) expect(openSsh + builtIn).not.toMatch(/start the (machine|managers)/);
  });
}

function verdictOf({ refusal, builtInLacks }: Row): string {
  if (refusal) return 'ssh is refused, and both clients say why';
  return builtInLacks
    ? 'ssh and openssh get in, and the built-in client names the switch'
    : 'ssh and both clients get in';
}
