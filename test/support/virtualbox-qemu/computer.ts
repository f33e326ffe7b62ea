/** A computer on which VirtualBox machines boot, under QEMU; see the scripts beside this file. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { providedBy } from '../tools';

/** An address that machines only reach through their NAT card (RFC 5737). */
const OUTSIDE = '198.51.100.1';
export const REGISTRY = `${OUTSIDE}:5000`;
export const IMAGE = '/mnt/image.qcow2';

export class BootingComputer {
  private folder = '';
  private holder?: ChildProcess;
  /** Variables for programs that run on the computer. */
  variables: Record<string, string> = {};

  /** @param root the root file system with VBoxManage */
  async start(root: string): Promise<void> {
    const guest = providedBy('virtualbox-guest');
    this.variables = { PATH: `${__dirname}:${process.env.PATH ?? ''}`, VBOX_ROOT: root, VBOX_GUEST: guest };
    this.folder = mkdtempSync(path.join(tmpdir(), 'virtualbox-'));
    const namespaces = ['--net', '--mount', '--pid', '--fork', '--mount-proc'];
    const holder = spawn('unshare', [...namespaces, path.join(__dirname, 'first-process'), this.folder, OUTSIDE], {
      env: this.variables,
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    this.holder = holder;
    await Promise.race([once(holder.stdout, 'data'), once(holder, 'exit')]);
    if (holder.exitCode !== null) throw new Error('the computer could not be set up, see above');
  }

  /** Returns the arguments with which nsenter runs a program on the computer, in a folder. */
  entering(folder: string): string[] {
    const namespaces = `/proc/${this.holder?.pid ?? 0}/ns`;
    const entered = [`--net=${namespaces}/net`, `--mount=${namespaces}/mnt`, `--pid=${namespaces}/pid_for_children`];
    return [...entered, 'env', '--chdir', folder];
  }

  /** Reads a file of the computer's /mnt. */
  read(name: string): string {
    return readFileSync(path.join(this.folder, name), 'utf8');
  }

  async stop(): Promise<void> {
    if (this.holder?.exitCode === null) {
      this.holder.stdin?.end();
      await once(this.holder, 'exit');
    }
    if (this.folder !== '') rmSync(this.folder, { recursive: true });
  }
}
