/** Folders that pin a service, storage that survives its machines, and the saved project, with real restic. */
import { encodeFolder } from '../../../../core/swarm/data/backup-notes';
import { restoreResult } from '../../../../operations/backup/list';
import { liveBackupsOf } from '../../../../operations/backup/live-copies';
import { fetchVolume, placeVolume } from '../../../../operations/backup/volume';
import { restoreMachine } from '../../../../provider/resources/backup/restore';
import type { MachineSettings } from '../../../../provider/resources/backup/settings';
import { BackupRoot, VOLUME } from '../../../support/hosts/backup-root';
import { operation } from '../../../support/provider/operation';

const { signal } = new AbortController();
let root: BackupRoot;

const restoreAll = (settings: Partial<MachineSettings> = {}, id = 'today') =>
  restoreMachine(
    root.ssh,
    root.settings({ volumes: {}, ...settings }),
    { id },
    new Set(['node1']),
    operation('Backup'),
  );

/** Creates a folder with a file, in which the container `writer` of shop_web works. */
function pin(folder: string): void {
  root.shell(`mkdir -p '${folder}' /var/lib/pulumi-swarm/stack-volumes; echo letter >'${folder}/first'
    echo 'save ${encodeFolder(folder)}' >/var/lib/pulumi-swarm/stack-volumes/shop
    echo 'writer shop_web=web:1 ${folder}' >/var/lib/docker/mounts`);
}

beforeEach(() => {
  root = new BackupRoot();
  root.becomeWorker();
  root.setUp({ volumes: {} });
});
afterEach(() => {
  root.remove();
});

describe('a folder that pins a service', () => {
  it.each(['/var/lib/letters', '/var/lib/Briefe & Grüße, 100%'])(
    'is saved in a pause, and a full restore brings it back: %s',
    async (folder) => {
      pin(folder);
      root.writeDuringReads(`echo more >>'${folder}/first'`);
      expect(root.shell('swarm-backup run')).toContain(`folder ${folder}: saved`);
      expect(root.pauses()).toEqual(['pause', 'unpause']);
      root.shell(`rm -r '${folder}' /var/lib/docker/mounts`);
      const { backups } = await restoreAll();
      expect(backups).toMatchObject([{ kind: 'folder', name: folder, writers: { shop_web: 'web:1' } }]);
      expect(root.shell(`cat '${folder}/first'`)).toBe('letter\nmore\nmore');
    },
  );

  it('is replaced by its backup once its containers have stopped, and the replaced files are kept', async () => {
    pin('/var/lib/letters');
    root.shell('swarm-backup run; echo damaged >/var/lib/letters/first');
    const [backup = root.newest()] = liveBackupsOf(root.snapshots(), '/var/lib/letters');
    await fetchVolume(root.ssh, 'today', backup, signal);
    await expect(placeVolume(root.ssh, 'today', backup, signal)).rejects.toThrow('in use by writer');
    root.shell('rm /var/lib/docker/mounts');
    const kept = await placeVolume(root.ssh, 'today', backup, signal);
    expect(root.shell(`cat /var/lib/letters/first ${String(kept)}/first`)).toBe('letter\ndamaged');
  });

  it('is saved and restored once if backup.folders lists it too, between the commands there', async () => {
    const folders = { '/var/lib/letters': { before: 'echo dump >/var/lib/letters/dump' } };
    pin('/var/lib/letters');
    root.setUp({ volumes: {}, folders });
    expect(root.shell('swarm-backup run')).toMatch(/^folder \/var\/lib\/letters: saved[^\n]*$/);
    root.shell('rm -r /var/lib/letters /var/lib/docker/mounts');
    expect((await restoreAll({ folders })).backups).toHaveLength(1);
    expect(root.shell('ls /var/lib/letters')).toBe('dump\nfirst');
  });

  it('is left out with false', () => {
    pin('/var/lib/old letters');
    root.setUp({ volumes: {}, excludedVolumes: ['/var/lib/old letters'] });
    expect(root.shell('swarm-backup run')).toBe('');
  });

  it('is saved without the repository that is inside it', () => {
    pin('/var/lib/disk');
    root.shell('mv /var/lib/repository /var/lib/disk/backups');
    root.setUp({ volumes: {}, repository: '/var/lib/disk/backups' });
    expect(root.shell('swarm-backup run')).toMatch(/saved in \d+ s \(7B\)/);
  });
});

describe('a full restore of a volume on NFS', () => {
  const SHARE = '/var/lib/share';

  beforeEach(() => {
    root.shell(
      `cd ${VOLUME}; rm user; echo nfs >type; echo :/share >device; mkdir ${SHARE}; echo saved >${SHARE}/file`,
    );
    const [mount, findmnt] = root.shell('command -v mount findmnt').split('\n');
    root.install('mount', `${mount} --bind ${SHARE} "$4"`);
    root.install('findmnt', `case "$*" in *FSTYPE*/run/swarm-backup*) echo nfs4 ;; *) exec ${findmnt} "$@" ;; esac`);
    root.setUp();
    root.shell('swarm-backup run');
  });

  it('leaves a share alone that has survived with newer files, and says how to get the backup', async () => {
    root.shell(`echo newer >${SHARE}/file`);
    const restored = await restoreAll();
    expect(root.shell(`cd ${SHARE}; grep --recursive '' .`)).toBe('./file:newer');
    expect(restoreResult('home', [restored], [], [], new Date())).toEqual([
      expect.stringMatching(/^volume shop_database keeps its files.* restore home --volume shop_database$/),
    ]);
  });

  it('fills a new share that has only empty folders, and knows its own files when it is repeated', async () => {
    root.shell(`rm ${SHARE}/file; mkdir ${SHARE}/empty`);
    for (const attempt of [await restoreAll(), await restoreAll()]) expect(attempt.backups).toHaveLength(1);
    expect(root.shell(`cat ${SHARE}/file`)).toBe('saved');
  });
});

describe('the project that `up` has sent', () => {
  const send = (text: string): string =>
    `echo ${text} | gzip | swarm-backup receive_project
    until [ ! -e /var/lib/pulumi-swarm/backup/project.tar.new ]; do sleep 0.1; done
    flock /var/lib/pulumi-swarm/backup/project.tar.lock true`;
  const latest = (): string =>
    root.shell('swarm-backup restic dump --tag home,project latest /var/lib/pulumi-swarm/backup/project.tar | zcat');

  it('is stored at once', () => {
    root.shell(`${send('first')}; ${send('second')}`);
    expect(latest()).toBe('second');
  });

  it('is stored by the next backup if the storage was away', () => {
    root.shell(`${send('first')}; mv /var/lib/repository $LOG; ${send('second')}; mv $LOG/repository /var/lib`);
    expect(latest()).toBe('first');
    expect(root.shell('swarm-backup run')).toMatch(/^project: saved/);
    expect([latest(), root.shell('swarm-backup run')]).toEqual(['second', '']);
  });
});
