/** Each key under `cluster` alone, against a real engine: Docker takes some of them only together. */
import { changesOf, Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { fetchText } from '../../support/lab';

const machines = LabMachines.withDocker('clusterkeys', '10.153.0');
let environment: Environment;

const STACKS = { web: { compose: 'test/support/compose/web.yaml', variables: { REPLICAS: '1' } } };

function configure(cluster: object, stacks: object = STACKS): void {
  environment.configure(existingEnvironment([machines.node(1, 'manager')], { cluster, stacks }));
}

const facts = async (): Promise<object> => {
  const [swarm = '', subnet, mtu] = await machines.run(
    1,
    `docker info -f '{{json .Swarm.Cluster}}'
     docker network inspect web_default -f '{{(index .IPAM.Config 0).Subnet}}\n{{index .Options "com.docker.network.driver.mtu"}}'`,
  );
  return { ...(JSON.parse(swarm) as object), subnet, mtu };
};

async function expectWorking(expected: object): Promise<void> {
  expect(await facts()).toMatchObject(expected);
  expect(await fetchText(`http://${machines.get(1).forward}:8080/`)).toContain('<');
  expect(changesOf(succeed(await environment.preview({ refresh: true })))).toEqual([]);
}

beforeAll(async () => {
  await machines.start();
  await machines.boot(1);
  environment = await Environment.create('e2e-cluster-keys', {});
});

afterEach(async () => {
  succeed(await environment.destroy());
});

afterAll(async () => {
  await machines.end();
  environment.forget();
});

it.each<[object, object]>([
  [{ defaultAddressPools: ['10.120.0.0/16'] }, { SubnetSize: 24, subnet: '10.120.1.0/24' }],
  [{ subnetSize: 20 }, { SubnetSize: 20, subnet: '10.160.16.0/20' }],
  [{ dataPathPort: 7789 }, { DataPathPort: 7789 }],
  [{ mtu: 1400 }, { mtu: '1400' }],
  [{ autolock: true }, { Spec: { EncryptionConfig: { AutoLockManagers: true } } }],
  [{ taskHistoryLimit: 0 }, { Spec: { Orchestration: { TaskHistoryRetentionLimit: 0 } } }],
  [{ heartbeatPeriodSeconds: 1 }, { Spec: { Dispatcher: { HeartbeatPeriod: 1e9 } } }],
  [{ certificateExpiryHours: 1 }, { Spec: { CAConfig: { NodeCertExpiry: 3600e9 } } }],
  [{ snapshotInterval: 1 }, { Spec: { Raft: { SnapshotInterval: 1 } } }],
  [{ rotateJoinTokens: 'a' }, { SubnetSize: 24 }],
  [{ protect: false }, { SubnetSize: 24 }],
])('%j alone forms a swarm that has it, and serves', async (cluster, expected) => {
  configure(cluster);
  succeed(await environment.up());
  await expectWorking(expected);
});

it('a swarm with pools and no subnet size is formed again, and serves', async () => {
  const cluster = { defaultAddressPools: ['10.120.0.0/16'] };
  // What releases up to 2900862 sent.
  const request = {
    ListenAddr: '0.0.0.0:2377',
    AdvertiseAddr: machines.get(1).address,
    DefaultAddrPool: ['10.120.0.0/16'],
  };
  await machines.run(
    1,
    `curl -sf --unix-socket /run/docker.sock --json '${JSON.stringify(request)}' http://docker/swarm/init`,
  );
  configure(cluster, { web: { ...STACKS.web, convergeTimeoutSeconds: 5 } });
  expect((await environment.up()).succeeded).toBe(false);
  configure(cluster);
  expect(succeed(await environment.up()).text).toContain('no task on an overlay network can start in it');
  await expectWorking({ SubnetSize: 24, subnet: '10.120.1.0/24' });
});
