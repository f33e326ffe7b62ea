/** Which machines boot after a restart of the computer; that they do is tested with real ones. */
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

let lab: string;
beforeEach(() => {
  lab = mkdtempSync(join(tmpdir(), 'lab-'));
  for (const [index, name] of ['node1', 'node2'].entries()) {
    mkdirSync(join(lab, 'machines', name), { recursive: true });
    writeFileSync(join(lab, 'machines', name, 'addresses'), `10.77.0.1${index} 127.77.0.1${index}\n`);
  }
});
afterEach(() => {
  rmSync(lab, { recursive: true });
});

/**
 * `lab up`, where the first `machine up` makes the network.
 * @param failing the machine that doesn't boot
 * @returns its status and the machines it says it has booted
 */
function up(failing = ''): [number | null, string] {
  writeFileSync(join(lab, 'lab'), `#!/bin/sh\n: >${lab}/network\n[ "$MACHINE" != '${failing}' ]\n`);
  chmodSync(join(lab, 'lab'), 0o755);
  const script = `set -euo pipefail
    LAB=dev LAB_HOME=${lab} LAB_DIR=${lab} MACHINES_DIR=${lab}/machines EXPLAINED=3
    namespace_exists() { [ -e ${lab}/network ]; }
    source lab/lib/restart.sh
    lab_up`;
  const { status, stdout } = spawnSync('bash', ['-c', script], {
    cwd: resolve(__dirname, '../../..'),
    encoding: 'utf8',
  });
  return [status, stdout];
}

describe('lab up', () => {
  it('boots all machines if the lab’s network is gone, and none while it exists', () => {
    // What making a machine left when it was interrupted.
    cpSync(join(lab, 'machines', 'node2'), join(lab, 'machines', 'node3.partial'), { recursive: true });
    expect(up()).toEqual([0, 'node1\nnode2\n']);
    expect(up()).toEqual([0, '']);
    expect(readdirSync(lab).sort()).toEqual(['lab', 'machines', 'network']);
  });

  it('tries again when a machine has not come up', () => {
    expect(up('node2')).toEqual([3, '']);
    expect(up('node2')).toEqual([3, '']);
    expect(up()).toEqual([0, 'node1\nnode2\n']);
    expect(up()).toEqual([0, '']);
  });
});
