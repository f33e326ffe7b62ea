/**
 * The life of a swarm of three managers and a worker: its settings and secrets, changes of its nodes, the loss of its leader
 * and of its quorum, and its end. many-nodes.test.ts has more nodes, on simulated machines.
 * @steps
 */
import { changesOf } from '../../support/environment';
import { fetchText } from '../../support/lab';
import { Load } from '../../support/probes/load';
import { eventually, fail, labImage, labSwarm, type Run, succeed } from '../../support/story';

const IMAGE = labImage('httpd:1');
const SHOP = {
  services: {
    web: { image: IMAGE, ports: ['8080:80'], stop_grace_period: '1s', deploy: { replicas: 2 } },
    idle: { image: IMAGE, stop_grace_period: '1s' },
  },
};
/**
 * Looks for secrets of a swarm in the arguments of processes, for three seconds; written so that it doesn't find itself.
 * It is one process, as starting grep five times a second takes most of a machine's processor.
 */
const FIND_SECRETS = `perl -l -0777 -e 'for (1 .. 15) {
  for $file (glob "/proc/[0-9]*/cmdline") { print $file if open(FILE, $file) && <FILE> =~ /[S]WMTKN|[S]WMKEY/ }
  select undef, undef, undef, 0.2;
}'`;

const { machines, project, swarm } = labSwarm({ managers: 3, workers: 1, ports: [8080] });
/** The nodes of the environment file, by the number of their machine. */
const roles = new Map([1, 2, 3, 4].map((number) => [number, number < 4 ? 'manager' : 'worker'] as const));
let zone = 'a';

const withRole = (role: string): number[] => [...roles.keys()].filter((number) => roles.get(number) === role);
const nodeChanges = ({ done }: Run): string[] => done.filter((operation) => /^(?!refresh)\w+ Node /.test(operation));
const facts = async () => (await swarm.engine()).swarmInspect();
const entries = async () => (await swarm.engine()).nodes();
const stateOf = async (number: number) => (await (await swarm.engine(number)).info()).Swarm.LocalNodeState;

function up(options = '', variables = {}): Promise<Run> {
  project.set(
    'nodes',
    [...roles].map(([number, role]) => machines.node(number, role, { labels: { zone } })),
  );
  return project.pulumi(`up --yes --skip-preview ${options}`, variables);
}

/** Returns the number of the leader, and lets `swarm` ask another manager from now on. */
async function leaveLeader(): Promise<number> {
  const leader = (await entries()).find(({ ManagerStatus }) => ManagerStatus?.Leader)?.Description.Hostname;
  swarm.manager = withRole('manager').find((number) => `node${number}` !== leader) ?? 0;
  return Number(leader?.replace('node', ''));
}

/** Checks that the swarm has exactly the nodes of the file, and that each of them serves. */
async function expectAsInFile(): Promise<void> {
  // For a new leader, nodes are unknown until they have contacted it.
  await eventually(async () => {
    expect((await swarm.nodes()).join()).not.toContain('unknown');
  }, 30);
  expect(await swarm.nodes()).toEqual([...roles].map(([number, role]) => `node${number} ${role} ready active`));
  for (const { Spec } of await entries()) expect(Spec.Labels).toEqual({ zone });
  await eventually(() => Promise.all([...roles.keys()].map((number) => fetchText(machines.url(number, 8080)))), 60);
}

async function upWithoutFailedRequest(): Promise<Run> {
  const urls = [...roles.keys()].map((number) => machines.url(number, 8080));
  const load = new Load(urls, 100);
  const run = await up();
  const { requests, failures } = await load.stop();
  expect([succeed(run).status, failures]).toEqual([0, []]);
  expect(requests).toBeGreaterThan(20);
  return run;
}

/** Runs `up`, and checks that no join token or unlock key is in the arguments of a process, or in the state. */
async function upWithoutLeak(options?: string): Promise<Run> {
  let isDone = false;
  const running = up(options).finally(() => (isDone = true));
  const here = async (): Promise<string[]> => (await project.run('sh', ['-c', FIND_SECRETS])).stdout.match(/.+/g) ?? [];
  const searches = [here, ...[...roles.keys()].map((number) => () => machines.run(number, FIND_SECRETS))];
  await Promise.all(
    searches.map(async (search) => {
      while (!isDone) expect(await search()).toEqual([]);
    }),
  );
  const run = succeed(await running);
  expect(run.text).not.toContain('SWMTKN');
  const { stdout } = await project.run('grep', ['-rhoE', 'node4|[S]WMTKN|[S]WMKEY', '.state']);
  expect(new Set(stdout.trim().split('\n'))).toEqual(new Set(['node4']));
  return run;
}

async function secrets(): Promise<string[]> {
  const { Worker, Manager } = (await facts()).JoinTokens;
  return [Worker, Manager, await (await swarm.engine()).swarmUnlockKey()];
}

it('is formed with its settings, by nodes that join drained, and shows its secrets only as an output', async () => {
  const begin = Math.floor(Date.now() / 1000);
  project.setStack('shop', SHOP);
  project.set('cluster', {
    autolock: true,
    taskHistoryLimit: 3,
    heartbeatPeriodSeconds: 6,
    certificateExpiryHours: 720,
    snapshotInterval: 5000,
    // Without `subnetSize`, for which Docker has no default then.
    defaultAddressPools: ['10.30.0.0/16'],
    dataPathPort: 7789,
  });
  expect((await upWithoutLeak()).text).not.toContain('SWMKEY');
  await expectAsInFile();
  expect(await facts()).toMatchObject({
    Spec: {
      EncryptionConfig: { AutoLockManagers: true },
      Orchestration: { TaskHistoryRetentionLimit: 3 },
      Dispatcher: { HeartbeatPeriod: 6e9 },
      CAConfig: { NodeCertExpiry: 720 * 3600e9 },
      Raft: { SnapshotInterval: 5000 },
    },
    DefaultAddrPool: ['10.30.0.0/16'],
    SubnetSize: 24,
    DataPathPort: 7789,
  });
  const format = '{{.Actor.Attributes.name}} {{index .Actor.Attributes "availability.old"}}';
  const events = `docker events --since ${begin} --until $(date +%s) --filter type=node --format '${format}'`;
  expect(await machines.run(1, events)).toContain('node4 drain');
  const { stdout } = succeed(await project.swarm('outputs production --json --show-secrets'));
  expect(JSON.parse(stdout)).toMatchObject({ access: { unlockKey: (await secrets())[2] } });
});

it('gets other settings, labels, join tokens and another unlock key in place', async () => {
  const [before, tasks] = [await secrets(), await swarm.taskIds()];
  const changes = { certificateExpiryHours: 8760, taskHistoryLimit: 0, rotateJoinTokens: '1', rotateUnlockKey: '1' };
  for (const [key, value] of Object.entries(changes)) project.set(['cluster', key], value);
  zone = 'b';
  const { operations } = await upWithoutLeak('--logtostderr --verbose=9');
  expect(operations.sort()).toEqual(['update Cluster production', ...[1, 2, 3, 4].map((n) => `update Node node${n}`)]);
  expect((await facts()).Spec).toMatchObject({
    CAConfig: { NodeCertExpiry: 8760 * 3600e9 },
    Orchestration: { TaskHistoryRetentionLimit: 0 },
  });
  expect((await secrets()).filter((secret) => before.includes(secret))).toEqual([]);
  expect(await swarm.taskIds()).toEqual(tasks);
  await expectAsInFile();
});

it('swaps its leader for the worker, which is promoted first, without a failed request', async () => {
  const leader = await leaveLeader();
  roles.set(leader, 'worker').set(4, 'manager');
  expect(nodeChanges(await upWithoutFailedRequest())).toEqual(['update Node node4', `update Node node${leader}`]);
  await expectAsInFile();
});

it('shows nodes and services that were changed by hand, and a refresh puts all of them right', async () => {
  const [worker] = withRole('worker');
  await machines.run(
    swarm.manager,
    `set -e; docker network create --driver overlay by-hand
     docker service update -d --replicas 3 --env-add BY_HAND=1 --constraint-add node.role==manager --network-add by-hand shop_web
     docker service create -d --name shop_stranger --label com.docker.stack.namespace=shop --stop-grace-period 1s ${IMAGE}
     docker service rm shop_idle
     docker node update --availability drain --label-add rack=7 --label-add zone=x node4
     docker node rm --force node${worker}`,
  );
  const preview = succeed(await project.pulumi('preview --refresh'));
  expect(changesOf(preview)).toEqual(expect.arrayContaining([`create Node node${worker}`, 'update Node node4']));
  expect([...new Set(preview.differences)].filter((line) => line.startsWith('Stack')).sort()).toEqual([
    'Stack shop: observed.idle',
    'Stack shop: observed.stranger',
    'Stack shop: observed.web.deploy.placement.constraints',
    'Stack shop: observed.web.environment.BY_HAND',
    'Stack shop: observed.web.networks.by-hand',
    'Stack shop: replicas.web',
  ]);
  succeed(await up('--refresh'));
  await expectAsInFile();
  expect((await swarm.tasks()).map(({ service }) => service).sort()).toEqual(['shop_idle', 'shop_web', 'shop_web']);
});

it('is unlocked after all its managers were restarted at once', async () => {
  const managers = withRole('manager');
  await Promise.all(managers.map((number) => machines.run(number, 'systemctl restart docker')));
  expect(await Promise.all(managers.map(stateOf))).toEqual(['locked', 'locked', 'locked']);
  // The refresh can't read the stack, so the run checks its services afterwards.
  expect(changesOf(succeed(await up('--refresh')))).toEqual(['update Cluster production', 'update Stack shop']);
  await expectAsInFile();
});

describe('after its leader has died', () => {
  let dead: number;

  it('is still changed', async () => {
    dead = await leaveLeader();
    await machines.off(dead);
    await eventually(async () => {
      expect(await swarm.nodes()).toContain(`node${dead} manager down active`);
    }, 120);
    project.set('stacks.shop.services.web.replicas', 3);
    // Docker can't recover a swarm with autolock from lost quorum, which follows below.
    project.set('cluster.autolock', false);
    project.set('cluster.rotateUnlockKey', undefined);
    succeed(await up('--refresh'));
    expect(await swarm.tasks('shop_web')).toHaveLength(3);
  });

  it('takes the reinstalled machine back, in place of its old entry', async () => {
    const before = (await entries()).map(({ ID }) => ID);
    await machines.recreate(dead);
    expect(nodeChanges(succeed(await up()))).toEqual([`update Node node${dead}`]);
    await expectAsInFile();
    expect((await entries()).filter(({ ID }) => !before.includes(ID))).toHaveLength(1);
  });
});

it('drains and removes a worker that has left the file, without a failed request', async () => {
  const [worker = 0] = withRole('worker');
  roles.delete(worker);
  expect(nodeChanges(await upWithoutFailedRequest())).toEqual([`delete Node node${worker}`]);
  await expectAsInFile();
  expect(await stateOf(worker)).toBe('inactive');
});

it('is recovered from the last of three managers only on request, also after its restart', async () => {
  const { ID, DefaultAddrPool, SubnetSize } = await facts();
  const lost = withRole('manager').filter((number) => number !== swarm.manager);
  await Promise.all(lost.map((number) => machines.disconnect(number)));
  for (const number of lost) roles.delete(number);
  project.set('limits.quorumSeconds', 20);
  expect(fail(await up()).text).toContain('SWARM_ALLOW_QUORUM_LOSS=production');
  await expect(entries()).rejects.toThrow('leader');
  await machines.run(swarm.manager, 'systemctl restart docker');
  succeed(await up('', { SWARM_ALLOW_QUORUM_LOSS: 'production' }));
  expect(await facts()).toMatchObject({ ID, DefaultAddrPool, SubnetSize });
  await expectAsInFile();
  await eventually(async () => {
    expect(await swarm.tasks('shop_web')).toHaveLength(3);
  }, 60);
  expect(changesOf(succeed(await up('--refresh')))).toEqual([]);
});

async function shopNetwork(): Promise<string[]> {
  const format = '{{(index .IPAM.Config 0).Subnet}}\n{{index .Options "com.docker.network.driver.mtu"}}';
  return machines.run(swarm.manager, `docker network inspect shop_default --format '${format}'`);
}

it('is rebuilt for other fixed settings only if that is allowed', async () => {
  const { ID } = await facts();
  // Without `defaultAddressPools`, in whose absence Docker ignores a size.
  project.set('cluster', { subnetSize: 20, mtu: 1400, certificateExpiryHours: 1, snapshotInterval: 1 });
  fail(await project.pulumi('preview'));
  project.set('cluster.protect', false);
  succeed(await up());
  expect((await facts()).ID).not.toBe(ID);
  expect(await shopNetwork()).toEqual([expect.stringMatching(/\/20$/), '1400']);
  await expectAsInFile();
  expect(changesOf(succeed(await project.pulumi('preview --refresh')))).toEqual([]);
});

it('is formed again from its file when no machine is in it any more', async () => {
  await machines.run(swarm.manager, 'docker swarm leave --force');
  project.set('cluster', { defaultAddressPools: ['10.30.0.0/16'], subnetSize: 26, heartbeatPeriodSeconds: 1 });
  succeed(await up('--refresh'));
  expect((await shopNetwork())[0]).toMatch(/^10\.30\..*\/26$/);
  expect((await facts()).Spec).toMatchObject({ Dispatcher: { HeartbeatPeriod: 1e9 } });
  await expectAsInFile();
});
