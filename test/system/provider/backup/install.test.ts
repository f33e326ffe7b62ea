/** Installs the program that backs up a machine. */
import * as fs from 'node:fs';
import * as path from 'node:path';
import { backupPackages, backupPart, noBackup, trySettings } from '../../../../provider/resources/backup/settings';
import { BackupRoot } from '../../../support/hosts/backup-root';
import { SILENT_SUCCESS } from '../../../support/hosts/machine-root';
import { settingsScript } from '../../../support/hosts/scripts';

describe('the set-up of backups', () => {
  let root: BackupRoot;

  beforeEach(() => {
    root = new BackupRoot();
  });
  afterEach(() => {
    root.remove();
  });

  it('refuses a password until the repository has it, and keeps the one that works', () => {
    root.setUp();
    const withNew = trySettings(root.settings({ password: 'another' }));
    expect(root.apply(withNew).stderr).toMatch(/failed: wrong password.*\n {2}fix: .*Change the password.*\n$/);
    expect(fs.readdirSync(root.etc('pulumi-swarm'))).toEqual(['backup']);
    expect(root.run('echo another | swarm-backup restic key add').status).toBe(0);
    expect(root.apply(withNew)).toEqual(SILENT_SUCCESS);
  });

  it('names the setting for the host key of an SFTP server', () => {
    root.install('ssh', 'echo "Host key verification failed." >&2; exit 255');
    const { stderr } = root.apply(trySettings(root.settings({ repository: 'sftp:backup@nas.lan:/srv' })));
    expect(stderr).toMatch(/host key of the SFTP server is unknown.*\n {2}fix: set backup.hostKey/);
  });

  it('installs the SSH client for a repository on an SFTP server, and for no other', () => {
    root.install('dpkg-query', "echo 'installed restic, '; echo 'installed curl, '; echo 'installed openssl, '");
    root.install('apt-get', 'exit 0');
    const install = (repository: string): string => root.apply(backupPackages({ repository })).stdout;
    expect(install('sftp:backup@nas.lan:/srv')).toBe('node1: installing openssh-client\n');
    expect(install('/srv/backups')).toBe('');
  });

  it('notes when the next backup is due, for alarms', () => {
    const due = (): string => fs.readFileSync(path.join(root.folder, 'lib/pulumi-swarm/backup/due'), 'utf8');
    const plan = (lines: string): void => {
      root.install('systemd-analyze', `[ "$*" = 'calendar Mon 03:00' ] && echo '${lines}'`);
    };
    plan(
      '    Next elapse: Mon 2026-12-28 03:00:00 IST\n       (in UTC): Sun 2026-12-27 21:30:00 UTC\n       From now: 5 days left',
    );
    root.setUp({ schedule: 'Mon 03:00' });
    expect(due()).toBe(`${Date.UTC(2026, 11, 27, 21, 30) / 1000}\n`);
    plan('    Next elapse: Mon 2026-12-28 03:00:00 UTC');
    root.program('plan');
    expect(due()).toBe(`${Date.UTC(2026, 11, 28, 3) / 1000}\n`);
    plan('    Next elapse: never');
    root.program('plan');
    expect(due).toThrow(/ENOENT/);
  });

  it('keeps passwords where only root can read them', () => {
    root.setUp({ privateKey: 'a key', hostKey: 'ssh-ed25519 AAAA' });
    const folder = root.etc('pulumi-swarm/backup');
    for (const file of ['settings', 'key']) expect(fs.statSync(path.join(folder, file)).mode & 0o077).toBe(0);
    expect(fs.readFileSync(path.join(folder, 'known_hosts'), 'utf8')).toBe('backup ssh-ed25519 AAAA\n');
  });

  it('stays when the backups of the machine’s former name are removed', () => {
    root.setUp({ name: 'renamed' });
    expect(root.apply(noBackup)).toEqual(SILENT_SUCCESS);
    expect(fs.existsSync(root.etc('pulumi-swarm/backup/settings'))).toBe(true);
    expect(root.log('systemctl')).not.toContain('disable --quiet --now swarm-backup.timer');
  });

  it('shows manual changes in a refresh, and its removal leaves only the backups', () => {
    const look = (): string[] =>
      root
        .run(settingsScript('node1', [backupPart(root.settings())]))
        .stdout.trim()
        .split('\t');
    root.setUp();
    const [name, is, wanted] = look();
    expect([name, is]).toEqual(['backup', wanted]);
    fs.appendFileSync(root.etc('systemd/system/swarm-backup.timer'), '# by hand\n');
    expect(look()[1]).not.toBe(wanted);
    expect(root.apply(noBackup)).toEqual(SILENT_SUCCESS);
    expect(fs.existsSync(root.etc('pulumi-swarm/backup'))).toBe(false);
    expect(root.log('systemctl')).toContain('disable --quiet --now swarm-backup.timer');
  });
});
