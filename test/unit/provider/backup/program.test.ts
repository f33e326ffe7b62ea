/** The program that backs up a machine, with restic's own repository; Docker is played by scripts. */
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import * as path from 'node:path';
import type { BackupInputs } from '../../../../core/settings/values';
import { backupPart, noBackup } from '../../../../provider/backup/settings';
import { parseSnapshots, restorationsOf } from '../../../../provider/backup/snapshots';
import { settingsScript } from '../../../../provider/host/read-settings';
import { MachineRoot, SILENT_SUCCESS, type RunResult } from '../../../support/machine-root';

describe('a machine that backs itself up', () => {
  let root: MachineRoot;

  const inside = (name: string): string => path.join(root.folder, name);
  const settings = (more: Partial<BackupInputs> = {}): BackupInputs => ({
    name: 'node1',
    connection: { host: 'node1' },
    environment: 'home',
    repository: inside('repository'),
    password: `it's "secret" $HOME`,
    volumes: { shop_database: { before: 'echo dump' }, elsewhere: {} },
    folders: { [inside('photos')]: {} },
    ...more,
  });
  const setUp = (more?: Partial<BackupInputs>): RunResult => root.apply(...backupPart(settings(more)).setupScripts);
  const program = (words: string): RunResult => root.run(`swarm-backup ${words}`);

  beforeEach(() => {
    root = new MachineRoot();
    // Packages are there, and so is systemd.
    root.install('dpkg-query', `printf 'installed restic, \\ninstalled curl, \\n'`);
    root.install('systemctl', 'echo "$*" >>$LOG/systemctl');
    root.install('curl', 'cat >>$LOG/reports');
    root.install(
      'docker',
      `case "$1 $2" in
        'volume inspect') case "$*" in *shop_database*) echo ${inside('database')} ;; *) exit 1 ;; esac ;;
        'ps --quiet') echo 1234abcd ;;
        'exec --interactive') cat >>$LOG/commands ;;
        'pause 1234abcd' | 'unpause 1234abcd') echo "$1" >>$LOG/pauses ;;
      esac`,
    );
    for (const folder of ['database', 'photos']) fs.mkdirSync(inside(folder));
    fs.writeFileSync(inside('database/table'), 'rows');
    fs.writeFileSync(inside('photos/cat'), 'picture');
  });
  afterEach(() => {
    root.remove();
  });

  it('stores its volumes and folders, with containers paused, and puts them back', () => {
    const missing = '/nowhere/at/all';
    setUp({ onFailure: 'https://ntfy.example.org/topic', folders: { [missing]: {}, [inside('photos')]: {} } });
    expect(program('prepare')).toEqual(SILENT_SUCCESS);
    const result = program('run');
    expect(result.status).toBe(1);
    const lines = [
      'volume shop_database: saved in \\d+ s',
      `folder ${missing}: failed: there is no such folder`,
      'folder \\S+photos: saved in \\d+ s',
    ];
    expect(result.stdout).toMatch(new RegExp(`^${lines.join('\\n')}\\n$`));
    expect(root.log('reports')[0]).toBe('home, node1: backup failed');
    expect(root.log('reports').join('\n')).not.toMatch(/secret/);
    expect(root.log('commands')).toEqual(['echo dump']);
    expect(root.log('pauses')).toEqual(['pause', 'unpause']);

    const saved = restorationsOf('node1', parseSnapshots(program('snapshots').stdout));
    expect(saved.map(({ kind, name }) => [kind, name])).toEqual([
      ['volume', 'shop_database'],
      ['folder', inside('photos')],
    ]);
    fs.writeFileSync(inside('photos/cat'), 'changed');
    const photos = { snapshot: '', source: '', name: '', ...saved[1] };
    const place = `place_folder today ${photos.snapshot} ${photos.source} ${photos.name}`;
    expect(program(place)).toEqual({ ...SILENT_SUCCESS, stdout: 'restored\n' });
    expect(fs.readFileSync(inside('photos/cat'), 'utf8')).toBe('picture');
    const [before = ''] = fs.readdirSync(root.folder).filter((name) => name.startsWith('photos.before-restore-'));
    expect(fs.readFileSync(inside(`${before}/cat`), 'utf8')).toBe('changed');
    // Continued, it leaves alone what containers may have changed since.
    fs.writeFileSync(inside('photos/cat'), 'newer');
    expect(program(place).stdout).toBe('was restored before\n');
    expect(fs.readFileSync(inside('photos/cat'), 'utf8')).toBe('newer');
    expect(program(`verify ${photos.snapshot}`)).toMatchObject({ status: 0, stderr: '' });

    setUp({ password: 'another' });
    expect(program('prepare')).toMatchObject({ status: 1, stderr: expect.stringMatching(/wrong password/) as string });
  });

  it('refuses a storage without room before it pauses a container, and half an archive of the project', () => {
    setUp({ folders: {} });
    fs.writeFileSync(inside('database/table'), randomBytes(8e6));
    const disk = inside('repository');
    const { stdout } = root.run(`mkdir ${disk} && mount -t tmpfs -o size=55000000 none ${disk}
      swarm-backup prepare
      swarm-backup run
      seq 9999 | gzip | head -c 99 | swarm-backup store || echo refused
      ls ${disk}/snapshots`);
    expect(stdout).toMatch(
      /^volume shop_database: failed: the storage has 5\d MB free, but 58 MB are needed: make room there\nrefused\n$/,
    );
    expect([...root.log('commands'), ...root.log('pauses')]).toEqual([]);
  });

  it('continues the restore of a mounted disk that was killed while it read, and while it moved files', () => {
    setUp();
    const disk = inside('photos');
    const dieOnce = (step: string): string => `if mkdir $LOG/${step} 2>/dev/null; then kill -KILL 0; fi`;
    root.install(
      'restic',
      `[ $1 = restore ] || exit 0; mkdir -p $5/a; touch $5/a/cat; ${dieOnce('read')}; touch $5/a/dog`,
    );
    root.install('mv', `/bin/mv "$1" "$2"; ${dieOnce('moved')}`);
    const { stdout } = root.run(`mount -t tmpfs none ${disk} && mkdir ${disk}/lost+found
      for try in 1 2 3; do setsid bash swarm-backup place_folder today 1234 /a ${disk} || echo killed; done
      ls -A ${disk}`);
    expect(stdout).toBe('killed\nkilled\nrestored\ncat\ndog\nlost+found\n');
  });

  it('notes when the next backup is due, for alarms', () => {
    const due = (): string => fs.readFileSync(path.join(root.folder, 'lib/pulumi-swarm/backup/due'), 'utf8');
    const plan = (lines: string): void => {
      root.install('systemd-analyze', `[ "$*" = 'calendar Mon 03:00' ] && echo '${lines}'`);
    };
    plan(
      '    Next elapse: Mon 2026-12-28 03:00:00 IST\n       (in UTC): Sun 2026-12-27 21:30:00 UTC\n       From now: 5 days left',
    );
    setUp({ schedule: 'Mon 03:00' });
    expect(due()).toBe(`${Date.UTC(2026, 11, 27, 21, 30) / 1000}\n`);
    plan('    Next elapse: Mon 2026-12-28 03:00:00 UTC');
    program('plan');
    expect(due()).toBe(`${Date.UTC(2026, 11, 28, 3) / 1000}\n`);
    plan('    Next elapse: never');
    program('plan');
    expect(due).toThrow(/ENOENT/);
  });

  it('keeps passwords where only root can read them', () => {
    setUp({ privateKey: 'a key', hostKey: 'ssh-ed25519 AAAA' });
    const folder = root.etc('pulumi-swarm/backup');
    for (const file of ['settings', 'key']) expect(fs.statSync(path.join(folder, file)).mode & 0o077).toBe(0);
    expect(fs.readFileSync(path.join(folder, 'known_hosts'), 'utf8')).toBe('backup ssh-ed25519 AAAA\n');
  });

  it('has a refresh see changes by hand, and removes everything but the backups', () => {
    const look = (): string[] =>
      root
        .run(settingsScript('node1', [backupPart(settings())]))
        .stdout.trim()
        .split('\t');
    setUp();
    const [name, is, wanted] = look();
    expect([name, is]).toEqual(['backup', wanted]);
    fs.appendFileSync(root.etc('systemd/system/swarm-backup.timer'), '# by hand\n');
    expect(look()[1]).not.toBe(wanted);
    expect(root.apply(noBackup)).toEqual(SILENT_SUCCESS);
    expect(fs.existsSync(root.etc('pulumi-swarm/backup'))).toBe(false);
    expect(root.log('systemctl')).toContain('disable --quiet --now swarm-backup.timer');
  });
});
