import * as pulumi from '@pulumi/pulumi';
import { parse } from 'yaml';
import { runPreflight, prepareHosts } from '../../../components/hosts';
import { AwsMachineFactory, IMAGES, type AwsNetworkArgs } from '../../../components/machines/aws';
import { userData } from '../../../components/machines/aws/machine';
import { KeyPair } from '../../../components/resources';
import { preflightOf } from '../../support/machines';
import { record, secret, Secret, UNKNOWN, valueOf, type RecordOptions } from '../../support/record';

const NETWORK: AwsNetworkArgs = {
  environment: 'test',
  region: 'eu-central-1',
  zones: ['a', 'b', 'c'],
  machines: ['node1'],
  vpc: { cidr: '10.200.0.0/16' },
  publicAddresses: true,
  sshFrom: ['203.0.113.0/24'],
  publish: [{ port: 80, protocol: 'tcp', from: ['0.0.0.0/0'] }],
  dataPathPort: 4789,
  memberServices: [],
  loadBalancer: false,
  sharedFiles: false,
};

const deployed: RecordOptions['outputs'] = ({ type, name, inputs }) => ({
  privateIp: '10.200.0.5',
  publicIp: '203.0.113.5',
  primaryNetworkInterfaceId: `interface of ${name}`,
  dnsName: 'dns.example.org',
  ...(type === 'swarm:index:KeyPair' && {
    publicKey: `ssh-ed25519 ${name}`,
    privateKey: pulumi.secret(`key of ${name}`),
  }),
  ...(type === 'aws:ec2/keyPair:KeyPair' && { keyName: 'aws-1234567' }),
  ...(type === 'aws:ec2/instance:Instance' && { availabilityZone: 'eu-central-1a', ...inputs }),
});

type Role = 'manager' | 'worker';

function makeMachine(role: Role = 'manager', network: Partial<AwsNetworkArgs> = {}) {
  const factory = new AwsMachineFactory();
  const machine = factory.create({
    name: 'node1',
    role,
    zone: 'a',
    instanceType: 't4g.small',
    image: IMAGES['debian-13'],
    disk: { size: 30, type: 'gp3' },
    network: { ...NETWORK, ...network },
  });
  machine.afterJoin?.(new KeyPair('stands-for-node', { comment: '' }));
  return { machine, access: factory.access };
}

const recorded = (...of: Parameters<typeof makeMachine>) => record(() => makeMachine(...of), { outputs: deployed });

const INSTANCE = 'ec2/instance:Instance node1';
const MANAGERS = 'ec2/networkInterfaceSecurityGroupAttachment:NetworkInterfaceSecurityGroupAttachment node1';

describe('a machine on AWS', () => {
  it('is reached at its public address, as a dedicated user, with the host key that was made for it', async () => {
    const { connection, address, endpoint } = (await recorded()).result.machine;
    const { host, hostKey, privateKey, instanceId, ...plain } = connection;
    expect(await valueOf(instanceId)).toBe('node1-id');
    expect(plain).toEqual({ port: 22, user: 'swarm', sudo: true });
    expect([await valueOf(host), await valueOf(hostKey)]).toEqual(['203.0.113.5', 'ssh-ed25519 node1']);
    expect(await valueOf(privateKey)).toEqual(secret('key of aws'));
    expect([await valueOf(address), await valueOf(endpoint)]).toEqual(['10.200.0.5', '203.0.113.5']);
  });

  it('is reached at its private address if it has no public one', async () => {
    const vpc = { id: 'vpc-1', subnets: { a: 'subnet-1' } };
    const recording = await recorded('manager', { vpc, publicAddresses: false });
    expect(await valueOf(recording.result.machine.connection.host)).toBe('10.200.0.5');
    expect(recording.get(INSTANCE).inputs).toMatchObject({ associatePublicIpAddress: false, subnetId: 'subnet-1' });
  });

  it('has secret user data, as that contains a private key', async () => {
    const { inputs } = (await recorded()).get(INSTANCE);
    expect(inputs.userData).toBeInstanceOf(Secret);
    expect(JSON.stringify({ ...inputs, userData: undefined })).not.toContain('key of');
  });

  it('depends on its routes and firewall rules, so that it is reachable from creation to deletion', async () => {
    const recording = await recorded();
    const needed = recording.ids.filter((id) => /(Route|RouteTableAssociation|IngressRule|EgressRule) aws/.test(id));
    expect(needed).toHaveLength(12);
    expect(recording.get(INSTANCE).dependsOn).toEqual(expect.arrayContaining(needed));
  });

  it('is in the managers’ security group only while it is a manager', async () => {
    const [manager, worker] = [await recorded('manager'), await recorded('worker')];
    expect(manager.get(MANAGERS).inputs).toEqual({
      networkInterfaceId: 'interface of node1',
      securityGroupId: 'aws-managers-id',
    });
    expect(worker.ids).not.toContain(MANAGERS);
    expect(worker.get(INSTANCE)).toEqual(manager.get(INSTANCE));
  });

  it('is connected to as a manager only once other managers can reach it', async () => {
    const first = () => preflightOf(makeMachine('manager').machine);
    const { valuesFrom } = (await record(first, { outputs: deployed })).get('Preflight test');
    expect(valuesFrom.machines).toContain(MANAGERS);
  });

  it('gets extra connection attempts for its boot, but only at the first contact', async () => {
    const program = () => {
      const declared = [{ name: 'node1', role: 'worker' as const, machine: makeMachine().machine }];
      const { preflight, machines } = runPreflight('test', declared, {});
      prepareHosts('test', machines, { preflight, settings: {}, managers: [] });
    };
    const recording = await record(program, { outputs: deployed });
    const [met] = recording.get('Preflight test').inputs.machines as [{ connection: object }];
    expect(met.connection).toMatchObject({ dialErrorLimit: 40 });
    expect(recording.get('Engine node1').inputs.connection).not.toHaveProperty('dialErrorLimit');
  });

  it('is neither stopped nor replaced for another image, type, zone or login, nor after it was stopped', async () => {
    const { ignoreChanges } = (await recorded()).get(INSTANCE);
    const fixed = ['ami', 'associatePublicIpAddress', 'instanceType', 'keyName', 'subnetId', 'userData'];
    expect(ignoreChanges).toEqual(expect.arrayContaining(fixed));
  });

  it('shows its settings in a preview', async () => {
    const preview = await record(() => makeMachine(), { preview: true });
    expect(preview.ids).toEqual((await recorded()).ids);
    expect(await valueOf(preview.result.machine.address)).toBe(UNKNOWN);
  });

  it('gets a warning if it differs from the file, as changes only apply to new machines', async () => {
    const warn = jest.spyOn(pulumi.log, 'warn').mockResolvedValue();
    const older: RecordOptions['outputs'] = (resource) => ({
      ...deployed(resource),
      ...(resource.name === 'node1' && { availabilityZone: 'eu-central-1b', instanceType: 't3.small' }),
    });
    await record(() => makeMachine(), { outputs: older });
    const fix = 'to change it, replace the node by one with another name';
    expect(warn.mock.calls.map(([message]) => message)).toEqual([
      `node1 has zone eu-central-1b, not eu-central-1a; ${fix}`,
      `node1 has instance type t3.small, not t4g.small; ${fix}`,
    ]);
  });

  it('gets no warning if it matches the file', async () => {
    const warn = jest.spyOn(pulumi.log, 'warn').mockResolvedValue();
    await recorded();
    expect(warn).not.toHaveBeenCalled();
  });
});

describe('machines on AWS together', () => {
  it('accept the one key that is made for them, and have host keys that are known beforehand', async () => {
    const { access, machine } = (await recorded()).result;
    expect(await valueOf(access?.privateKey)).toEqual(secret('key of aws'));
    expect(await valueOf(machine.knownHost)).toBe('203.0.113.5 ssh-ed25519 node1');
    expect(await valueOf(access?.knownHosts)).toBe('203.0.113.5 ssh-ed25519 node1\n');
  });

  it('accept published ports only from the load balancer, if there is one', async () => {
    const recording = await recorded('worker', { loadBalancer: true });
    expect(await valueOf(recording.result.machine.endpoint)).toBe('dns.example.org');
    const open = recording.registrations.filter(({ inputs }) => inputs.fromPort === 80);
    expect(
      open.map(({ inputs }) => [inputs.securityGroupId, inputs.cidrIpv4 ?? inputs.referencedSecurityGroupId]),
    ).toEqual([
      ['aws-load-balancer-id', '0.0.0.0/0'],
      ['aws-members-id', 'aws-load-balancer-id'],
    ]);
    expect(recording.get('lb/targetGroupAttachment:TargetGroupAttachment node1-80').inputs).toMatchObject({
      targetId: 'node1-id',
    });
  });

  it('hide the client from the nodes behind an internal load balancer, so that a node can reach itself', async () => {
    const setting = async (publicAddresses: boolean): Promise<unknown> => {
      const recording = await recorded('worker', { loadBalancer: true, publicAddresses });
      return recording.get('lb/targetGroup:TargetGroup aws-80').inputs.preserveClientIp;
    };
    expect([await setting(false), await setting(true)]).toEqual(['false', undefined]);
  });

  it('get a load balancer after its subnets are routed to the internet, and never two for the same ports', async () => {
    const recording = await recorded('worker', { loadBalancer: true });
    const { dependsOn, deletedBeforeReplaced } = recording.get('lb/loadBalancer:LoadBalancer aws');
    const routes = recording.ids.filter((id) => /:(Route|RouteTableAssociation) aws/.test(id));
    expect(routes).toHaveLength(4);
    expect(dependsOn).toEqual(expect.arrayContaining(routes));
    expect(deletedBeforeReplaced).toBe(true);
  });

  it('get no new VPC, subnets or routes in an existing VPC', async () => {
    const recording = await recorded('worker', { vpc: { id: 'vpc-1', subnets: { a: 'subnet-1' } } });
    const kinds = recording.ids.map((id) => id.replace(/^.*:(\w+) .*$/, '$1'));
    expect(kinds.filter((kind) => /^(Vpc|Subnet|Route.*|InternetGateway)$/.test(kind))).toEqual([]);
    expect(recording.get('ec2/securityGroup:SecurityGroup aws-members').inputs.vpcId).toBe('vpc-1');
  });

  it('open SSH and NFS to each other on request, and to nobody else', async () => {
    const sources = async (network: Partial<AwsNetworkArgs>) =>
      (await recorded('worker', network)).registrations
        .filter(({ inputs }) => inputs.fromPort === 22 || inputs.fromPort === 2049)
        .map(
          ({ inputs }) => `${String(inputs.fromPort)} ${String(inputs.cidrIpv4 ?? inputs.referencedSecurityGroupId)}`,
        )
        .sort();
    expect(await sources({})).toEqual(['22 203.0.113.0/24']);
    const among = ['2049 aws-members-id', '22 203.0.113.0/24', '22 aws-members-id'];
    expect(await sources({ memberServices: ['ssh', 'nfs'] })).toEqual(among);
  });

  it('get a shared file system on request, open to members only', async () => {
    const recording = await recorded('worker', { sharedFiles: true });
    expect(await valueOf(recording.result.access?.sharedFiles?.server)).toBe('dns.example.org');
    const [rule] = recording.registrations.filter(({ inputs }) => inputs.fromPort === 2049);
    expect(rule?.inputs).toMatchObject({ referencedSecurityGroupId: 'aws-members-id', ipProtocol: 'tcp' });
  });

  it('mount it where no server is named, once it has a target in every zone and lets members in', async () => {
    const program = () => {
      const { machine, access } = makeMachine('worker', { sharedFiles: true });
      const nfs = { exports: [], mounts: [{ source: '/', target: '/mnt/share', options: [] }] };
      const { preflight, machines } = runPreflight('test', [{ name: 'node1', role: 'worker' as const, machine }], {});
      prepareHosts('test', machines, { preflight, settings: { nfs }, managers: [], files: access?.sharedFiles });
    };
    const { inputs, valuesFrom } = (await record(program, { outputs: deployed })).get('Host node1');
    const mounts = [{ source: '/', target: '/mnt/share' }];
    expect(inputs.nfs).toMatchObject({ mounts, service: { server: 'dns.example.org' } });
    expect(JSON.stringify(inputs.nfs)).toContain('"nfsvers=4.1","rsize=1048576"');
    const targets = ['a', 'b', 'c'].map((zone) => `efs/mountTarget:MountTarget aws-${zone}`);
    const rule = 'vpc/securityGroupIngressRule:SecurityGroupIngressRule aws';
    expect(valuesFrom.nfs).toEqual(expect.arrayContaining([...targets, rule]));
  });
});

describe('the user data of a machine on AWS', () => {
  const keys = { publicKey: 'ssh-ed25519 AAAA node1', privateKey: '-----BEGIN "KEY": \\-----\n# one\n%two\n' };

  it('is valid for cloud-init, whatever a key looks like', () => {
    const text = userData(keys);
    expect(text).toMatch(/^#cloud-config\n/);
    expect(parse(text)).toMatchObject({
      user: { name: 'swarm', groups: ['docker'] },
      ssh_pwauth: false,
      ssh_deletekeys: true,
      ssh_keys: { ed25519_private: keys.privateKey, ed25519_public: keys.publicKey },
    });
  });

  it('leaves the machine no host key but the known one', () => {
    expect((parse(userData(keys)) as { write_files: unknown }).write_files).toEqual([
      { path: '/etc/ssh/sshd_config.d/10-host-key.conf', content: 'HostKey /etc/ssh/ssh_host_ed25519_key\n' },
    ]);
  });
});
