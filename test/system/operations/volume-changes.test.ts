/** Changes real files during and between the two passes of a copy over SSH. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ConnectionPool } from '../../../core/ssh/pool';
import { type SshConnection } from '../../../core/ssh/session';
import { finishCopy, startCopy } from '../../../operations/data/copy';
import { needs, skipFor } from '../../support/needs';
import { SshServer } from '../../unit/ssh/server';

needs('root', 'python3');

/** /tmp may be in memory, where the first pass copies nothing. */
const DISK = '/var/tmp';
if (!/^(ext2|xfs|btrfs)/.test(execFileSync('stat', ['-f', '-c', '%T', DISK], { encoding: 'utf8' })))
  skipFor(`ext4, XFS or Btrfs for ${DISK}`);

/** `xattr PATH NAME [VALUE]` sets or removes an attribute. `overwrite FILE` keeps the file's size and mtime. */
const FUNCTIONS = String.raw`
  xattr() { python3 -c 'import os, sys; _, path, name, *value = sys.argv
os.setxattr(path, name, value[0].encode()) if value else os.removexattr(path, name)' "$@"; }
  overwrite() { local time=$(stat -c %y -- "$1"); printf new | dd of="$1" conv=notrunc status=none; touch -d "$time" -- "$1"; }
  odd=$'./-odd \\n\n\t\xff "$name"*'`;

const FILES = `mkdir -p outside from/{blue,green,deep/er}; echo kept >outside/file; cd from
  for file in idle {blue,green,deep/er}/file blue/linked "$odd" "$odd idle"; do head -c 100 /dev/urandom >"$file"; done
  head -c 1M /dev/urandom >table; truncate -s 20M sparse; ln blue/linked deep/linked; ln -s ../outside link; mkfifo pipe
  xattr table user.a 1; xattr deep user.a 1`;

/** Prints all that a move has to keep. */
const DESCRIBE = String.raw`find . -printf '%p %y %U:%G %m %T@ %n %l\0' | sort -z
  find . -type f -print0 | sort -z | xargs -0 cksum
  python3 -c 'import glob, os
for path in sorted(glob.glob("**", recursive=True)): print([(name, os.getxattr(path, name)) for name in os.listxattr(path, follow_symlinks=False)])'`;

const CHANGES = {
  'a write in place that keeps size and mtime': 'overwrite table',
  'a write to a file with an odd name': 'overwrite "$odd"',
  'a write to a sparse file': 'echo end >>sparse',
  'a file replaced by one with the same size and mtime': 'cp -p table new; overwrite new; mv new table',
  'new files': 'mkdir -p new/folder; echo new | tee new/folder/file "$odd new" blue/new',
  deletions: 'rm -r table deep pipe link "$odd"',
  'a renamed file': 'mv table green/table',
  'folders that change places': 'mv blue other; mv green blue; mv other green',
  'a renamed folder with one name of a hard link': 'mv blue other',
  'a new hard link': 'ln table green/table',
  'a hard link replaced by a copy': 'cp -p deep/linked new; mv new deep/linked',
  'a folder replaced by a link, and a file by a folder': 'rm -r green table; ln -s ../outside green; mkdir table',
  'a link replaced by a folder': 'rm link; mkdir link; echo new >link/file',
  'a link with another target': 'ln -sfn blue link',
  'owners and modes': 'chown -h 33:44 . table green link; chmod 4711 table; chmod 500 . green',
  'extended attributes': 'xattr table user.a; xattr sparse user.b 2; xattr deep user.a 2; xattr green user.b 2',
};

/** Changes a mapped file, and again for each line of input. The page stays dirty in between. */
const MAPPER = `import mmap, sys
file = open(sys.argv[1], "r+b"); memory = mmap.mmap(file.fileno(), 0)
while True:
    memory[0] ^= 1; print(flush=True)
    if not sys.stdin.readline(): break`;

/** Files count as settled after two whole seconds. */
const settle = (): Promise<void> => sleep(3100);

describe('a copy in two passes', () => {
  const pool = new ConnectionPool();
  const context = { signal: new AbortController().signal, status: () => undefined };
  const roots = [DISK, '/dev/shm'].map((parent) => mkdtempSync(join(parent, "a volume's-")));
  const [onDisk = '', inMemory = ''] = roots;
  const settled = Array.from({ length: Object.keys(CHANGES).length + 5 }, (_, index) => join(onDisk, String(index)));
  let server: SshServer;
  let ssh: SshConnection;
  let folder: string;

  const shell = (script: string, cwd = folder): string =>
    execFileSync('bash', ['-ec', `${FUNCTIONS}\n${script}`], { cwd, encoding: 'latin1' });
  const at = (name: string) => ({ ssh, path: join(folder, name) });
  const firstPass = (afterCopying = ''): Promise<void> =>
    startCopy(at('from'), at('to'), { ...context, status: () => shell(afterCopying) });
  const secondPass = (): Promise<void> => finishCopy(at('from'), at('to'), context);
  const expectEqualCopy = (): void => {
    expect(shell(`cd to; ${DESCRIBE}`)).toBe(shell(`cd from; ${DESCRIBE}`));
  };
  /** Gives the test files that were written long enough ago. */
  const useSettledFiles = (): void => {
    folder = settled.pop() ?? '/no settled files are left';
  };

  beforeAll(async () => {
    for (const path of settled) {
      mkdirSync(path);
      shell(FILES, path);
    }
    server = await new SshServer().start();
    ssh = await pool.get('node1', server.connection);
    await settle();
  });
  afterAll(async () => {
    await pool.close();
    await server.stop();
    shell(`rm -r "${roots.join('" "')}"`, '/');
  });

  it.each(Object.entries(CHANGES))('follows %s, and sends no idle file again', async (_name, change) => {
    useSettledFiles();
    await firstPass();
    const idleFiles = 'stat -c "%i %z" to/idle to/"$odd idle"';
    const before = shell(`(cd from; ${change}) >/dev/null; ${idleFiles}`);
    await secondPass();
    expectEqualCopy();
    expect(shell(idleFiles)).toBe(before);
    expect(shell('cat outside/*; du -m to/sparse')).toBe('kept\n' + shell('du -m from/sparse').replace('from', 'to'));
  });

  it('sends a file again that the first pass has damaged', async () => {
    useSettledFiles();
    await firstPass('overwrite to/table; overwrite to/"$odd"');
    await secondPass();
    expectEqualCopy();
  });

  it('follows files that change or vanish during the first pass', async () => {
    useSettledFiles();
    await firstPass('cd from; overwrite table; rm -r green');
    await secondPass();
    expectEqualCopy();
  });

  it('keeps no file that the first pass has read from another folder of the same name', async () => {
    useSettledFiles();
    const swap = 'cd from; mv blue other; mv green blue; mv other green';
    shell('touch -d 2001-01-01 from/blue/file');
    await settle();
    const converse: SshConnection['converse'] = (step, ...rest) => {
      if (step === 'reading the volume') shell(swap);
      return ssh.converse(step, ...rest);
    };
    const swapping = { machine: 'node1', run: ssh.run.bind(ssh), converse };
    await startCopy({ ...at('from'), ssh: swapping }, at('to'), context);
    shell(swap);
    await secondPass();
    expectEqualCopy();
  });

  it('leaves a file to the second pass if its ctime is too recent to show the next write', () => {
    folder = mkdtempSync(join(onDisk, 'recent-'));
    // The script's clock stands still in the second after the write.
    const script = join(__dirname, '../../../operations/data/copy.sh');
    const list = `mkdir from; echo new >from/file; now=$(($(stat -c %Z from/file) + 1)); date() { echo "$now"; }; export now; export -f date`;
    expect(shell(`${list}; bash "${script}" list_settled from`)).toBe('');
  });

  it.each([
    ['on a disk', onDisk],
    ['in memory', inMemory],
  ])('follows a write through mmap to a page that was dirty, %s', async (_name, root) => {
    folder = mkdtempSync(join(root, 'mapped-'));
    shell('mkdir from; echo rows | tee from/table from/idle');
    const mapper = spawn('python3', ['-c', MAPPER, join(folder, 'from/table')]);
    try {
      await once(mapper.stdout, 'data');
      await settle();
      await firstPass();
      mapper.stdin.write('\n');
      await once(mapper.stdout, 'data');
    } finally {
      mapper.stdin.end();
    }
    await once(mapper, 'exit');
    await secondPass();
    expectEqualCopy();
  });

  it('fails if a folder has lost an extended attribute, which tar can’t remove', async () => {
    useSettledFiles();
    await firstPass();
    shell('xattr from/deep user.a');
    await expect(secondPass()).rejects.toThrow('the copy differs from the original');
  });

  it('fails if the second pass has damaged a file', async () => {
    useSettledFiles();
    await firstPass();
    shell('echo row >>from/table');
    const copying = finishCopy(at('from'), at('to'), { ...context, status: () => shell('overwrite to/table') });
    await expect(copying).rejects.toThrow('the copy differs from the original');
  });
});
