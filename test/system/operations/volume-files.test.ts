/** Copies real files over SSH, with the real tar. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ConnectionPool } from '../../../core/ssh/pool';
import { type SshConnection } from '../../../core/ssh/session';
import { copyFolder, runOnFiles, sizesOf } from '../../../operations/volumes/files';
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
  const copy = (from: string, to: string, status: () => unknown = () => undefined): Promise<void> =>
    copyFolder({ ssh, path: join(folder, from) }, { ssh, path: join(folder, to) }, { signal, status });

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
    await expect(copy('missing', 'to')).rejects.toThrow(/missing: Cannot open/);
    await expect(copy('from', 'missing/to')).rejects.toThrow(/cannot create directory/);
  });

  it('fail with the cause if one machine fails before the other has begun', async () => {
    const converse: SshConnection['converse'] = (...args) => sleep(500).then(() => ssh.converse(...args));
    const slow = { ssh: { machine: 'slow', run: ssh.run.bind(ssh), converse }, path: join(folder, 'from') };
    const copying = copyFolder(slow, { ssh, path: join(folder, 'missing/to') }, { signal, status: () => undefined });
    await expect(copying).rejects.toThrow(/cannot create directory/);
  });

  it.each(['from', 'to'])('fail if the machine that they are copied %s is lost', async (side) => {
    shell('head -c 100M /dev/zero >from/large');
    const failing = await new SshServer().start();
    const lost = await pool.get(side, failing.connection);
    const at = (name: string) => ({ ssh: name === side ? lost : ssh, path: join(folder, name) });
    const outcome = copyFolder(at('from'), at('to'), { signal, status: () => undefined }).catch(String);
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
