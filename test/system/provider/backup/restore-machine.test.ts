/** What a machine does in the restore of a whole environment, with real restic. */
import { restoreMachine } from '../../../../provider/resources/backup/restore';
import docker from '../../../support/hosts/backup-docker.sh';
import { BackupRoot, VOLUME } from '../../../support/hosts/backup-root';
import { operation } from '../../../support/provider/operation';

const FOLDER = '/var/lib/photos';
const DECLARED = { volumes: { shop_database: { pause: false } }, folders: { [FOLDER]: {} } };

let root: BackupRoot;

const restore = (id: string): Promise<unknown> =>
  restoreMachine(root.ssh, root.settings(DECLARED), { id }, new Set(['node1']), operation('swarm:index:Backup'));
const write = (text: string): string => root.shell(`echo ${text} | tee ${VOLUME}/_data/table ${FOLDER}/cat`);
const contents = (): string[] => root.shell(`cat ${VOLUME}/_data/table ${FOLDER}/cat`).split('\n');
const joinSwarm = (): void => {
  root.install('docker', `case "$*" in *LocalNodeState*) echo active; exit ;; esac\n${docker}`);
};

beforeEach(() => {
  root = new BackupRoot();
  root.becomeWorker();
  root.setUp(DECLARED);
  root.shell(`mkdir ${FOLDER}`);
  write('saved');
  // Without a container on the volume, only the swarm stands in the way of a restore.
  root.shell(`swarm-backup run; rm ${VOLUME}/user`);
  write('newer');
});
afterEach(() => {
  root.remove();
});

it('a machine that is in a swarm refuses a full restore, and keeps its files', async () => {
  joinSwarm();
  await expect(restore('today')).rejects.toThrow(/this machine is in a swarm.*\n {2}fix: take it out first/);
  expect(contents()).toEqual(['newer', 'newer']);
});

it('a restore that is continued after its machine has joined keeps what was written since', async () => {
  await restore('today');
  expect(contents()).toEqual(['saved', 'saved']);
  joinSwarm();
  write('newest');
  await restore('today');
  expect(contents()).toEqual(['newest', 'newest']);
});
