/** Five machines with a database are lost, and others with other addresses take their place from its backup. */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import { Environment, succeed } from '../../support/environment';
import { existingEnvironment } from '../../support/existing';
import { fetchText, lab, labKeyFile, machineSettings, machineUp, Shell, type LabMachine } from '../../support/lab';
import { projectRoot } from '../../support/plugin';
import { lasting } from '../../support/reliability';

const LAB = { LAB: 'backup', LAB_SUBNET: '10.136.0' };
const NAMES = ['node1', 'node2', 'node3', 'node4', 'node5'];
/** Seconds from the command to the page with its data, on booted machines. `make test-all` runs this file alone. */
const LIMIT = 300;
/** If this named pipe exists, the backup of a folder reads from it, and then hangs. */
const HOLD = '/run/hold-backup';

describe('a swarm that is backed up and lost', () => {
  const shell = new Shell();
  let storage: LabMachine;
  let machines: LabMachine[];
  let environment: Environment;

  const settings = (name: string, host: number): Record<string, string> => ({
    ...{ ...LAB, ...machineSettings(name, `${LAB.LAB_SUBNET}.${host}`) },
    ...{ MACHINE_BASE: 'docker', MACHINE_MEMORY: '512', MACHINE_PORTS: '22 8080' },
  });
  /** Boots node1 to node5. @param first last number of node1's address */
  const boot = (first: number): Promise<LabMachine[]> =>
    Promise.all(NAMES.map((name, index) => machineUp(settings(name, first + index))));
  const configuration = (): object =>
    existingEnvironment(
      machines.map(({ name, address, forward, hostKey }, index) => {
        return { name, role: index < 3 ? 'manager' : 'worker', address, host: forward, hostKey };
      }),
      {
        backup: {
          repository: `sftp:root@${storage.address}:/srv/backups`,
          password: 'of a test',
          privateKey: readFileSync(labKeyFile, 'utf8'),
          hostKey: storage.hostKey,
          folders: { '/srv/photos': { nodes: ['node5'], before: `[ ! -p ${HOLD} ] || { cat ${HOLD}; sleep 600; }` } },
        },
        stacks: { shop: { compose: 'test/matrix/data/backup.compose.yaml' } },
      },
    );
  const on = async (name: string, command: string, stdin?: Buffer): Promise<string> => {
    const machine = machines.find((one) => one.name === name);
    if (!machine) throw new RangeError(`there is no ${name}`);
    return (await shell.run(machine, command, undefined, stdin)).trim();
  };
  const greeting = async (): Promise<string> => {
    return (await fetchText(`http://${machines[0]?.forward ?? ''}:8080/cgi-bin/greeting`)).trim();
  };

  beforeAll(async () => {
    await lab(['down'], LAB);
    [storage, machines] = await Promise.all([machineUp(settings('storage', 99)), boot(11)]);
    environment = await Environment.create('e2e-backup', configuration());
    await on('node5', 'mkdir -p /srv/photos && echo picture >/srv/photos/cat');
    succeed(await environment.up());
    await on('node1', 'echo notes | docker config create by-hand -');
    // As after a move of the volume.
    await on('node5', 'docker volume create shop_data && echo old >/var/lib/docker/volumes/shop_data/_data/file');
  });

  afterAll(async () => {
    await shell.close();
    await lab(['down'], LAB);
    environment.forget();
  });

  it('saves the database, the state of the swarm and the project, and verifies them on other nodes', async () => {
    const page = '$(docker ps -qf name=shop_page | head -n 1)';
    const set = `docker exec ${page} sh -c 'printf "SET greeting hello\\r\\nQUIT\\r\\n" | nc database 6379'`;
    const node = (await on('node1', "docker service ps -f desired-state=running --format '{{.Node}}' shop_page")).split(
      '\n',
    )[0];
    expect(await on(node ?? '', set)).toMatch(/^\+OK/);
    expect(await greeting()).toContain('hello');
    const begin = Date.now();
    const text = await environment.command('backup', '--verify');
    process.stderr.write(`  backup after ${Math.round((Date.now() - begin) / 1000)} s\n${text}`);
    expect(text).toMatch(/done +node4: volume shop_data: saved in \d+ s \(\S+B\)$/m);
    expect(text).toMatch(/done +node5: volume shop_data: saved in \d+ s \(\S+B, not in use\)$/m);
    expect(text).toMatch(/done +node5: folder \/srv\/photos: saved in \d+ s \(8B\)$/m);
    expect(text.match(/state of the swarm: saved/g)).toHaveLength(1);
    // The key of a test environment is with a key service.
    expect(text).toMatch(/done +project: \d+ MB saved, with the state but not the key of its secrets/m);
    expect(text).toMatch(/done +node4: volume shop_data, on node5: \S+ restored and compared \(\S+Z\)$/m);
    await expect(environment.command('restore')).rejects.toThrow(/the swarm of e2e-backup still exists/);
  });

  it('continues a backup after a machine has lost power in the middle of it', async () => {
    await on('node5', `mkfifo ${HOLD}`);
    const failed = environment.command('backup').catch(String);
    await on('node5', `: >${HOLD}; sync`);
    await lab(['machine', 'off'], settings('node5', 15));
    expect(await failed).toContain('1 of the steps failed');
    shell.renew();
    await machineUp(settings('node5', 15));
    expect(await environment.command('backup')).toMatch(/note +node5: continued the backup that was interrupted$/m);
  });

  it('refuses a storage without room', async () => {
    await shell.run(storage, 'fallocate -l $(($(df --output=avail -B1 /srv | tail -n 1) - 20000000)) /srv/large');
    const text = await environment.command('backup').catch(String);
    await shell.run(storage, 'rm /srv/large');
    expect(text).toMatch(/failed +node4: volume shop_data: the storage has \d+ MB free, but 50 MB are needed/m);
  });

  it('is restored on other machines, with its data', async () => {
    await Promise.all(NAMES.map((name, index) => lab(['machine', 'down'], settings(name, 11 + index))));
    shell.renew();
    machines = await boot(31);
    environment.configure(configuration());
    const begin = Date.now();
    // This computer loses power, and so does the database's machine right after it has got its data.
    await environment.cutOff('restore', /volume shop_data: restored from the backup of/, 'SIGKILL');
    await lab(['machine', 'off'], settings('node4', 34));
    await machineUp(settings('node4', 34));
    expect(await environment.command('restore')).toContain('continuing the restore that was interrupted');
    const missing = async (): Promise<string[]> => {
      return (await greeting().catch(String)).includes('hello') ? [] : ['the page with its data'];
    };
    expect(await lasting(missing)).toEqual([]);
    const seconds = Math.round((Date.now() - begin) / 1000);
    process.stderr.write(`  restored after ${seconds} s\n`);
    expect(seconds).toBeLessThan(LIMIT);
    expect(await on('node5', 'cat /srv/photos/cat')).toBe('picture');
    expect(await on('node5', 'docker volume ls --quiet')).not.toContain('shop_data');
    expect(succeed(await environment.up({ refresh: true })).changes).toEqual({ same: expect.any(Number) as number });
  });

  it('gives access to objects that were made by hand, by the steps of the manual', async () => {
    const manual = readFileSync(path.join(projectRoot, 'docs/backups.md'), 'utf8');
    const [, fetch = '', steps = ''] =
      /## Services made by hand[^]*?run `(.*?)`[^]*?```\n([^]*?)```/.exec(manual) ?? [];
    const archive = await on('node1', `${fetch} && base64 swarm.tar.gz`);
    await on('node5', 'cat >swarm.tar.gz', Buffer.from(archive, 'base64'));
    await on('node5', `set -e\n${steps.replace('<address>', `${LAB.LAB_SUBNET}.35`)}`);
    expect(await on('node5', 'docker config inspect --pretty by-hand')).toMatch(/notes$/);
  });
});
