/**
 * Default backups of a service on the worker that writes to a folder of its node, and to a share of the manager.
 * @steps
 */
import { readFileSync } from 'node:fs';
import { Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { labKeyFile } from '../../support/lab';
import { lasting, missing } from '../../support/reliability';

const LETTERS = '/srv/letters';
const APP = 'docker exec $(docker ps -qf name=post_app)';
const BACK_UP = 'systemctl start swarm-backup; cat /var/lib/pulumi-swarm/backup/result';
const LIMIT_SECONDS = 1800;

/** Takes the requests to `onSuccess`, and notes the first line of each. */
const RECEIVER = `cat >/root/receiver.pl <<'PERL'
use IO::Socket::INET;
$server = IO::Socket::INET->new(LocalPort => 8099, Listen => 5, Reuse => 1);
while ($client = $server->accept) {
  while (<$client>) { last if /: backup / }
  open REPORTS, '>>/root/reports'; print REPORTS; close REPORTS;
  print $client "HTTP/1.0 200 OK\\r\\nContent-Length: 0\\r\\n\\r\\n"; 1 while <$client>;
}
PERL
: >/root/reports; systemd-run --quiet perl /root/receiver.pl`;

describe('backups of a folder and a share', () => {
  const machines = LabMachines.withDocker('bfolders', '10.127.0', '22', 1024);
  let environment: Environment;

  const backUp = (number: number): Promise<string> => machines.shell.run(machines.get(number), BACK_UP, LIMIT_SECONDS);
  const reports = (): Promise<string[]> => machines.run(1, 'cat /root/reports; : >/root/reports');

  beforeAll(async () => {
    await machines.start();
    await machines.boot(1, 2);
    const { address, hostKey } = machines.get(1);
    await Promise.all([machines.run(1, RECEIVER), machines.run(2, `mkdir ${LETTERS}`)]);
    const options = ['rw', 'no_subtree_check', 'no_root_squash'];
    environment = await Environment.create(
      'e2e-backup-folders',
      existingEnvironment([machines.node(1, 'manager'), machines.node(2, 'worker')], {
        hosts: { nfs: { server: 'node1', exports: [{ path: '/srv/share', options }] } },
        backup: {
          repository: `sftp:root@${address}:/srv/backups`,
          password: 'of a test',
          privateKey: readFileSync(labKeyFile, 'utf8'),
          hostKey,
          onSuccess: `http://${address}:8099/`,
        },
        stacks: { post: { compose: 'test/matrix/data/backup-folders.compose.yaml' } },
      }),
    );
    await environment.command('up');
    await machines.run(2, `${APP} sh -c 'echo saved >/letters/first; echo saved >/shared/file'`);
  });

  afterAll(async () => {
    await machines.end();
    environment.forget();
  });

  it('have the project since the first `up`', async () => {
    const list = async (): Promise<string[]> =>
      missing(
        ['project'],
        await machines.run(1, 'swarm-backup restic snapshots --no-lock | grep -ow project | head -n 1'),
      );
    expect(await lasting(list)).toEqual([]);
  });

  it('save both, and report one success', async () => {
    const [, ofWorker] = await Promise.all([backUp(1), backUp(2)]);
    expect(ofWorker).toMatch(/^volume post_shared: saved[^]*^folder \/srv\/letters: saved/m);
    expect(await reports()).toEqual([expect.stringContaining('backup complete on all nodes')]);
    expect(await environment.command('status')).not.toContain('without a backup');
  });

  it('restore the folder by one command', async () => {
    await machines.run(2, `echo damaged >${LETTERS}/first`);
    await environment.command('restore', '--volume', LETTERS);
    expect(await machines.run(2, `${APP} cat /letters/first; cat ${LETTERS}.before-*/first`)).toEqual([
      'saved',
      'damaged',
    ]);
  });

  it('restore the folder after it was deleted', async () => {
    await machines.run(2, `rm -r ${LETTERS}`);
    await expect(environment.command('status')).rejects.toThrow(`--volume ${LETTERS} --node node2`);
    await environment.command('restore', '--volume', LETTERS, '--node', 'node2');
    expect(await machines.run(2, `${APP} cat /letters/first`)).toEqual(['saved']);
  });

  it('bring the folder back in a full restore, which leaves the surviving share alone', async () => {
    await machines.run(1, 'echo newer >/srv/share/file; docker swarm leave --force');
    await machines.run(
      2,
      `docker swarm leave --force; rm -r ${LETTERS}*; docker ps -aq | xargs -r docker rm -f; docker volume prune -af`,
    );
    expect(await environment.command('restore')).toMatch(/volume post_shared keeps its files/);
    expect(await machines.run(2, `${APP} cat /letters/first /shared/file`)).toEqual(['saved', 'newer']);
  });

  it('report no success while the node with the data is down', async () => {
    await environment.command('backup');
    expect(await reports()).toHaveLength(1);
    await machines.off(2);
    const state = (): Promise<string[]> => machines.run(1, "docker node inspect --format '{{.Status.State}}' node2");
    expect(await lasting(async () => missing(['down'], await state()))).toEqual([]);
    expect(await backUp(1)).toContain(`folder ${LETTERS}: failed: no node has saved it`);
    expect(await reports()).toEqual([]);
  });

  it('restore the folder of the lost node on another one, where its service then stays', async () => {
    await environment.command('restore', '--volume', LETTERS, '--node', 'node1');
    expect(await machines.run(1, `${APP} cat /letters/first`)).toEqual(['saved']);
    await machines.boot(2);
    succeed(await environment.up({ refresh: true }));
    expect(await machines.run(1, `${APP} cat /letters/first`)).toEqual(['saved']);
  });

  it('save 300,000 uploads without a pause, while files come and go', async () => {
    // The machine's own file system has too few inodes.
    const fill = `set -e; apt-get install --yes --quiet --no-install-recommends e2fsprogs
        modprobe loop; truncate --size 512M /srv/many.img; mkfs.ext4 -q -N 330000 /srv/many.img
        mkdir ${LETTERS}/uploads; mount -o loop /srv/many.img ${LETTERS}/uploads; cd ${LETTERS}/uploads
        for folder in $(seq 300); do mkdir $folder; (cd $folder; touch $(seq 1000)); done
        echo 'while sleep 1; do date >$((RANDOM % 300 + 1))/new$SECONDS; rm -f 1/$((++count)); done' >/root/upload
        systemd-run --quiet --same-dir bash /root/upload`;
    await machines.shell.run(machines.get(1), fill, LIMIT_SECONDS);
    const result = await backUp(1);
    process.stderr.write(result);
    expect(result).toMatch(/^folder \/srv\/letters: saved/m);
    expect(await machines.run(1, `ls ${LETTERS}/uploads/1/1 2>&1; true`)).toEqual([expect.stringContaining('No such')]);
    expect(await machines.run(1, 'docker events --since 1h --until $(date +%s) --filter event=pause')).toEqual([]);
  });
});
