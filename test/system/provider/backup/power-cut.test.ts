/** Restores with real restic onto a real ext4 disk, which loses what the kernel hasn't written to it at each power cut. */
import type { Restoration } from '../../../../operations/backup/snapshots';
import { BackupRoot, VOLUME } from '../../../support/hosts/backup-root';
import { needs } from '../../../support/needs';

needs('loop devices', 'mkfs.ext4');

let root: BackupRoot;

beforeEach(() => {
  root = new BackupRoot();
  root.becomeWorker();
});
afterEach(() => {
  root.remove();
});

/**
 * Returns a script that moves a folder onto a disk, and restores a backup. The power is cut after each new step that moves or
 * flushes files, and after the end; the restore is run again each time. Its records are on another disk, which loses nothing:
 * the worst case, as they may then be ahead of the files.
 */
function withPowerCuts(disk: string, { kind, snapshot, source, name }: Restoration): string {
  for (const command of ['mv', 'sync']) {
    root.install(
      command,
      `/bin/${command} "$@" || exit
      ! mkdir "$LOG/seen-$(echo "$0 $*" | cksum)" 2>/dev/null || kill -KILL 0`,
    );
  }
  return `truncate --size 8M $LOG/disk; mkfs.ext4 -q -d ${disk} $LOG/disk; mount -o loop $LOG/disk ${disk}
    cut_power() {
      # The image lacks what is only in the cache of the file system. Copied again if the kernel has written meanwhile.
      until cp $LOG/disk $LOG/copy && cmp --quiet $LOG/disk $LOG/copy; do :; done
      umount --lazy ${disk}; /bin/mv $LOG/copy $LOG/disk; mount -o loop $LOG/disk ${disk}; echo cut >>$LOG/cuts
    }
    restore() { kept=$(TMPDIR=$LOG setsid bash swarm-backup place_${kind} today ${snapshot} ${source} ${name}); }
    for try in $(seq 30); do restore && break; cut_power; done
    cut_power; restore`;
}

it.each([
  ['a folder', '/var/lib/srv', '/var/lib/srv/shop', ''],
  ["a volume on Docker's disk", '/var/lib/docker', `${VOLUME}/_data`, ''],
  ['a volume bound to another disk', '/var/lib/srv', '/var/lib/srv/shop', 'echo $data >device; echo bind >o'],
])('power cuts during the restore of %s lose neither the restored nor the replaced files', (what, disk, data, bind) => {
  const isFolder = what === 'a folder';
  root.setUp(isFolder ? { volumes: {}, folders: { [data]: {} } } : { volumes: { shop_database: { pause: false } } });
  root.shell(`data=${data}; mkdir -p $data; echo rows >$data/table; cd ${VOLUME}; rm user
    ${bind}
    swarm-backup run; echo damaged >$data/table`);
  const restore = withPowerCuts(disk, root.newest(isFolder ? data : undefined));
  expect(root.shell(`${restore}; cat ${data}/table $kept/table`)).toBe('rows\ndamaged');
  expect(root.log('cuts').length).toBeGreaterThan(4);
});
