/** Backups of a running swarm with local, NFS and bind volumes: what fails, what `status` says, and single restores. */
import { readFileSync } from 'node:fs';
import { ConnectionPool } from '../../../core/ssh/pool';
import { type SshConnection } from '../../../core/ssh/session';
import { currentVolumes } from '../../../operations/backup/snapshots';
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

  const configuration = (password: string, stacks: object = {}): object =>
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
          more_big: false,
        },
      },
      volumes: { default: 'pinned', more_cache: 'disposable' },
      stacks: { files: { compose: 'test/matrix/data/backup-volumes.compose.yaml' }, ...stacks },
    });
  const logIn = (number: number): Promise<SshConnection> => {
    const { name, forward: host, hostKey } = machines.get(number);
    return pool.get(name, { host, hostKey, privateKey: readFileSync(labKeyFile, 'utf8') });
  };
  /** Makes a backup as the timers do. @returns its lines about the stack `more`, and those of warnings and failures */
  const nightly = async (): Promise<string[]> => {
    const results = await Promise.all([1, 2].map((number) => machines.run(number, BACK_UP)));
    return results
      .flatMap((lines, index) => lines.map((line) => `node${index + 1}: ${line}`))
      .filter((line) => /volume more_|warning|failed/.test(line))
      .map((line) => line.replace(/ in \d+ s/, ''));
  };
  /** Restores volumes on a node. @returns the folders with the replaced files */
  const restore = async (number: number, volumes: readonly string[]): Promise<(string | undefined)[]> => {
    const ssh = await logIn(number);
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
    await expect(environment.command('up')).rejects.toThrow(/wrong password[^]*fix: set the password/);
    const text = await environment.command('backup');
    expect(text).toMatch(/: backed up \(.*\)$/m);
    expect(text.match(/done +node2: volume \S+ saved in \d+ s \(\d+B\)$/gm)).toHaveLength(3);
    expect(await environment.command('backup', '--list')).toMatch(
      /^volume files_shared +node2 .* min ago .* restore uses this$/m,
    );
    await expect(environment.command('status')).rejects.toThrow('the last deployment has left undone');
    environment.configure(configuration('of a test'));
    await environment.command('up');
    expect(await environment.command('status')).toMatch(/^node2 +\d+ min ago +complete$/m);
  });

  it('save the volumes of a stack that nobody has listed, until it is removed', async () => {
    const more = { compose: 'test/matrix/data/backup-unlisted.compose.yaml' };
    environment.configure(configuration('of a test', { more }));
    await environment.command('up');
    const [home = ''] = await machines.run(1, "docker service ps --format '{{.Node}}' more_notes");
    const other = home === 'node1' ? 'node2' : 'node1';
    await machines.run(Number(home.slice(-1)), 'echo note >/var/lib/docker/volumes/more_notes/_data/file');
    await machines.run(2, 'echo slot | tee /var/lib/docker/volumes/more_{slot-1,cache,big}/_data/file');
    const first = await nightly();
    expect(first.map((line) => line.replace(/\d+B/, 'files')).sort()).toEqual(
      [
        `${home}: volume more_notes: saved (files)`,
        'node2: volume more_folder-queue-data: saved (no files)',
        'node2: volume more_reports: saved (files, not in use)',
        'node2: volume more_slot-1: saved (files)',
      ].sort(),
    );
    await environment.command('volumes move', 'more_notes', '--to', other);
    const notes = async (): Promise<string[]> => (await nightly()).filter((line) => !/reports|slot|queue/.test(line));
    const live = expect.stringMatching(`^${other}: volume more_notes: saved \\(\\d+B\\)$`) as string;
    const last = expect.stringMatching(`^${home}: volume more_notes: saved .*not in use`) as string;
    expect(await notes()).toEqual(expect.arrayContaining([live, last]));
    expect(await notes()).toEqual([live]);
    environment.configure(configuration('of a test'));
    succeed(await environment.up());
    expect(await nightly()).toEqual([]);
    expect(currentVolumes(await listSnapshots(await logIn(1), signal))).toEqual(VOLUMES);
  });

  it('restore a volume on NFS by one command', async () => {
    await machines.run(1, 'echo damaged >/srv/share/file');
    expect(await environment.command('restore', '--volume', 'files_shared')).toContain('files_app runs on node2');
    expect(await machines.run(2, `${APP} sh -c ': >/tmp/after; cat /shared/file'`)).toEqual(['shared']);
  });

  it('make the swarm unhealthy when a hook hangs, or fails in a pipe', async () => {
    await machines.run(2, `${APP} sh -c ': >/tmp/broken; busybox rm /tmp/after'; ${BACK_UP}`);
    const status = await environment.command('status').catch(String);
    expect(status).toContain('unhealthy');
    expect(status).toMatch(/volume files_bound: failed: .* its limit is 15 s/);
    expect(status).toMatch(/volume files_plain: failed: .*\/no\/dump.*No such file/);
    expect(await machines.run(2, `pgrep -fx 'sleep 987'; ${APP} ls /tmp/after`)).toEqual(['/tmp/after']);
  });

  it('replace a volume only when its service has stopped', async () => {
    await machines.run(2, `${APP} sh -c 'echo damaged >/plain/file; echo damaged >/shared/file'`);
    await expect(restore(2, ['files_plain'])).rejects.toThrow('it is in use by files_app.1.');
    await machines.run(1, 'docker service scale --detach files_app=0');
    await machines.run(2, 'while [ -n "$(docker ps -q)" ]; do sleep 1; done');
    const [kept] = await restore(2, ['files_plain']);
    expect(await machines.run(2, `cat /var/lib/docker/volumes/files_plain/_data/file ${String(kept)}/file`)).toEqual([
      'plain',
      'damaged',
    ]);
  });

  it('save an NFS volume that no container has mounted', async () => {
    const impatient = `echo INVENTORY_SECONDS=0 >>/etc/pulumi-swarm/backup/settings; ${BACK_UP}`;
    await machines.run(1, 'echo stopped >/srv/share/file');
    expect(await machines.run(2, impatient)).toContainEqual(expect.stringMatching(/files_shared: saved .*not in use/));
    expect(await machines.run(2, 'grep -c swarm-backup /proc/mounts; true')).toEqual(['0']);
    expect((await machines.run(1, impatient)).filter((line) => line.includes('failed'))).toEqual([]);
    await machines.run(1, 'echo damaged >/srv/share/file');
  });

  it('bring the volumes of a lost node to another one, with driver, options and labels', async () => {
    const definitions = `docker volume inspect --format '{{.Driver}} {{.Options}} {{.Labels}}' ${VOLUMES.join(' ')}`;
    const original = await machines.run(2, definitions);
    await machines.off(2);
    await expect(environment.command('status', '--json')).rejects.toThrow(/"node": "node2",\s+"state": "unknown"/);
    const [, , kept] = await restore(1, VOLUMES);
    expect(await machines.run(1, definitions)).toEqual(original);
    const folders = `{/srv/team/bound,/var/lib/docker/volumes/files_plain/_data,/srv/share,${String(kept)}}`;
    expect(await machines.run(1, `cat ${folders}/file`)).toEqual(['bound', 'plain', 'stopped', 'damaged']);
    expect(await machines.run(1, 'ls -A /srv/share; stat -c %a /srv/team')).toEqual(['file', '755']);
  });
});
