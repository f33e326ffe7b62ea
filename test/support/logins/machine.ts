/** A real sshd with users, sudo and a docker client of its own, in namespaces. Only its engine is a stand-in. */
import { type ChildProcessByStdio, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import * as path from 'node:path';
import { type Readable, type Writable } from 'node:stream';
import { FakeEngine } from '../../unit/docker/engine';

export class LoginMachine {
  /** In /tmp, as all users need access. The machine has it at the same path. */
  readonly folder = mkdtempSync('/tmp/logins-');
  readonly engine = new FakeEngine({
    'GET /info': () => ({ Name: 'alpha' }),
    'GET /events': (_request, response) => void response.write('{"Action":"start"}\n'),
    'POST /swarm/leave': () => Buffer.alloc(0),
  });
  /** TCP connections so far. */
  connections = 0;
  private readonly sockets = new Set<Socket>();
  private readonly listener = createServer({ pauseOnConnect: true, noDelay: true }, (socket) => {
    this.serve(socket);
  });
  private holder?: ChildProcessByStdio<Writable, Readable, null>;

  /** Port on the loopback address of this computer. */
  get port(): number {
    return (this.listener.address() as AddressInfo).port;
  }

  get openConnections(): number {
    return this.sockets.size;
  }

  /** @param layer folder with more programs for the machine */
  async start(layer?: string): Promise<void> {
    chmodSync(this.folder, 0o755);
    for (const name of ['host', 'key']) this.makeKey(name);
    this.makeKey('host-ecdsa', '-t', 'ecdsa');
    this.configure();
    await this.engine.start();
    const script = [path.join(__dirname, 'namespaces'), this.folder, this.engine.folder, ...(layer ? [layer] : [])];
    const namespaces = ['--mount', '--net', '--uts', '--pid', '--fork', '--kill-child'];
    const holder = spawn('unshare', [...namespaces, ...script], { stdio: ['pipe', 'pipe', 'inherit'] });
    this.holder = holder;
    const [said] = (await Promise.race([once(holder.stdout, 'data'), once(holder, 'exit')])) as unknown[];
    if (String(said) !== 'ready\n') throw new Error('the namespaces could not be set up, see above');
    await once(this.listener.listen(0, '127.0.0.1'), 'listening');
  }

  /** Replaces the settings of sshd for new connections. @param keyOptions stand before the key in authorized_keys */
  configure(sshd = '', keyOptions = ''): void {
    this.write('authorized_keys', `${keyOptions} ${this.read('key.pub')}`.trimStart());
    const usual = [
      `HostKey ${this.path('host')}`,
      `HostKey ${this.path('host-ecdsa')}`,
      `AuthorizedKeysFile ${this.path('authorized_keys')}`,
      'StrictModes no',
      'PasswordAuthentication no',
      'KbdInteractiveAuthentication no',
      'PerSourcePenalties no',
    ];
    this.write('sshd_config', [sshd, ...usual, ''].join('\n'));
  }

  /** Runs a script as root of the machine, without SSH. */
  run(script: string): string {
    return execFileSync('nsenter', [...this.entrance(), '/bin/sh', '-ec', script], { encoding: 'utf8' });
  }

  /** Creates the files `name` and `name.pub`. @returns the public key, without its comment */
  makeKey(name: string, ...options: string[]): string {
    for (const file of [name, `${name}.pub`]) rmSync(this.path(file), { force: true });
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', '', ...options, '-f', this.path(name)]);
    return this.read(`${name}.pub`).trim();
  }

  path(name: string): string {
    return path.join(this.folder, name);
  }

  read(name: string): string {
    return readFileSync(this.path(name), 'utf8');
  }

  write(name: string, text: string, mode = 0o644): string {
    writeFileSync(this.path(name), text, { mode });
    return this.path(name);
  }

  async stop(): Promise<void> {
    this.listener.close();
    for (const socket of this.sockets) socket.destroy();
    if (this.holder?.exitCode === null) {
      this.holder.stdin.end();
      await once(this.holder, 'exit');
    }
    await this.engine.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Hands a connection to a new sshd in the namespaces, as inetd does. */
  private serve(socket: Socket): void {
    this.connections++;
    this.sockets.add(socket);
    const sshd = ['/usr/sbin/sshd', '-i', '-f', this.path('sshd_config'), '-E', this.path('sshd.log')];
    spawn('nsenter', [...this.entrance(), ...sshd], { stdio: [socket, socket, 'ignore'] }).once('exit', () => {
      this.sockets.delete(socket.destroy());
    });
  }

  private entrance(): string[] {
    const pid = String(this.holder?.pid);
    const namespaces = ['--target', pid, '--mount', '--net', '--uts', `--pid=/proc/${pid}/ns/pid_for_children`];
    return [...namespaces, 'chroot', this.path('root'), 'env', '-i', 'PATH=/usr/sbin:/usr/bin'];
  }
}
