/**
 * A database without a constraint keeps its rows, on two machines with a sudo login.
 * @steps
 */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import { labKeyFile } from '../../support/lab';
import { Database, databaseBackup } from '../../support/probes/database';
import { labSwarm, succeed } from '../../support/story';

const ADD_USER = `
  apt-get install -qq --no-install-recommends -y sudo >/dev/null 2>&1
  useradd --create-home --shell /bin/bash --groups sudo deploy
  echo deploy:of-a-test | chpasswd --crypt-method SHA256 --sha-rounds 1000
  cp -r /root/.ssh /home/deploy && chown -R deploy /home/deploy/.ssh`;

const { machines, project, swarm } = labSwarm({ base: 'docker', workers: 1, ports: [6379] });
let database: Database;

beforeAll(async () => {
  await Promise.all([1, 2].map((number) => machines.run(number, ADD_USER)));
  project.set('ssh', { user: 'deploy', privateKeyFile: labKeyFile, sudo: true, sudoPassword: 'of-a-test' });
  project.setStack('shop', readFileSync(path.join(__dirname, '../../support/compose/database.yaml'), 'utf8'));
  // The database starts on the worker.
  project.set(['nodes', 0, 'availability'], 'pause');
  succeed(await project.up());
  database = new Database(machines.get(1).forward);
  await database.checkAndAddRows();
});

afterEach(() => database.checkAndAddRows());
afterAll(() => database.stop());

describe('a database with a local volume', () => {
  it('gets backups without a restart', async () => {
    const tasks = await swarm.taskIds();
    project.set(['nodes', 0, 'availability'], 'active');
    project.set('backup', { ...databaseBackup(machines.get(1)), volumes: {} });
    succeed(await project.pulumi('up --yes --skip-preview'));
    expect(await swarm.taskIds()).toEqual(tasks);
  });

  it('waits for its node during an update with a reboot', async () => {
    const boot = await machines.run(2, ': >/run/reboot-required; cat /proc/sys/kernel/random/boot_id');
    succeed(await project.swarm('update --nodes node2'));
    machines.shell.renew();
    expect(await machines.run(2, 'cat /proc/sys/kernel/random/boot_id')).not.toEqual(boot);
    expect([await swarm.nodesOf('shop'), await machines.run(1, 'docker volume ls --quiet')]).toEqual([['node2'], []]);
  });

  it('moves to another node with its volume', async () => {
    succeed(await project.swarm('volumes move shop_data --to node1'));
    expect(await swarm.nodesOf('shop')).toEqual(['node1']);
    const copy = { volume: 'shop_data', bytes: expect.any(Number) as number, lastBackup: 'never' };
    expect((await project.volumes()).copies).toEqual([
      { ...copy, node: 'node1', services: ['shop_db'], state: 'pinned' },
      { ...copy, node: 'node2', services: [], state: 'old copy' },
    ]);
  });

  it('gets a deleted row back from the backup of its live copy, and the replaced files are kept', async () => {
    succeed(await project.swarm('backup'));
    await database.deleteRow();
    succeed(await project.swarm('restore --volume shop_data'));
    expect(
      await machines.run(1, 'grep -rl LREM /var/lib/docker/volumes/shop_data/_data.before-restore-*'),
    ).toHaveLength(1);
  });
});
