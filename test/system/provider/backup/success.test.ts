/** When `onSuccess` is called in a swarm of a manager and a worker, with real restic. One root plays both in turn. */
import docker from '../../../support/hosts/backup-docker.sh';
import { BackupRoot, VOLUME } from '../../../support/hosts/backup-root';

let root: BackupRoot;

/**
 * Runs the backup of a node. The worker has the volume, which the manager knows to exist.
 * @returns the reports that the node has sent
 */
function backUp(node: 'manager' | 'worker'): string[] {
  root.install(
    'docker',
    `case "$*" in
      *ControlAvailable*) echo ${node === 'manager'} ${node}-id; exit ;;
      *Swarm.Nodes*) echo ${node}-id:2; exit ;;
      *Swarm.NodeID*) echo ${node}-id; exit ;;
      'node ls --filter'*) echo Ready manager-id Leader; exit ;;
      'node ls --format'*) cat $LOG/down 2>/dev/null; exit ;;
      'volume ls'*) [ ${node} = worker ] || exit 0 ;;
    esac
    ${docker}`,
  );
  root.setUp({ name: node, volumes: {} }, 'INVENTORY_SECONDS=0');
  // There is no engine whose state could be saved.
  root.shell(`sed -i 's/^save_swarm() {$/& return/' /usr/local/sbin/swarm-backup; rm -f $LOG/reports`);
  // Like the command `backup`, which leaves out the slow deletion of old backups.
  root.run(': >/var/lib/pulumi-swarm/backup/requested; swarm-backup run; sleep 1');
  return root.log('reports').filter((line) => line.startsWith('home, '));
}

beforeEach(() => {
  root = new BackupRoot();
  // The nodes share their repository by NFS.
  const findmnt = root.shell('command -v findmnt');
  root.install('findmnt', `case "$*" in *FSTYPE*/repository) echo nfs4 ;; *) exec ${findmnt} "$@" ;; esac`);
  root.shell(`cd /var/lib; mkdir -p pulumi-swarm/{backup,stack-volumes}
    printf '%s\\n' 'save shop_database' 'require shop_database' >pulumi-swarm/stack-volumes/shop
    echo shop_database >docker/service-volumes
    printf '%s\\n' manager-id worker-id >docker/nodes`);
});
afterEach(() => {
  root.remove();
});

it('the node that finishes last reports success, once for each round of backups', () => {
  expect([backUp('worker'), backUp('manager')]).toEqual([[], ['home, manager: backup complete on all nodes']]);
  expect([backUp('manager'), backUp('worker')]).toEqual([[], ['home, worker: backup complete on all nodes']]);
});

it('no node reports success while the node with the data is down, although its last backup is recent, and the manager fails', () => {
  backUp('worker');
  backUp('manager');
  expect(backUp('manager')).toEqual([]);
  root.shell('echo worker-id Down >$LOG/down');
  expect(backUp('manager')).toEqual(['home, manager: backup failed']);
});

it('no node reports success if the node with the data has failed', () => {
  root.install('restic', `case "$*" in backup*volume:*) exit 1 ;; esac; exec ${root.restic} "$@"`);
  expect([backUp('worker'), backUp('manager')]).toEqual([['home, worker: backup failed'], []]);
});

it('a node without data, or one that has left the swarm, holds no success back', () => {
  root.shell(`echo idle-id >>/var/lib/docker/nodes`);
  root.setUp();
  root.shell(`swarm-backup restic backup ${VOLUME}/user --host idle --tag inventory:home,node:idle-id,started:1
    swarm-backup restic backup ${VOLUME}/user --host gone --tag inventory:home,node:gone-id,started:1,has:old`);
  expect([backUp('worker'), backUp('manager')]).toEqual([[], ['home, manager: backup complete on all nodes']]);
});

it('a node with only a folder is waited for too', () => {
  root.shell(`echo photos-id >>/var/lib/docker/nodes`);
  root.setUp();
  root.shell(
    `swarm-backup restic backup ${VOLUME}/user --host photos --tag inventory:home,node:photos-id,started:1,has:/srv`,
  );
  expect([backUp('worker'), backUp('manager')]).toEqual([[], []]);
});
