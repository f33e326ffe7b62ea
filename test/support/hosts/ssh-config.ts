/** Gives `ssh` a configuration of the test's own. It finds ~/.ssh by the user's name, whatever HOME says. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { needs } from '../needs';

needs('ssh');

export class SshConfig {
  private readonly folder = mkdtempSync(path.join(tmpdir(), 'ssh-config-'));
  readonly knownHostsFile = path.join(this.folder, 'known_hosts');
  /** With these, `ssh` uses none of this computer's settings, keys and agents. */
  readonly variables = { PATH: `${this.folder}:${process.env.PATH ?? ''}`, SSH_AUTH_SOCK: '', SSH_ASKPASS: '' };

  constructor() {
    const real = execFileSync('sh', ['-c', 'command -v ssh'], { encoding: 'utf8', env: process.env }).trim();
    const script = `#!/bin/sh\nexec '${real}' -F '${path.join(this.folder, 'config')}' "$@"\n`;
    writeFileSync(path.join(this.folder, 'ssh'), script, { mode: 0o755 });
    this.write('');
  }

  write(config: string, knownHosts = ''): void {
    const files = [`UserKnownHostsFile ${this.knownHostsFile}`, 'GlobalKnownHostsFile /dev/null', 'IdentityFile none'];
    writeFileSync(path.join(this.folder, 'config'), [config, 'Host *', ...files, ''].join('\n'));
    writeFileSync(this.knownHostsFile, `${knownHosts}\n`);
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Uses a configuration in this process, for all tests of the current `describe` block. */
export function withSshConfig(): SshConfig {
  const config = new SshConfig();
  const { PATH } = process.env;
  beforeAll(() => void Object.assign(process.env, config.variables));
  afterAll(() => {
    process.env.PATH = PATH;
    config.remove();
  });
  return config;
}
