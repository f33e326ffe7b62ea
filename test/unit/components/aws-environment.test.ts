/** What a whole environment on AWS hands to the swarm's resources, with Pulumi's mocks. */
import { Environment, type EnvironmentArgs } from '../../../environment';
import { deployed } from '../../support/pulumi/program';
import { record, valueOf, type RecordOptions } from '../../support/record';

const MACHINES = { kind: 'aws', region: 'eu-west-1', sshFrom: ['11.0.0.7/32'], publish: [{ port: 80 }] };
const nodes = ['m1', 'm2', 'm3'].map((name) => ({ name, role: 'manager' }));

/** m1 is stopped. */
const outputs: RecordOptions['outputs'] = (resource) => ({
  ...deployed(resource),
  publicIp: resource.name === 'm1' ? '' : `public-${resource.name}`,
  repoDigest: `site@sha256:${'0'.repeat(64)}`,
});

function deploy(machines: object = {}, more: object = {}) {
  const settings = { machines: { ...MACHINES, ...machines }, nodes, ...more } as EnvironmentArgs;
  return record(() => new Environment('shop', settings, { namePrefix: '' }).outputs, { outputs });
}

it.each(['192.0.2.0/24', '198.51.100.8/29', '203.0.113.7/32'])(
  'the example %s alone in sshFrom is refused',
  async (example) => {
    await expect(deploy({ sshFrom: [example, '10.0.0.0/16'] })).rejects.toThrow(
      `machines.sshFrom: ${example} is an example`,
    );
  },
);

it('a private network alone in sshFrom is refused, also with sshFromAnywhere', async () => {
  await expect(deploy({ sshFrom: ['10.0.0.0/16'], sshFromAnywhere: true })).rejects.toThrow(
    'machines.sshFrom: must contain a network with public IPv4 addresses',
  );
});

it('an example beside a real network in sshFrom is accepted, and the preflight names sshFrom after five minutes', async () => {
  const { inputs } = (await deploy({ sshFrom: ['203.0.113.7/32', '11.0.0.7/32'] })).get('Preflight shop');
  expect(inputs.bootSeconds).toBe(300);
  expect(inputs.unreachableHint).toMatch(/machines\.sshFrom .* cost money until they are deleted: .*down/);
});

it('the outputs give no address for a stopped instance', async () => {
  const { result } = await deploy({}, { stacks: { web: { compose: 'stacks/web/compose.yaml' } } });
  expect(await valueOf(result.dockerHost)).toBe('ssh://swarm@public-m2');
  expect(await valueOf(result.endpoints)).toEqual({ web: { httpd: ['http://public-m2/', 'http://public-m3/'] } });
  expect(await valueOf(result.access.knownHosts)).toBe('public-m2 ssh-ed25519 AAAA\npublic-m3 ssh-ed25519 AAAA\n');
});

it('a machine is a target of the load balancer only while it is a node', async () => {
  const recording = await deploy({ loadBalancer: true });
  expect(recording.get('lb/targetGroupAttachment:TargetGroupAttachment m2-80').dependsOn).toContain('Node m2');
});

it('a stopped builder of images is not taken for this computer, and its login is not checked again', async () => {
  // The mocks need no plugin docker.
  jest.replaceProperty(process, 'env', { ...process.env, PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: '' });
  const images = {
    site: {
      context: 'test/released/environments/image',
      repository: 'example.org/site',
      platforms: { 'linux/arm64': 'm1' },
    },
  };
  const recording = await deploy({}, { images });
  const builder = recording.registrations.find(({ inputs }) => 'disableDockerDaemonCheck' in inputs);
  expect(builder?.inputs.host).toBe('ssh://swarm@stopped-instance.invalid');
  expect(recording.registrations.find(({ id }) => id.endsWith('-login'))?.ignoreChanges).toContain('connection');
});
