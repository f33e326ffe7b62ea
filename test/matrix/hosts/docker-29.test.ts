/**
 * A new swarm with Docker 29, which keeps images in containerd and has a newer API, on two lab machines. Each test goes
 * on from where the one before has left the swarm.
 * @steps
 */
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { DATABASE_NODE, DATABASE_STACKS, Database, databaseBackup } from '../../support/probes/database';
import { DOCKER_29, makeDocker29Repository, sourceOf } from '../../support/hosts/docker-repository';
import { changesOf, Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { fetchText } from '../../support/lab';
import { LabServices } from '../../support/labs/lab-services';
import { isMarkerSeen } from '../../support/probes/marker';
import { type Outcome } from '../../support/pulumi/outcome';
import { lasting, missing } from '../../support/reliability';
import { labImage } from '../../support/labs/stack-trial';
import { PORT_STACKS, Stranger } from '../../support/probes/stranger';

const [LAB, SUBNET] = ['d29', '10.129.0'];
const REGISTRY = 'registry.lab:5443';
const LOGIN = { username: 'puller', password: 'of a test' };
const DAEMON = { 'insecure-registries': ['registry.lab:5000'] };
const home = { compose: 'stacks/home/compose.yaml', variables: { VISUALIZER_IMAGE: labImage('visualizer:1') } };
const keys = (tag: string): object => ({
  compose: 'test/matrix/hosts/docker-29.compose.yaml',
  variables: { TAG: tag },
});

describe('a new swarm with Docker 29', () => {
  const folder = fs.mkdtempSync(path.join(tmpdir(), 'docker-29-'));
  const page = path.join(folder, 'page');
  const machines = new LabMachines(LAB, SUBNET, '22 80 6379 8080 8081', 768, 1024);
  const services = new LabServices(LAB, SUBNET);
  const stacks = { home: { ...home, images: { HTTPD_IMAGE: 'page' } }, ...DATABASE_STACKS };
  let config: Record<string, unknown>;
  let engine: object;
  let certificateAuthority: string;
  let environment: Environment;

  const answer = (number: number, port: number, file = ''): Promise<string> =>
    fetchText(`http://${machines.get(number).forward}:${port}/${file}`);
  const onBoth = async (command: string): Promise<string[]> =>
    (await Promise.all([1, 2].map((number) => machines.run(number, command)))).flat();
  const up = (change: object): Promise<Outcome> => {
    environment.configure(Object.assign(config, change));
    return environment.up();
  };
  const writePage = (text: string): void => {
    fs.writeFileSync(path.join(page, 'Dockerfile'), `FROM ${labImage('httpd:1')}\nRUN echo ${text} >/www/built\n`);
  };

  beforeAll(async () => {
    const key = makeDocker29Repository(path.join(folder, 'packages'));
    await machines.start();
    await machines.boot(1, 2);
    certificateAuthority = await services.servePrivateRegistry(path.join(folder, 'registry'), LOGIN);
    const source = sourceOf(await services.serveFolder(path.join(folder, 'packages')), key);
    // For its disk; the lab's machines have no udev otherwise.
    await machines.run(
      2,
      'apt-get -qq install udev >/dev/null 2>&1; systemctl start systemd-udevd systemd-udev-trigger',
    );
    fs.mkdirSync(page);
    writePage('first');
    engine = { source, version: '29', daemon: DAEMON };
    const nodes = [machines.node(1, 'manager'), machines.node(2, 'worker', { dockerDisk: '/dev/ubdc' })];
    config = {
      ...existingEnvironment(nodes, {
        engine,
        cluster: { encryptNetworks: true },
        stacks,
        images: { page: { context: page } },
      }),
    };
    environment = await Environment.create('e2e-docker-29', config);
  });

  afterAll(async () => {
    await services.end();
    await machines.end();
    environment.forget();
    fs.rmSync(folder, { recursive: true });
  });

  it('runs the stack home with an image that the nodes have built', async () => {
    const backup = databaseBackup(machines.get(1));
    succeed(await up({ hosts: { firewall: { policy: 'drop' } }, volumes: { default: 'pinned' }, backup }));
    const store = `${DOCKER_29} overlayfs io.containerd.snapshotter.v1`;
    const info = "docker info --format '{{.ServerVersion}} {{.Driver}} {{index .DriverStatus 0 1}}'";
    expect(await onBoth(info)).toEqual([store, store]);
    expect([await answer(1, 80, 'built'), await answer(2, 80, 'built')]).toEqual(['first\n', 'first\n']);
    const layers = '/var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots';
    expect(await machines.run(2, `df --output=source $(find ${layers} -name built) | sed 1d | sort -u`)).toEqual([
      '/dev/mapper/pulumi_swarm-docker',
    ]);
  });

  it('is shown by the visualizer, status and logs', async () => {
    const node = { engineVersion: DOCKER_29, state: 'ready' };
    expect(JSON.parse(await answer(2, 8080, 'state'))).toMatchObject({
      problem: null,
      state: { nodes: [node, node], summary: { tasks: { desired: 5, running: 5 } } },
    });
    expect(await environment.command('status')).toMatch(/home_httpd +3\/3/);
    expect(await environment.command('logs', 'shop_db')).toContain('Ready to accept connections');
  });

  it('says what a private registry lacks: trust in its certificate, a login, the image', async () => {
    const failure = async (registries: object, tag: string): Promise<string> => {
      const { succeeded, text } = await up({ registries, stacks: { ...stacks, keys: keys(tag) } });
      expect(succeeded).toBe(false);
      return text;
    };
    expect(await failure({}, '1')).toMatch(/fix: .*set registries\.registry\.lab:5443\.certificateAuthority/);
    expect(await failure({ [REGISTRY]: { certificateAuthority } }, '1')).toContain('fix: set username and password');
    expect(await failure({ [REGISTRY]: { certificateAuthority, ...LOGIN } }, '2')).toContain(
      `fix: push ${REGISTRY}/swarm/httpd:2`,
    );
  });

  it('pulls from it on the worker, and a refresh finds no drift in what the newer API answers', async () => {
    succeed(await up({ stacks: { ...stacks, keys: keys('1') } }));
    expect(await answer(2, 8081, 'own.txt')).toContain('private registry');
    const container = '$(docker ps -qf label=com.docker.swarm.service.name=keys_web)';
    const newerKeys = `docker inspect -f '{{.HostConfig.MemorySwap}}' ${container}
      docker exec ${container} cat /proc/mounts | grep /scratch | grep -c noexec || true`;
    expect(await machines.run(2, newerKeys)).toEqual([String(80 * 2 ** 20), '0']);
    expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual([]);
  });

  it('rolls a changed image out, and keeps only the versions of its releases', async () => {
    const [first = ''] = await machines.run(2, "docker image ls --format '{{.Repository}}:{{.Tag}}' 'localhost:0/*'");
    const repository = first.slice(0, first.lastIndexOf(':'));
    await machines.run(2, `id=$(docker create ${first}); docker commit $id ${repository}:unused; docker rm $id`);
    writePage('second');
    succeed(await environment.up());
    expect(await answer(2, 80, 'built')).toBe('second\n');
    const tags = await machines.run(2, `docker image ls --format '{{.Tag}}' ${repository}`);
    expect(tags).toHaveLength(2);
    expect(tags).toContain(first.slice(repository.length + 1));
    expect(tags).not.toContain('unused');
  });

  it('moves a volume to the other node, and restores it from a backup', async () => {
    const database = new Database(machines.get(1).forward);
    try {
      await database.checkAndAddRows();
      const [from] = await machines.run(1, DATABASE_NODE);
      const to = from === 'node1' ? 'node2' : 'node1';
      expect(await environment.command('volumes move', 'shop_data', '--to', to)).toContain(`shop_db runs on ${to}`);
      await database.expectRows();
      const saved = await environment.command('backup');
      expect(saved).toMatch(new RegExp(`done +${to}: volume shop_data: saved`, 'm'));
      expect(saved).toContain('state of the swarm: saved');
      await database.deleteRow();
      expect(await environment.command('restore', '--volume', 'shop_data')).toContain(`shop_db runs on ${to}`);
      await database.expectRows();
    } finally {
      await database.stop();
    }
  });

  it('has daemon.json checked by dockerd, and reloaded without a restart', async () => {
    const before = await onBoth('pidof dockerd');
    const { text } = await up({ engine: { ...engine, daemon: { ...DAEMON, 'no-such-key': true } } });
    expect(text).toMatch(/dockerd rejects the file: .*no-such-key\n.*\(nothing was changed\)\n\s+fix: /);
    succeed(await up({ engine: { ...engine, daemon: { ...DAEMON, labels: ['disk=ssd'] } } }));
    expect(await onBoth("docker info --format '{{.Labels}}'")).toEqual(['[disk=ssd]', '[disk=ssd]']);
    expect(await onBoth('pidof dockerd')).toEqual(before);
  });

  it('keeps the images that the nodes have built when it changes to the older image store', async () => {
    succeed(await up({ engine: { ...engine, daemon: { ...DAEMON, 'storage-driver': 'overlay2' } } }));
    expect(await onBoth("docker info --format '{{.Driver}}'")).toEqual(['overlay2', 'overlay2']);
    const built = async (): Promise<string[]> => missing(['second\n'], [await answer(2, 80, 'built').catch(String)]);
    expect(await lasting(built)).toEqual([]);
    expect(await onBoth('find /var/lib/pulumi-swarm -name "built-images*"')).toEqual([]);
    expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual([]);
  });

  it('closes published ports, also during a restart of Docker', async () => {
    const hosts = { firewall: { publishedPorts: 'closed', allow: [{ port: 80 }] } };
    succeed(await up({ stacks: { home: stacks.home }, backup: undefined }));
    succeed(await up({ hosts, stacks: { home: stacks.home, ...PORT_STACKS } }));
    const stranger = new Stranger(machines);
    await stranger.expectOnly(1, [22, 80]);
    const restart = (): Promise<void> =>
      machines.run(2, 'systemctl restart docker').then(() => stranger.expectOnly(2, [22, 80]));
    expect(await stranger.scanDuring(2, restart)).toEqual(['22/tcp', '80/tcp']);
  });

  it('encrypts what tasks send', async () => {
    expect(await isMarkerSeen(machines, { node: 1, service: 'ports_web' }, { node: 2, service: 'ports_web' })).toBe(
      false,
    );
  });

  it('is removed by a destroy', async () => {
    succeed(await environment.destroy());
    expect(await onBoth("docker info --format '{{.Swarm.LocalNodeState}}'")).toEqual(['inactive', 'inactive']);
  });
});
