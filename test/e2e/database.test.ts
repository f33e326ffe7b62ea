/**
 * A database without a constraint keeps its rows, on two machines with a sudo login. The long form: matrix/data/volumes.
 * @steps
 */
import { Database, DATABASE_NODE, DATABASE_STACKS, DATABASE_TASK, databaseBackup } from '../support/probes/database';
import { Environment, succeed } from '../support/environment';
import { existingEnvironment, LabMachines } from '../support/existing';
import { labKeyFile } from '../support/lab';

const ADD_USER = `
  apt-get install -qq --no-install-recommends -y sudo >/dev/null 2>&1
  useradd --create-home --shell /bin/bash --groups sudo deploy
  echo deploy:of-a-test | chpasswd --crypt-method SHA256 --sha-rounds 1000
  cp -r /root/.ssh /home/deploy && chown -R deploy /home/deploy/.ssh`;

describe('a database with a local volume', () => {
  const machines = LabMachines.withDocker('database', '10.61.0', '22 6379');
  let environment: Environment;
  let database: Database;

  const configuration = (more: object = {}): object =>
    existingEnvironment([machines.node(1, 'manager'), machines.node(2, 'worker')], {
      ssh: { user: 'deploy', privateKeyFile: labKeyFile, sudo: true, sudoPassword: 'of-a-test' },
      stacks: DATABASE_STACKS,
      ...more,
    });

  beforeAll(async () => {
    await machines.start();
    await machines.boot(1, 2);
    await Promise.all([1, 2].map((number) => machines.run(number, ADD_USER)));
    // The database starts on the worker.
    const nodes = [machines.node(1, 'manager', { availability: 'pause' }), machines.node(2, 'worker')];
    environment = await Environment.create('e2e-database', configuration({ nodes }));
    succeed(await environment.up());
    environment.configure(configuration());
    succeed(await environment.up());
    database = new Database(machines.get(1).forward);
    await database.checkAndAddRows();
  });

  afterEach(() => database.checkAndAddRows());

  afterAll(async () => {
    await machines.end();
    environment.forget();
    await database.stop();
  });

  it('waits for its node during an update with a reboot', async () => {
    await machines.run(2, ': >/run/reboot-required');
    const text = await environment.command('update', '--nodes', 'node2');
    expect(text).toMatch(/shop_db pauses until this node is back[^]*draining[^]*1 of them rebooted; 0 failed/);
    expect(await machines.run(1, `${DATABASE_NODE}; docker volume ls --quiet`)).toEqual(['node2']);
  });

  it('gets backups without a restart', async () => {
    const task = await machines.run(1, DATABASE_TASK);
    environment.configure(configuration({ backup: { ...databaseBackup(machines.get(1)), volumes: undefined } }));
    succeed(await environment.up());
    expect(await machines.run(1, DATABASE_TASK)).toEqual(task);
  });

  it('moves to another node with its volume', async () => {
    const text = await environment.command('volumes move', 'shop_data', '--to', 'node1');
    expect(text).toMatch(/copied and compared[^]*shop_db runs on node1/);
    expect(await environment.command('volumes')).toMatch(
      /^shop_data +node1 +\d+ kB +shop_db +never +pinned; on 2 nodes\nshop_data +node2 +\d+ kB +- +never +old copy; on 2 nodes$/m,
    );
  });

  it('gets a deleted row back from the backup of its live copy', async () => {
    await environment.command('backup');
    await database.deleteRow();
    const text = await environment.command('restore', '--volume', 'shop_data');
    expect(text).toMatch(
      /shop_data on node1 has the data of 20\S+ \(\d+ min ago\)\n.*the previous content is kept in \/var\/lib\/docker\//,
    );
  });
});
