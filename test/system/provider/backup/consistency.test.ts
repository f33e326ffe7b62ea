/** A snapshot counts only if nothing was written while real restic read it. matrix/data/backup-under-writes has PostgreSQL. */
import { BackupRoot, VOLUME } from '../../../support/hosts/backup-root';

const DATA = `${VOLUME}/_data`;
/** Changes a file in place, as a database does. */
const COMMIT = `date +%N | dd of=${DATA}/table conv=notrunc status=none`;

let root: BackupRoot;

const savedTable = (): string => root.shell(`swarm-backup restic dump ${root.newest().snapshot} ${DATA}/table`);
const reads = (): number => root.log('pauses').filter((line) => line === 'backup volume').length;

/** Runs a script once, in the first pause, after restic has read the volume and before it ends. */
function inFirstPause(script: string): void {
  const afterRead = `${root.restic} "$@"; status=$?; if mkdir $LOG/once 2>/dev/null; then ${script}; fi; exit $status`;
  root.writeDuringReads(COMMIT, `case "$*" in backup*--exclude-file*) ${afterRead} ;; esac`);
}

beforeEach(() => {
  root = new BackupRoot();
  root.becomeWorker();
  root.setUp();
});
afterEach(() => {
  root.remove();
});

describe('a volume is read again', () => {
  it.each([
    ['a new task writes during the pause', COMMIT],
    ['a write sets its time back', `cp -p ${DATA}/table $LOG/old; ${COMMIT}; touch -r $LOG/old ${DATA}/table`],
    ['a file comes and goes during the pause', `: >${DATA}/journal; rm ${DATA}/journal`],
  ])('if %s, and only the last snapshot counts', (_, script) => {
    inFirstPause(script);
    expect(root.shell('swarm-backup run')).toContain('saved');
    expect(root.pauses()).toEqual(['pause', 'unpause', 'pause', 'unpause']);
    expect(root.snapshots()).toHaveLength(1);
    expect(savedTable()).toBe(root.shell(`cat ${DATA}/table`));
  });

  it('if Docker has ended the pause to stop the task', () => {
    root.install('on-unpause', `! mkdir $LOG/once 2>/dev/null || { rm ${VOLUME}/user; exit 1; }`);
    root.writeDuringReads(`[ -e $LOG/once ] || ${COMMIT}`);
    expect(root.shell('swarm-backup run')).toContain('not in use');
    expect([reads(), root.snapshots().length]).toEqual([4, 1]);
  });

  it('if a task starts while no container was there to be paused', () => {
    root.shell(`mv ${VOLUME}/user $LOG`);
    root.writeDuringReads(`cp $LOG/user ${VOLUME}; ${COMMIT}`);
    root.shell('swarm-backup run');
    expect(root.pauses()).toEqual(['pause', 'unpause']);
    expect(root.snapshots()).toHaveLength(1);
    expect(savedTable()).toBe(root.shell(`cat ${DATA}/table`));
  });

  it('if its share was unmounted between two tasks', () => {
    root.writeDuringReads(`if mkdir $LOG/once 2>/dev/null; then echo next >${VOLUME}/user; fi`);
    root.shell(`echo :/share >${VOLUME}/device; mount --bind ${DATA} ${DATA}; swarm-backup run`);
    expect([reads(), root.snapshots().length]).toEqual([2, 1]);
  });
});

it('a file whose last write has left its ctime as it was is not taken from the earlier snapshot', () => {
  root.writeDuringReads(`if mkdir $LOG/once 2>/dev/null; then ${COMMIT}; stat -c %z ${DATA}/table >$LOG/ctime; fi`);
  root.shell('swarm-backup run');
  expect(root.shell(`stat -c %z ${DATA}/table`)).not.toBe(root.log('ctime')[0]);
});

it('a writer that no pause stops fails the backup, which names the file and keeps the last good snapshot', () => {
  root.shell('swarm-backup run');
  const good = root.snapshots();
  root.writeDuringReads(COMMIT, `case "$*" in backup*--exclude-file*) ${root.restic} "$@"; ${COMMIT}; exit ;; esac`);
  const { status, stdout } = root.program('run');
  expect(status).toBe(1);
  expect(stdout).toContain(`failed: it was disturbed in each of 5 reads: ${DATA}/table was written to; fix: `);
  expect(root.snapshots()).toEqual(good);
  root.setUp({ volumes: { shop_database: { pause: false } } });
  expect(root.shell('swarm-backup run')).toContain('saved');
});

it('no snapshot of a database counts while an ended task runs beside its successor', () => {
  root.setUp({ volumes: { shop_database: { pause: true } } });
  root.shell(`echo shop_database.1.${'s'.repeat(25)} >>${VOLUME}/user`);
  expect(root.program('run').stdout).toContain('two containers of shop_database.1 ran on it');
  expect(root.snapshots()).toEqual([]);
});

it('a snapshot does not count if the backup is killed before it has checked the files', () => {
  root.writeDuringReads('kill -KILL 0');
  root.run('TMPDIR=$LOG setsid bash swarm-backup run');
  expect(root.shell('swarm-backup restic snapshots')).toContain('volume:shop_database');
  expect(root.snapshots()).toEqual([]);
});

describe('a volume with very many files', () => {
  const UPLOAD = `echo new >${DATA}/uploads/$$`;
  const withManyFiles = (pause?: boolean): void => {
    root.setUp({ volumes: { shop_database: { pause } } }, 'MANY_FILES=20');
    root.shell(
      `cd ${DATA}; mkdir -p uploads/album; echo start >app.log; for i in $(seq 20); do echo $i >uploads/album/$i; done`,
    );
  };

  it.each([
    ['files are added', UPLOAD, 1],
    ['files are removed', `rm $(ls -d ${DATA}/uploads/album/* | head -n 1)`, 1],
    ['a log grows', `echo line >>${DATA}/app.log`, 1],
    [
      'an upload is always running',
      `echo more >>$(cat $LOG/upload); ${UPLOAD}; echo ${DATA}/uploads/$$ >$LOG/upload`,
      2,
    ],
  ])('is saved without a pause while %s', (_, script, count) => {
    withManyFiles();
    root.shell(`echo ${DATA}/table >$LOG/upload`);
    root.writeDuringReads(script);
    expect(root.shell('swarm-backup run')).toContain('saved');
    expect([root.pauses(), reads()]).toEqual([[], count]);
  });

  it.each([
    ['a file is changed in place', COMMIT, undefined],
    ['a folder is moved', `mv ${DATA}/uploads/album* ${DATA}/uploads/album$$`, undefined],
    ['files are added with pause: true', UPLOAD, true],
  ])('is paused while %s', (_, script, pause) => {
    withManyFiles(pause);
    root.writeDuringReads(script);
    root.shell('swarm-backup run');
    expect([root.pauses(), root.snapshots().length]).toEqual([['pause', 'unpause'], 1]);
  });

  it('is paused while a known database only adds and removes files', () => {
    withManyFiles();
    root.shell('cd /var/lib/pulumi-swarm; mkdir stack-volumes; echo database shop_database >stack-volumes/shop');
    root.writeDuringReads(UPLOAD);
    root.shell('swarm-backup run');
    expect(root.pauses()).toEqual(['pause', 'unpause']);
  });
});

it.each([
  ['has vanished', 0, 'gone'],
  ['is still there', 1, 'a \\u0026 b'],
])('a file that restic could not open, and that %s, ends the backup with status %d', (_, status, name) => {
  root.shell(`: >'${DATA}/a & b'`);
  const error = `printf '%s\\n' '{"message_type":"error","error":{},"during":"archival","item":"${DATA}/${name}"}' >&2`;
  root.writeDuringReads(`${error}; status=3`);
  expect(root.program('run').status).toBe(status);
  expect(root.snapshots()).toHaveLength(1 - status);
});
