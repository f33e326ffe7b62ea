/** Backups of a running swarm with local, NFS and bind volumes: what fails, what `status` says, and single restores. */
import { readFileSync } from 'node:fs';
import { ConnectionPool } from '../../../core/ssh/pool';
import { fetchVolume, listSnapshots, liveBackupsOf, placeVolume } from '../../../operations/backup/volume';
import { Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { labKeyFile } from '../../support/lab';

const VOLUMES = ['files_bound', 'files_plain', 'files_shared'];
const APP = 'docker exec $(docker ps -qf name=files_app)';
const BACK_UP = 'systemctl start swarm-backup; cat /var/lib/pulumi-swarm/backup/result';
const { signal } = new AbortController();

describe('backups of a running swarm', () => {
  const machines = LabMachines.withDocker('bvo', '10.173.0');
  const pool = new ConnectionPool();
  let environment: Environment;

  const configuration = (password: string): object =>
    existingEnvironment([machines.node(1, 'manager'), machines.node(2, 'worker')], {
      hosts: {
        nfs: {
          server: 'node1',
          exports: [{ path: '/srv/share', options: ['rw', 'no_subtree_check', 'no_root_squash'] }],
        },
      },
      backup: {
        repository: `sftp:root@${machines.get(1).address}:/srv/backups`,
        password,
        privateKey: readFileSync(labKeyFile, 'utf8'),
        hostKey: machines.get(1).hostKey,
        hookSeconds: 15,
        volumes: {
          files_bound: { pause: false, before: '[ ! -e /tmp/broken ] || sleep 987' },
          files_plain: { before: '[ ! -e /tmp/broken ] || cat /no/dump | cat', after: ': >/tmp/after' },
          files_shared: { pause: false },
        },
      },
      stacks: { files: { compose: 'test/matrix/data/backup-volumes.compose.yaml' } },
    });
  /** Restores volumes on a node. @returns the folders with the replaced files */
  const restore = async (number: number, volumes: readonly string[]): Promise<(string | undefined)[]> => {
    const { name, forward: host, hostKey } = machines.get(number);
    const ssh = await pool.get(name, { host, hostKey, privateKey: readFileSync(labKeyFile, 'utf8') });
    const snapshots = await listSnapshots(ssh, signal);
    const kept = [];
    for (const backup of volumes.flatMap((volume) => liveBackupsOf(snapshots, volume))) {
      await fetchVolume(ssh, 'test', backup, signal);
      kept.push(await placeVolume(ssh, 'test', backup, signal));
    }
    return kept;
  };

  beforeAll(async () => {
    await machines.start();
    await machines.boot(1, 2);
    await machines.run(2, 'mkdir -p /srv/team/bound');
    environment = await Environment.create('e2e-backup-volumes', configuration('of a test'));
    succeed(await environment.up());
    await machines.run(2, `${APP} sh -c 'for name in bound plain shared; do echo $name >/$name/file; done'`);
  });

  afterAll(async () => {
    await pool.close();
    await machines.end();
    environment.forget();
  });

  it('go on with the old password after a wrong one was refused, and are listed', async () => {
    environment.configure(configuration('mistyped'));
    await expect(environment.make('up')).rejects.toThrow(/wrong password[^]*fix: set the password/);
    const text = await environment.make('backup');
    expect(text).toMatch(/: backed up \(.*\)$/m);
    expect(text.match(/done +node2: volume \S+ saved in \d+ s \(\d+B\)$/gm)).toHaveLength(3);
    expect(await environment.make('backup', 'LIST=1')).toMatch(
      /^volume files_shared +node2 .* min ago .* restore uses this$/m,
    );
    await expect(environment.make('status')).rejects.toThrow('the last deployment has left undone');
    environment.configure(configuration('of a test'));
    await environment.make('up');
    expect(await environment.make('status')).toMatch(/^node2 +\d+ min ago +complete$/m);
  });

  it('restore a volume on NFS by one command', async () => {
    await machines.run(1, 'echo damaged >/srv/share/file');
    expect(await environment.make('restore', 'VOLUME=files_shared')).toContain('files_app runs on node2');
    expect(await machines.run(2, `${APP} sh -c ': >/tmp/after; cat /shared/file'`)).toEqual(['shared']);
  });

  it('make the swarm unhealthy when a hook hangs, or fails in a pipe', async () => {
    await machines.run(2, `${APP} sh -c ': >/tmp/broken; busybox rm /tmp/after'; ${BACK_UP}`);
    const status = await environment.make('status').catch(String);
    expect(status).toContain('unhealthy');
    expect(status).toMatch(/volume files_bound: failed: .* its limit is 15 s/);
    expect(status).toMatch(/volume files_plain: failed: .*\/no\/dump.*No such file/);
    expect(await machines.run(2, `pgrep -fx 'sleep 987'; ${APP} ls /tmp/after`)).toEqual(['/tmp/after']);
  });

  it('replace a volume only when its service has stopped', async () => {
    await machines.run(2, `${APP} sh -c 'echo damaged >/plain/file; echo damaged >/shared/file'`);
    await expect(restore(2, ['files_plain'])).rejects.toThrow('it is in use by files_app.1\n');
    await machines.run(1, 'docker service scale --detach files_app=0');
    await machines.run(2, 'while [ -n "$(docker ps -q)" ]; do sleep 1; done');
    const [kept] = await restore(2, ['files_plain']);
    expect(await machines.run(2, `cat /var/lib/docker/volumes/files_plain/_data/file ${String(kept)}/file`)).toEqual([
      'plain',
      'damaged',
    ]);
  });

  it('fail on every node while no node has an NFS volume mounted', async () => {
    const impatient = `echo INVENTORY_SECONDS=0 >>/etc/pulumi-swarm/backup/settings; ${BACK_UP}`;
    const failures = async (number: number): Promise<string[]> =>
      (await machines.run(number, impatient)).filter((line) => line.includes('failed'));
    expect(await failures(2)).toEqual([expect.stringContaining('files_shared: failed: it is not mounted')]);
    expect(await failures(1)).toEqual([expect.stringContaining('files_shared: failed: no node has it')]);
  });

  it('bring the volumes of a lost node to another one, with driver, options and labels', async () => {
    const definitions = `docker volume inspect --format '{{.Driver}} {{.Options}} {{.Labels}}' ${VOLUMES.join(' ')}`;
    const original = await machines.run(2, definitions);
    await machines.off(2);
    await expect(environment.make('status', 'JSON=1')).rejects.toThrow(/"node": "node2",\s+"state": "unknown"/);
    const [, , kept] = await restore(1, VOLUMES);
    expect(await machines.run(1, definitions)).toEqual(original);
    const folders = `{/srv/team/bound,/var/lib/docker/volumes/files_plain/_data,/srv/share,${String(kept)}}`;
    expect(await machines.run(1, `cat ${folders}/file`)).toEqual(['bound', 'plain', 'shared', 'damaged']);
    expect(await machines.run(1, 'ls -A /srv/share; stat -c %a /srv/team')).toEqual(['file', '755']);
  });
});
