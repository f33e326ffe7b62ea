/** Which volumes a machine saves and restores, with real restic. */
import { backupList } from '../../../../operations/backup/list';
import { currentVolumes } from '../../../../operations/backup/snapshots';
import { runOnFiles } from '../../../../operations/data/files';
import { restoreMachine } from '../../../../provider/resources/backup/restore';
import docker from '../../../support/hosts/backup-docker.sh';
import { BackupRoot } from '../../../support/hosts/backup-root';
import { operation } from '../../../support/provider/operation';

const VOLUMES = '/var/lib/docker/volumes';
const NOTES = '/var/lib/pulumi-swarm/stack-volumes';
const { signal } = new AbortController();

let root: BackupRoot;

/** Creates volumes of a stack, each with a file. */
const create = (stack: string, ...names: string[]): void => {
  for (const name of names)
    root.shell(`cd ${VOLUMES}; mkdir -p ${name}/_data; echo ${stack} | tee ${name}/stack ${name}/_data/file`);
};
const onNotes = (action: 'write_notes' | 'replace_notes', ...pairs: string[]): Promise<string> =>
  runOnFiles({ ...root.ssh, converse: jest.fn() }, action, [NOTES, ...pairs], signal);
const note = (...lines: string[]): Promise<string> => onNotes('write_notes', 'shop', lines.join('\n'));
/** Makes a backup that must succeed. @returns the names of the saved volumes */
const saved = (): string[] => root.shell('swarm-backup run').match(/(?<=^volume )\S+(?=: saved)/gm) ?? [];

beforeEach(() => {
  root = new BackupRoot();
  root.becomeWorker();
  root.setUp({ volumes: {} }, 'INVENTORY_SECONDS=0');
});
afterEach(() => {
  root.remove();
});

it('a machine saves the noted volumes, with or without a container, except for those that are left out', async () => {
  root.setUp({ volumes: {}, excludedVolumes: ['shop_big'] });
  create('shop', 'shop_big', 'shop_cache', 'shop_stopped', 'slot-1');
  create('other', 'slot-machine', 'by_hand');
  root.shell('echo shop_cache >/var/lib/docker/task-volumes');
  await note('save shop_big', 'skip shop_cache', 'save shop_database', 'save shop_stopped', 'save slot-*');
  expect(saved()).toEqual(['shop_database', 'shop_stopped', 'slot-1']);
});

it('a machine that has missed a deployment saves the named volumes that tasks write to', () => {
  const unnamed = 'a'.repeat(64);
  create('shop', unnamed, 'shop_unused');
  root.shell(`printf '%s\\n' shop_database '' ${unnamed} >/var/lib/docker/task-volumes`);
  expect(saved()).toEqual(['shop_database']);
});

it('an empty volume that nobody has listed gets no warning and no pause', async () => {
  root.shell(`rm ${VOLUMES}/shop_database/_data/table`);
  await note('save shop_database');
  expect(root.shell('swarm-backup run')).toMatch(/^volume shop_database: saved in \d+ s \(no files\)$/);
  expect(root.log('pauses')).toEqual([]);
});

it('an old copy is saved a last time, also if it is listed, and again once a container uses it', async () => {
  root.setUp({ volumes: { shop_database: { pause: false } } });
  root.shell(`mv ${VOLUMES}/shop_database/user $LOG
    swarm-backup restic backup /etc/hosts --tag inventory:home,has:shop_database --host node2`);
  await note('old shop_database');
  expect([saved(), saved()]).toEqual([['shop_database'], []]);
  root.shell(`mv $LOG/user ${VOLUMES}/shop_database`);
  expect(saved()).toEqual(['shop_database']);
});

it('a share that no container has mounted is saved, unless another node saves it', async () => {
  root.shell(`cd ${VOLUMES}/shop_database; rm user; echo nfs >type; echo :/share >device`);
  // Its mount ends with the call of the program.
  const mount = root.shell('command -v mount');
  root.install('mount', `${mount} --bind /etc/ssh "$4"`);
  await note('save shop_database');
  expect(saved()).toEqual(['shop_database']);
  expect(root.newest()).toMatchObject({ usage: 'not in use', source: '/run/swarm-backup-shares/shop_database' });
  root.shell('swarm-backup restic backup /etc/hosts --tag inventory:home,has:shop_database --host node2');
  expect(saved()).toEqual([]);
});

it("a manager's backup fails if no node saves a volume that a service has", async () => {
  root.install('docker', docker);
  root.setUp({ volumes: {}, excludedVolumes: ['shop_big'] }, 'INVENTORY_SECONDS=0');
  const names = ['shop_big', 'shop_elsewhere', 'shop_lost'];
  root.shell(`printf '%s\\n' ${names.join(' ')} >/var/lib/docker/service-volumes
    swarm-backup restic backup /etc/hosts --tag inventory:home,has:shop_elsewhere --host node2`);
  await note(...[...names, 'shop_removed'].flatMap((name) => [`save ${name}`, `require ${name}`]));
  expect(root.program('run')).toMatchObject({
    status: 1,
    stdout: 'volume shop_lost: failed: no node has saved it; fix: start its node, or restore the volume\n',
  });
});

it('a full restore brings back what was saved, but not what is left out or what stacks have given up', async () => {
  create('shop', 'shop_big', 'shop_cache', 'shop_vanished');
  create('blog', 'blog_data');
  root.shell(`rm ${VOLUMES}/shop_database/user`);
  await note('save shop_big', 'save shop_cache', 'save shop_database', 'save shop_vanished');
  await onNotes('write_notes', 'blog', 'save blog_data');
  expect(saved()).toHaveLength(5);
  const earlier = root.snapshots();
  root.shell(`rm -r ${VOLUMES}/shop_vanished`);
  await onNotes(
    'replace_notes',
    '2020-01-01T00:00:00.123456789Z',
    'shop',
    'save shop_big\nskip shop_cache\nsave shop_database\nsave shop_vanished',
  );
  expect(saved()).toEqual(['shop_big', 'shop_database']);
  root.shell(`rm -r ${VOLUMES}/*`);
  const settings = root.settings({ volumes: {}, excludedVolumes: ['shop_big'] });
  const context = operation('swarm:index:Backup');
  const { unlisted } = await restoreMachine(root.ssh, settings, { id: 'today' }, new Set(['node1']), context);
  expect(root.shell(`ls ${VOLUMES}`).split('\n')).toEqual(['shop_database', 'shop_vanished']);
  expect(unlisted).toEqual(['blog_data', 'shop_big', 'shop_cache']);
  expect(currentVolumes(earlier)).toContain('blog_data');
  expect(backupList(root.snapshots(), [], new Date())).not.toMatch(/^home/m);
});

it("an application's options are used as they were written, unless the owner has options for the volume", async () => {
  const encoded = (command: string): string => Buffer.from(command).toString('base64');
  const before = `echo 'a  "b" $HOME *' >>$LOG/pauses\necho second >>$LOG/pauses`;
  await note(
    `after shop_database ${encoded('echo after >>$LOG/pauses')}`,
    `before shop_database ${encoded(before)}`,
    'save shop_database',
    'unpaused shop_database',
  );
  expect(root.shell(`stat --format=%a ${NOTES}/shop`)).toBe('600');
  root.writeDuringReads();
  saved();
  expect(root.pauses()).toEqual(['a  "b" $HOME *', 'second', 'after']);
  root.shell('rm $LOG/pauses');
  root.setUp({ volumes: { shop_database: {} } });
  saved();
  expect(root.pauses()).toEqual(['pause', 'unpause']);
});

it("a new swarm that doesn't know a guest yet doesn't retire the guest's volumes", async () => {
  await note('save shop_database');
  saved();
  await onNotes('replace_notes', new Date(Date.now() + 1000).toISOString(), 'blog', 'skip blog_cache');
  expect(saved()).toEqual(['shop_database']);
  expect(currentVolumes(root.snapshots())).toEqual(['shop_database']);
});
