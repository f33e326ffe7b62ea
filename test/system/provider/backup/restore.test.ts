/** Restores of volumes and folders, with real restic. */
import { restoreStep } from '../../../../operations/backup/program';
import type { Restoration } from '../../../../operations/backup/snapshots';
import { fetchVolume, placeVolume } from '../../../../operations/backup/volume';
import { BackupRoot, VOLUME } from '../../../support/hosts/backup-root';

const { signal } = new AbortController();
let root: BackupRoot;

beforeEach(() => {
  root = new BackupRoot();
  root.becomeWorker();
});
afterEach(() => {
  root.remove();
});

/** Returns a script that restores a backup, is killed after each new step that changes files, and is run again. */
function interrupted({ kind, snapshot, source, name }: Restoration): string {
  for (const command of ['mv', 'cp', 'rm', 'sync']) {
    root.install(
      command,
      `/bin/${command} "$@" || exit
      case "$*" in */tmp.*) exit ;; esac
      ! mkdir "$LOG/seen-$(echo "$0 $*" | cksum)" 2>/dev/null || { echo ${command} >>$LOG/kills; kill -KILL 0; }`,
    );
  }
  return `for try in $(seq 30); do
    kept=$(TMPDIR=$LOG setsid bash swarm-backup place_${kind} today ${snapshot} ${source} ${name}) && break
  done`;
}

describe('the restore of a volume', () => {
  const backUp = (): Restoration => {
    root.setUp({ volumes: { shop_database: { pause: false } } });
    root.shell('swarm-backup run');
    return root.newest();
  };

  it('says that the room is unknown if df fails, not that the disk is full', async () => {
    const backup = backUp();
    root.install('df', 'exit 1');
    await expect(fetchVolume(root.ssh, 'today', backup, signal)).rejects.toThrow(
      /it is unknown whether \S+ has enough room/,
    );
  });

  it('starts restic twice, and counts the files only if the room is scarce', async () => {
    const backup = backUp();
    root.install('restic', `echo $1 >>$LOG/starts; exec ${root.shell('command -v restic')} "$@"`);
    await fetchVolume(root.ssh, 'today', backup, signal);
    expect(root.log('starts')).toEqual(['snapshots', 'restore']);
    root.install('df', 'echo 9');
    await expect(fetchVolume(root.ssh, 'tomorrow', backup, signal)).rejects.toThrow('make room there');
    expect(root.log('starts').slice(2)).toEqual(['snapshots', 'stats']);
  });

  it('downloads while a container runs, replaces the files only without one, and only once', async () => {
    const backup = backUp();
    root.shell(`echo damaged >${VOLUME}/_data/table`);
    await fetchVolume(root.ssh, 'today', backup, signal);
    await expect(placeVolume(root.ssh, 'today', backup, signal)).rejects.toThrow(
      /in use by (shop_database\.1\.t+)\n {2}fix: run on node1: docker stop \1$/,
    );
    root.shell(`rm -r ${VOLUME}/user /var/lib/repository`);
    const kept = await placeVolume(root.ssh, 'today', backup, signal);
    expect(root.shell(`cat ${VOLUME}/_data/table ${String(kept)}/table; ls /var/lib/docker/restore`)).toBe(
      'rows\ndamaged',
    );
    root.shell(`echo newer >${VOLUME}/_data/table`);
    expect(await placeVolume(root.ssh, 'today', backup, signal)).toBe(kept);
    expect(root.shell(`cat ${VOLUME}/_data/table`)).toBe('newer');
  });

  it('creates a missing volume from its definition, and from a backup of an earlier release without one', async () => {
    const backup = backUp();
    root.shell(`swarm-backup restic backup --host node1 --tag home,volume:shop_database ${VOLUME}/_data`);
    for (const one of [backup, root.newest()]) {
      root.shell(`rm -r ${VOLUME}`);
      expect(await placeVolume(root.ssh, 'today', one, signal)).toBeUndefined();
      expect(root.shell(`cat ${VOLUME}/_data/table`)).toBe('rows');
    }
    expect(root.log('created')).toEqual(['{"Name":"shop_database"}']);
  });

  it.each([
    ["on Docker's disk", `cd ${VOLUME}; data=$PWD/_data`],
    ['bound to another disk', `cd ${VOLUME}; data=/etc/ssh; echo $data >device; echo bind >o`],
  ])('loses nothing when it is killed at every step, %s', (_, locate) => {
    root.shell(`${locate}; rm user; echo rows >$data/table; chown 7:8 $data; chmod 750 $data`);
    const backup = backUp();
    const output = root.shell(`${locate}; echo damaged >$data/table; echo other >$data/.new; chown 0:0 $data
      ${interrupted(backup)}
      stat -c '%u:%g %a' $data; ls -A $data; cat $data/table $kept/{table,.new}`);
    expect(output.split('\n')).toEqual(['7:8 750', 'table', 'rows', 'damaged', 'other']);
    expect(root.log('kills').length).toBeGreaterThan(7);
  });
});

describe('the restore of a folder', () => {
  const LINK = '/var/lib/links/photos';
  const REAL = '/var/lib/team/anna/photos';

  beforeEach(() => {
    root.setUp({ volumes: {}, folders: { [LINK]: {} } });
    root.shell(`mkdir -p ${REAL} /var/lib/links; ln -s ${REAL} ${LINK}; echo picture >${REAL}/cat
      chown 7:8 ${REAL}/..; chmod 2750 ${REAL}/..; chmod 755 /var/lib/team; swarm-backup run`);
  });

  it('brings back a link with the files behind it, and parents with their owners and modes', () => {
    const backup = root.newest(LINK);
    root.shell('rm -r /var/lib/{team,links}');
    const output = root.shell(`${interrupted(backup)}
      cat ${LINK}/cat; readlink ${LINK}; stat -c '%u:%g %a' /var/lib/{links,team,team/anna}`);
    expect(output.split('\n')).toEqual(['picture', REAL, '0:0 755', '0:0 755', '7:8 2750']);
  });

  it('keeps the files that it replaces', async () => {
    root.shell(`echo changed >${LINK}/cat`);
    const kept = await restoreStep(root.ssh, 'place_folder', 'today', root.newest(LINK), signal);
    expect(root.shell(`cat ${LINK}/cat ${kept}/cat`)).toBe('picture\nchanged');
  });

  it('fills a mounted disk although it is killed at every step', () => {
    const script = `mount -t tmpfs none ${REAL}; mkdir ${REAL}/lost+found; ${interrupted(root.newest(LINK))}; ls -A ${REAL}`;
    expect(root.shell(script)).toBe('cat\nlost+found');
  });

  it('neither verifies nor restores a backup of an earlier release that has only the link', async () => {
    expect(await restoreStep(root.ssh, 'verify', 'today', root.newest(LINK), signal)).toMatch(/^\d/);
    root.shell(`swarm-backup restic backup --host node1 --tag home,folder:${LINK} ${LINK}`);
    for (const command of ['verify', 'place_folder'] as const) {
      await expect(restoreStep(root.ssh, command, 'today', root.newest(LINK), signal)).rejects.toThrow(
        'at most a link',
      );
    }
  });
});
