/** Runs the set-up scripts of hosts as root in namespaces, with a separate /etc, /var/lib and programs. */
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import * as path from 'node:path';
import { joinScripts, type HostScript } from '../../../core/hosts/script';
import { needs } from '../needs';

needs('namespaces');

export interface RunResult {
  status: number | null;
  stdout: string;
  stderr: string;
}

/** A simulated machine with its own network and host name. All other files are those of this computer. */
export class MachineRoot {
  /** In /tmp, as all users need access; TMPDIR may be private. */
  readonly folder = fs.mkdtempSync('/tmp/setup-');

  constructor() {
    for (const name of [
      'etc/modules-load.d',
      'etc/sysctl.d',
      'etc/ssh',
      'etc/systemd/system',
      'lib',
      'bin',
      'sbin',
      'home',
    ]) {
      fs.mkdirSync(path.join(this.folder, name), { recursive: true });
    }
    // Some of this computer's programs are links to files in this folder.
    fs.cpSync('/etc/alternatives', this.etc('alternatives'), { recursive: true, verbatimSymlinks: true });
    this.write('hosts', '127.0.0.1 localhost\n10.0.0.9 printer\n');
    this.write('passwd', `root:x:0:0::${this.home('root')}:/bin/bash\n`);
    this.write('group', 'root:x:0:\n');
    fs.mkdirSync(this.home('root'));
    // Users need access to their home folders.
    fs.chmodSync(this.folder, 0o755);
  }

  remove(): void {
    fs.rmSync(this.folder, { recursive: true });
  }

  home(user: string): string {
    return path.join(this.folder, 'home', user);
  }

  addUser(user: string, id: number): void {
    fs.appendFileSync(this.etc('passwd'), `${user}:x:${id}:${id}::${this.home(user)}:/bin/bash\n`);
    fs.appendFileSync(this.etc('group'), `${user}:x:${id}:\n`);
    fs.mkdirSync(this.home(user));
    fs.chownSync(this.home(user), id, id);
  }

  etc(name: string): string {
    return path.join(this.folder, 'etc', name);
  }

  write(name: string, text: string): void {
    fs.writeFileSync(this.etc(name), text);
  }

  read(name: string): string {
    return fs.readFileSync(this.etc(name), 'utf8');
  }

  /** Installs a shell script that replaces a program of this computer. */
  install(name: string, script: string): void {
    fs.writeFileSync(path.join(this.folder, 'bin', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }

  /** Returns the lines that installed programs have written to a file with this name in the folder `$LOG`. */
  log(name: string): string[] {
    const file = path.join(this.folder, name);
    return fs.existsSync(file) ? fs.readFileSync(file, 'utf8').trim().split('\n') : [];
  }

  /** Additional environment variables for scripts. */
  environment: Record<string, string> = {};

  /** Runs set-up scripts on the machine, which is called node1. */
  apply(...scripts: HostScript[]): RunResult {
    return this.run(joinScripts('node1', scripts));
  }

  run(script: string): RunResult {
    const mounts = ['etc:/etc', 'lib:/var/lib', 'sbin:/usr/local/sbin'].map((pair) => {
      const [from = '', to = ''] = pair.split(':');
      return `mount --bind ${path.join(this.folder, from)} ${to}`;
    });
    const inside = `${mounts.join(' && ')} && hostname before && PATH="$SCRIPT_PATH" bash --norc -s && hostname >$LOG/hostname`;
    const { status, stdout, stderr } = spawnSync(
      'unshare',
      ['--mount', '--uts', '--net', 'bash', '--norc', '-c', inside],
      {
        input: script,
        env: {
          ...this.environment,
          PATH: process.env.PATH,
          SCRIPT_PATH: `${path.join(this.folder, 'bin')}:${process.env.PATH ?? ''}`,
          LOG: this.folder,
        },
        encoding: 'utf8',
      },
    );
    return { status, stdout, stderr };
  }
}

/** Result of a successful script without output. */
export const SILENT_SUCCESS: RunResult = { status: 0, stdout: '', stderr: '' };
