/** Copies real files over SSH, with the real tar, and inspects and moves them on one machine. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ConnectionPool } from '../../../core/ssh/pool';
import { type SshConnection } from '../../../core/ssh/session';
import { finishCopy, type Folder, startCopy } from '../../../operations/data/copy';
import { runOnFiles, sizesOf } from '../../../operations/data/files';
import { SshServer, until } from '../../unit/ssh/server';

const FILES = `mkdir -m 750 from; cd from
  head -c 5M /dev/urandom >table; truncate -s 50M sparse; echo x >'-a $b
c'; mkdir empty; mkfifo pipe; ln table hard; ln -s /nowhere link
  [ "$(id -u)" != 0 ] || chown -hR 999:998 .; chmod 4711 table`;

describe('the files of a volume', () => {
  const pool = new ConnectionPool();
  const { signal } = new AbortController();
  let server: SshServer;
  let ssh: SshConnection;
  let folder: string;

  const shell = (script: string): string => execFileSync('sh', ['-ec', script], { cwd: folder, encoding: 'utf8' });
  const copyFolder = async (
    from: Folder,
    to: Folder,
    status: (text: string) => unknown = () => undefined,
  ): Promise<void> => {
    await startCopy(from, to, { signal, status: () => undefined });
    await finishCopy(from, to, { signal, status });
  };
  const copy = (from: string, to: string, status?: () => unknown): Promise<void> =>
    copyFolder({ ssh, path: join(folder, from) }, { ssh, path: join(folder, to) }, status);

  beforeAll(async () => {
    server = await new SshServer().start();
    ssh = await pool.get('node1', server.connection);
  });
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "a volume's-"));
    shell(FILES);
  });
  afterEach(() => {
    rmSync(folder, { recursive: true, maxRetries: 3 });
  });
  afterAll(async () => {
    await pool.close();
    await server.stop();
  });

  it.each([
    ['only read', 'cat from/table >/dev/null; ls from', 'unchanged'],
    ['in a folder whose mode is set again', 'chmod 750 from', 'unchanged'],
    ['written', 'echo x >>from/table', 'changed'],
    ['written with their old time', 'echo x >>from/table; touch -d 2001-01-01 from/table', 'changed'],
    ['deleted', 'rm from/sparse', 'changed'],
    ['joined by a folder', 'mkdir from/empty/new', 'changed'],
  ])('show a change since the start of a container, or none, if they are %s', async (_, work, expected) => {
    shell(`mkdir started created; sleep 0.05; touch started/hostname; sleep 0.05; ${work}`);
    const containers = ['started', 'created', 'gone'].map((name) => join(folder, name));
    const [time = '', ...others] = (await runOnFiles(ssh, 'start_times', containers, signal)).split('\n');
    expect(others).toEqual(['never', 'deleted']);
    expect(await runOnFiles(ssh, 'changed_since', [time, join(folder, 'from')], signal)).toBe(expected);
  });

  it('are given to a user once', async () => {
    const user = shell('echo "$(id -u):$(id -g)"').trim();
    const give = (): Promise<string> => runOnFiles(ssh, 'give', [join(folder, 'from'), '', user], signal);
    await give();
    expect([shell("find from -printf '%U:%G\\n' | sort -u").trim(), await give()]).toEqual([user, '']);
  });

  it('are all deleted, but not their folder, nor the target of a link', async () => {
    shell('mkdir other; touch other/file from/.hidden; ln -s ../other from/out');
    await runOnFiles(ssh, 'empty', [join(folder, 'from')], signal);
    expect(shell('stat -c %a from; find from other')).toBe('750\nfrom\nother\nother/file\n');
  });

  it('keep their owners, modes, times, links and holes', async () => {
    await copy('from', 'to');
    const list = (name: string): string =>
      shell(`cd ${name}; find . -printf '%p %y %U:%G %m %T@ %n %l\\n' | sort; cksum table`);
    expect(list('to')).toBe(list('from'));
    const [missing, size] = await sizesOf(ssh, [join(folder, 'missing'), join(folder, 'to')], signal);
    expect([missing, Math.round((size ?? 0) / 2 ** 20)]).toEqual([undefined, 5]);
  });

  it.each(['printf 12345678 | dd of=to/table conv=notrunc status=none', 'chmod 755 to', 'rmdir to/empty'])(
    'are found to differ after: %s',
    async (change) => {
      await expect(copy('from', 'to', () => shell(change))).rejects.toThrow('the copy differs from the original');
    },
  );

  it('fail with the cause if they can’t be read or written', async () => {
    await expect(copy('missing', 'to')).rejects.toThrow(/missing: No such file/);
    await expect(copy('from', 'missing/to')).rejects.toThrow(/cannot create directory/);
  });

  it('fail with the cause if one machine fails before the other has begun', async () => {
    const converse: SshConnection['converse'] = (...args) => sleep(500).then(() => ssh.converse(...args));
    const slow = { ssh: { machine: 'slow', run: ssh.run.bind(ssh), converse }, path: join(folder, 'from') };
    const copying = copyFolder(slow, { ssh, path: join(folder, 'missing/to') });
    await expect(copying).rejects.toThrow(/cannot create directory/);
  });

  it.each(['from', 'to'])('fail if the machine that they are copied %s is lost', async (side) => {
    shell('head -c 100M /dev/zero >from/large');
    const failing = await new SshServer().start();
    const lost = await pool.get(side, failing.connection);
    const at = (name: string) => ({ ssh: name === side ? lost : ssh, path: join(folder, name) });
    const outcome = copyFolder(at('from'), at('to')).catch(String);
    await until(() => existsSync(join(folder, 'to/large')));
    await failing.stop();
    expect(await outcome).toMatch(/copying the files from \w+ failed/);
  });

  it('replace an earlier copy, which is kept', async () => {
    shell('mkdir _data; echo old >_data/table');
    const kept = await runOnFiles(ssh, 'place', [join(folder, 'from'), join(folder, '_data')], signal);
    expect(shell('cat _data.before-move-*/table; ls -d "$PWD"/_data.*; readlink _data/link')).toBe(
      `old\n${kept}\n/nowhere\n`,
    );
  });
});

describe('the files of an unnamed volume', () => {
  const script = join(__dirname, '../../../operations/data/files.sh');
  let folder: string;
  let base: string;

  /** In the commands, `files` is files.sh, and `$base` is the folder of the volume that gets the files. */
  const shell = (commands: string): string =>
    execFileSync('sh', ['-ec', `files() { bash "$script" "$@"; }; ${commands}`], {
      cwd: folder,
      env: { ...process.env, script, base },
      encoding: 'utf8',
      stdio: 'pipe',
    }).trimEnd();
  const list = (path: string): string =>
    shell(`cd "${path}"; find . -printf '%p %y %U:%G %m %T@ %l\\n' | sort; cksum table; stat -c %h table`);
  const contents = (pairs: string): string[] => shell(`files inspect ${pairs} | cut -d ' ' -f 1`).split('\n');

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "a volume's-"));
    shell(FILES);
  });
  afterEach(() => {
    rmSync(folder, { recursive: true });
  });

  describe('inspect', () => {
    // The kernel's clock for files ticks every 10 ms at most.
    const START = 'touch started; sleep 0.05';

    it('tells files from empty folders, other things and missing paths', () => {
      shell('mkdir -p mounts/data; ln -s from linked');
      const found = contents("from '' linked '' mounts '' from/pipe '' absent '' from/link ''");
      expect(found).toEqual(['files', 'files', 'empty', 'other', 'missing', 'missing']);
    });

    it('names the file system', () => {
      expect(shell("files inspect /proc/version ''")).toBe('other proc');
    });

    it('goes on after a path that it can’t read', () => {
      shell('ln -s loop loop');
      expect(contents("loop '' from ''")).toEqual(['unknown', 'files']);
    });

    it('calls files unchanged that were only read since the container started', () => {
      shell(`${START}; cksum from/table`);
      expect(contents('from started')).toEqual(['unchanged']);
    });

    it.each(['echo x >>from/table', 'touch -d 2001-01-01 from/empty/unpacked'])('notices: %s', (change) => {
      shell(`${START}; ${change}`);
      expect(contents('from started')).toEqual(['files']);
    });

    it('counts all files if the container is gone', () => {
      expect(contents('from started')).toEqual(['files']);
    });
  });

  it('mark creates each file, and can be repeated', () => {
    expect(shell('files mark ./a from/b; files mark ./a; ls a from/b')).toBe('a\nfrom/b');
  });

  it('mark creates no file through a link', () => {
    expect(() => shell('ln -s target marker; files mark ./marker 2>&1')).toThrow('Command failed');
    expect(shell('ls')).not.toContain('target');
  });

  it('mark_within follows links to its root and within it, but none that leads out', () => {
    shell('mkdir -p root/in root2/below; ln -s root link; ln -s in root/inner; ln -s ../root2 root/outer');
    expect(shell('files mark_within link link/inner/a; files mark_within link link/b; find root -type f | sort')).toBe(
      'root/b\nroot/in/a',
    );
    for (const file of ['outer/a', 'outer/below/a'])
      expect(shell(`files mark_within link link/${file} 2>&1 || echo refused`)).toBe(
        'a symbolic link leads out of link\nrefused',
      );
    expect(shell('find root2 -type f')).toBe('');
  });

  it('set_aside leaves an empty folder, and keeps the files among the kept copies of a volume', () => {
    const original = list('from');
    const kept = shell('mkdir -p volumes/shop/_data; files set_aside from volumes/shop/_data');
    expect(list(kept)).toBe(original);
    expect(shell('files kept .')).toBe(kept);
    expect(shell('ls -A from')).toBe('');
  });

  describe.each([
    ['the same file system', tmpdir(), true],
    ['another file system', '/dev/shm', false],
  ])('for a volume on %s', (_name, parent, isSame) => {
    let volume: string;
    let original: string;

    beforeEach(() => {
      volume = mkdtempSync(join(parent, "a volume's-"));
      base = join(volume, '_data');
      shell('mkdir "$base"');
      original = list('from');
      expect(statSync(volume).dev === statSync(folder).dev).toBe(isSame);
    });
    afterEach(() => {
      rmSync(volume, { recursive: true });
    });

    it.each([
      ['take', ''],
      ['take', '18/docker'],
      ['seed', ''],
      ['seed', 'data'],
    ])('%s moves them to the subpath "%s" with owners, modes, times and links', (step, subpath) => {
      expect(shell(`files ${step} from "$base" '${subpath}'`)).toBe('');
      expect(list(`$base/${subpath}`)).toBe(original);
      expect(shell('find . -mindepth 1')).toBe('./from');
    });

    it(`take ${isSame ? 'takes' : 'doesn’t take'} a running process along`, () => {
      shell('exec 3>from/log; files take from "$base" data; echo later >&3');
      expect(shell('cat "$base/data/log"')).toBe(isSame ? 'later' : '');
    });

    it('take replaces empty folders, and leaves the rest of the volume alone', () => {
      shell('mkdir -p "$base/data/mount"; echo other >"$base/other"');
      expect(shell('files take from "$base" data; cat "$base/other"')).toBe('other');
      expect(list('$base/data')).toBe(original);
    });

    it('take keeps earlier files beside the volume', () => {
      const kept = shell('mkdir "$base/data"; echo old >"$base/data/.hidden"; files take from "$base" data');
      expect(kept).toContain(`${base}.before-move-`);
      expect(shell(`cat "${kept}/.hidden"`)).toBe('old');
      expect(list('$base/data')).toBe(original);
    });

    it('seed changes nothing if the volume has files there', () => {
      shell('mkdir "$base/data"; touch "$base/data/old"');
      expect(shell('files seed from "$base" data; ls "$base/data"')).toBe('old');
      expect(list('from')).toBe(original);
    });

    it('take follows a link to the volume’s folder', () => {
      shell('ln -s "$base" linked; files take from linked data');
      expect(list('$base/data')).toBe(original);
    });

    it.each([
      ['take', 'data'],
      ['take', 'data/below'],
      ['seed', 'data'],
    ])('%s refuses a link in the subpath %s', (step, subpath) => {
      shell('mkdir outside; ln -s "$PWD/outside" "$base/data"');
      expect(() => shell(`files ${step} from "$base" ${subpath}`)).toThrow(`${subpath} is a symbolic link`);
      expect([shell('ls -A outside'), list('from')]).toEqual(['', original]);
    });

    it('take refuses a volume that doesn’t exist', () => {
      expect(() => shell('files take from "$base/absent" data')).toThrow('No such file');
      expect(list('from')).toBe(original);
    });
  });
});
