/** What a backup says about its data, with real restic. */
import { liveBackupsOf, recreationWarning } from '../../../../operations/backup/live-copies';
import { restoreStep } from '../../../../operations/backup/program';
import { formatTime, type Restoration, writersOf } from '../../../../operations/backup/snapshots';
import { placeVolume } from '../../../../operations/backup/volume';
import { BackupRoot, VOLUME } from '../../../support/hosts/backup-root';

const { signal } = new AbortController();
let root: BackupRoot;

const backUp = (): string => root.shell('swarm-backup run');
const chosen = (before?: Date): string | undefined =>
  liveBackupsOf(root.snapshots(), 'shop_database', before)[0]?.snapshot;

beforeEach(() => {
  root = new BackupRoot();
  root.becomeWorker();
  root.setUp({ volumes: { shop_database: { pause: false } } });
});
afterEach(() => {
  root.remove();
});

it('a volume with only empty folders gets a warning while it is in use', async () => {
  root.shell(`cd ${VOLUME}/_data; rm table; mkdir data`);
  expect(backUp()).toContain('volume shop_database: warning: it is in use, but has no files');
  expect(await restoreStep(root.ssh, 'verify', 'today', root.newest(), signal)).toBe('no files');
  root.shell(`rm ${VOLUME}/user`);
  expect(backUp()).not.toContain('warning');
});

it('a stack’s volume that is listed for its options may be empty, like a new folder of uploads', () => {
  const notes = '/var/lib/pulumi-swarm/stack-volumes';
  root.shell(`rm ${VOLUME}/_data/table; mkdir -p ${notes}; echo 'save shop_database' >${notes}/shop`);
  expect(backUp()).toMatch(/volume shop_database: saved in .*no files/);
  expect(backUp()).not.toContain('warning');
});

it('a backup knows its size and the images that wrote it, also after they have stopped', () => {
  root.setUp({ volumes: { shop_database: { pause: false } }, folders: { '/etc/ssh': {} } });
  root.shell(
    `printf '%s\\n' '1 shop_db=db:1@sha256:a shop_database' '' '2 shop_x=x:1 shop_database2' '3 shop_y=y:1 /etc/ssh/keys' '4 =by-hand /etc/ssh' >/var/lib/docker/mounts`,
  );
  backUp();
  expect(writersOf(root.newest('/etc/ssh'), root.snapshots())).toEqual({ shop_y: 'y:1' });
  root.shell(`rm /var/lib/docker/mounts ${VOLUME}/user`);
  backUp();
  expect(writersOf(root.newest(), root.snapshots())).toEqual({ shop_db: 'db:1@sha256:a' });
  expect(root.snapshots()[0]?.bytes).toBe(5);
});

describe('a volume that was created again', () => {
  let good: Restoration;

  beforeEach(() => {
    root.shell(`touch ${VOLUME}/pulumi-swarm.live`);
    backUp();
    good = root.newest();
    root.shell(`cd ${VOLUME}; rm pulumi-swarm.*; echo new >_data/table`);
  });

  it('is left out by a restore, after which its backups count again', async () => {
    expect(backUp()).toContain(`a restore still takes the backup of ${formatTime(good.time).slice(0, 16)}`);
    expect(backUp()).toContain('a restore still takes');
    expect([chosen(), chosen(new Date())]).toEqual([good.snapshot, root.newest().snapshot]);
    expect(recreationWarning(good, root.snapshots())).toContain('later backups are left out');
    root.shell(`rm ${VOLUME}/user`);
    await placeVolume(root.ssh, 'today', good, signal);
    expect(backUp()).not.toContain('warning');
    expect(chosen()).toBe(root.newest().snapshot);
  });

  it('is also left out on a node to which it has just moved, but not on a node of another replica', () => {
    root.setUp({ name: 'node2' });
    expect(backUp()).toContain('a restore still takes');
    expect(chosen()).toBe(good.snapshot);
    root.setUp({ name: 'node3' });
    root.shell(`echo shop_database.2.${'t'.repeat(25)} >${VOLUME}/user`);
    expect(backUp()).not.toContain('warning');
  });

  it('counts once the user has agreed, and never ages the last earlier backup out', () => {
    root.shell(`touch ${VOLUME}/pulumi-swarm.live`);
    expect(backUp()).toContain('a restore now takes the new data');
    expect(chosen()).toBe(root.newest().snapshot);
    expect(recreationWarning(root.newest(), root.snapshots())).toContain(formatTime(good.time));
    expect(backUp()).not.toContain('warning');
    root.install('docker', 'true');
    root.setUp({ volumes: {} }, 'KEEP=(--keep-last 1)');
    backUp();
    backUp();
    expect(root.snapshots().map(({ bytes }) => bytes)).toEqual([5, 4]);
  });
});

it('a sparse file is restored with its holes where it fits only so, if restic can do that', async () => {
  root.shell(`truncate --size 60M ${VOLUME}/_data/index; rm ${VOLUME}/user`);
  backUp();
  root.install('df', 'echo 50000000');
  const outcome = await placeVolume(root.ssh, 'today', root.newest(), signal).then(
    () => root.shell(`du --block-size=1M ${VOLUME}/_data/index; stat --format=%s ${VOLUME}/_data/index`),
    String,
  );
  expect(outcome).toMatch(
    root.shell('restic restore --help').includes('--sparse') ? /^[01]\s.*\n62914560$/ : /62 MB are needed/,
  );
});
