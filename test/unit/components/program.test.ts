/** The whole program, from an environment file to registrations, for the environments that come with the project. */
import { RunError } from '@pulumi/pulumi';
import { liveInHome, PRIVATE_KEY } from '../../support/environment-file';
import { keyPairOutputs } from '../../support/machines';
import { byId, deployed, environmentFile, run, runProgram, shown, type Outputs } from '../../support/pulumi/program';
import { record, UNKNOWN, valueOf, type Recording, type RecordOptions } from '../../support/record';

const boards = [0, 1, 2, 3, 4].map((board) => `192.168.1.10${board} ssh-ed25519 AAAA${board}\n`);
liveInHome({ '.ssh/id_ed25519': `${PRIVATE_KEY}mine`, '.ssh/known_hosts': boards.join('') });

describe('the environment dev', () => {
  const dev = environmentFile('dev');
  const https = {
    addresses: ['127.77.0.11'],
    rootCertificate: 'ssh-ed25519 AAAA',
  };
  let recording: Recording<Outputs>;
  beforeAll(async () => {
    recording = await run('dev', dev, { outputs: deployed });
  });

  it('has five machines, three managers among them, and the stack home', () => {
    const nodes = [1, 2, 3, 4, 5].map((number) => recording.get(`Node node${number}`).inputs.role);
    expect(nodes).toEqual(['manager', 'manager', 'manager', 'worker', 'worker']);
    expect(recording.get('Cluster dev').dependsOn).toEqual(
      expect.arrayContaining(['Engine node1', 'Engine node2', 'Engine node3']),
    );
    expect(recording.get('Stack home').inputs).toMatchObject({ name: 'home', clusterId: 'the-swarm' });
    expect(recording.get('local:Command node1-ports').inputs.environment).toMatchObject({
      MACHINE_PORTS: '22 80 443 8080',
    });
  });

  it('deploys stacks once every node has joined, and removes them before any node leaves', () => {
    const joined = [1, 2, 3, 4, 5].map((number) => `Node node${number}`);
    expect(recording.get('Stack home').dependsOn).toEqual(expect.arrayContaining(joined));
  });

  it('has outputs for nodes, endpoints and Docker hosts', async () => {
    const { nodes, managers, endpoints, dockerHost, access } = recording.result;
    const listed = (await valueOf(nodes)) as object[];
    expect(listed).toHaveLength(5);
    expect(listed[0]).toEqual({
      name: 'node1',
      role: 'manager',
      address: '10.77.0.11',
      nodeId: 'id-of-node1',
      labels: { zone: 'a', 'pulumi-swarm.https': 'proxy' },
    });
    expect(await valueOf(managers)).toEqual(['10.77.0.11', '10.77.0.12', '10.77.0.13']);
    const urls = [11, 12, 13, 14, 15].map((last) => `http://127.77.0.${last}/`);
    expect(await valueOf(endpoints)).toEqual({
      home: { httpd: [...urls, 'https://127.77.0.11/'] },
      https: expect.any(Object) as object,
    });
    expect(await valueOf(dockerHost)).toBe('ssh://root@127.77.0.11');
    expect(await valueOf(access)).toEqual({ https });
  });

  it('outputs the unlock key of a swarm with autolock', async () => {
    const { access } = (await run('dev', { ...dev, cluster: { autolock: true } }, { outputs: deployed })).result;
    expect(await valueOf(access)).toEqual({ https, unlockKey: 'SWMKEY-1-of-the-swarm' });
  });

  it('checks all machines in one preflight before any of them is set up', () => {
    const looked = recording.get('Preflight dev').inputs.machines as { name: string; role: string }[];
    expect(looked.map(({ name, role }) => `${name} ${role}`)).toEqual([
      ...['node1 manager', 'node2 manager', 'node3 manager', 'node4 worker', 'node5 worker'],
    ]);
    for (const { name } of looked) {
      expect(recording.get(`Host ${name}`).dependsOn).toContain('Preflight dev');
    }
  });

  it('has no private key in a plain input', () => {
    const { registrations } = recording;
    expect(shown(registrations)).toContain('10.77.0.11');
    expect(shown(registrations)).not.toContain('PRIVATE KEY');
  });

  it('shows in a preview every resource there will be', async () => {
    const preview = await run('dev', dev, { preview: true });
    expect(preview.ids).toEqual(recording.ids);
    const { managers, dockerHost, nodes } = preview.result;
    expect([await valueOf(managers), await valueOf(dockerHost)]).not.toContain(UNKNOWN);
    expect(nodes).toMatchObject([1, 2, 3, 4, 5].map((number) => ({ name: `node${number}` })));
  });

  it('is the same when its nodes are listed in another order', async () => {
    const reordered = { ...dev, nodes: [...dev.nodes].reverse() };
    const after = await run('dev', reordered, { outputs: deployed });
    expect(byId(after)).toEqual(byId(recording));
  });

  it('changes no other node when a worker is added in the middle of the list, which is checked and joins', async () => {
    const added = { name: 'node2b', role: 'worker', address: '10.77.0.20' };
    const more = { ...dev, nodes: [...dev.nodes.slice(0, 2), added, ...dev.nodes.slice(2)] };
    const after = await run('dev', more, { outputs: deployed });
    const ofOthers = (one: Recording<Outputs>) =>
      byId(one)
        .filter(({ id }) => !id.includes('node2b') && id !== 'Preflight dev')
        .map(({ id, inputs }) => [id, inputs]);
    expect(ofOthers(after)).toEqual(ofOthers(recording));
  });
});

describe('the environment odroid', () => {
  const odroid = environmentFile('odroid');

  it('gives no board an address before all pass preflight, and reaches each at its new address afterwards', async () => {
    const network = { gateway: '192.168.1.1', nameservers: ['192.168.1.1'] };
    const hosts = { ...(odroid.hosts as object), network };
    const recording = await run('odroid', { ...odroid, hosts }, { outputs: deployed });
    expect(recording.get('Preflight odroid').dependsOn.filter((id) => !id.startsWith('HostKey '))).toEqual([]);
    for (const { name } of odroid.nodes) {
      expect(recording.get(`StaticAddress ${name}`).dependsOn).toEqual([`HostKey ${name}`, 'Preflight odroid']);
      expect(recording.get(`Host ${name}`).dependsOn).toContain(`StaticAddress ${name}`);
      for (const later of [`Host ${name}-members`, `Engine ${name}`]) {
        expect(recording.get(later).dependsOn).toContain(`Host ${name}`);
      }
    }
  });

  it('makes a swarm of five boards with one manager, and makes or removes no board', async () => {
    const recording = await run('odroid', odroid, { outputs: deployed });
    expect(recording.ids.filter((id) => id.startsWith('local:Command'))).toEqual([]);
    expect(recording.ids.filter((id) => id.startsWith('Node '))).toHaveLength(5);
    expect(recording.get('Node c2-swarm-00').inputs).toMatchObject({ role: 'manager', address: '192.168.1.100' });
    expect(recording.get('HostKey c2-swarm-04').inputs).toMatchObject({
      connection: { host: '192.168.1.104' },
      known: ['ssh-ed25519 AAAA4'],
    });
    expect(recording.get('Engine c2-swarm-04').inputs.connection).toMatchObject({
      host: '192.168.1.104',
      hostKey: 'the host key of c2-swarm-04',
    });
    expect(recording.get('Engine c2-swarm-00').inputs.packages).toBeUndefined();
  });
});

describe('the environment virtualbox', () => {
  const virtualbox = environmentFile('virtualbox');
  const made: RecordOptions['outputs'] = (resource) => ({ ...deployed(resource), ...keyPairOutputs(resource) });
  let recording: Recording<Outputs>;
  beforeAll(async () => {
    recording = await run('virtualbox', virtualbox, { outputs: made });
  });

  it('makes three machines on this computer, with a key of its own, and the stack dataapp', () => {
    expect(recording.ids.filter((id) => id.startsWith('local:Command'))).toEqual([
      'local:Command virtualbox-swarm',
      'local:Command vm-manager',
      'local:Command vm-worker1',
      'local:Command vm-worker2',
    ]);
    expect(recording.get('Node vm-manager').inputs).toMatchObject({ role: 'manager', address: '192.168.56.11' });
    expect(recording.get('Engine vm-worker2').inputs.connection).toMatchObject({
      host: '192.168.56.13',
      hostKey: 'ssh-ed25519 AAAAvm-worker2',
    });
    expect(recording.get('Stack dataapp').inputs).toMatchObject({ name: 'dataapp' });
  });

  it('has no private key in a plain input', () => {
    const { registrations } = recording;
    expect(shown(registrations)).toContain('192.168.56.11');
    expect(shown(registrations)).not.toContain('private key of');
  });

  it('shows in a preview every resource there will be', async () => {
    const preview = await run('virtualbox', virtualbox, { preview: true });
    expect(preview.ids).toEqual(recording.ids);
  });
});

describe('the environment production', () => {
  const production = environmentFile('production');
  let recording: Recording<Outputs>;
  beforeAll(async () => {
    recording = await run('production', production, { outputs: deployed });
  });

  it('makes a swarm of eight servers, each at the address that is chosen on it', () => {
    const nodes = production.nodes.map(({ name }) => recording.get(`Node ${name}`).inputs);
    expect(nodes.map(({ role }) => role)).toEqual([
      ...Array<string>(3).fill('manager'),
      ...Array<string>(5).fill('worker'),
    ]);
    expect(nodes.map(({ availability }) => availability).slice(2, 4)).toEqual(['drain', 'active']);
    expect(nodes[3]).toMatchObject({ address: 'the address of docker04', labels: { function: 'production' } });
    expect(recording.get('Engine docker04').inputs.connection).toMatchObject({ user: 'deploy', sudo: true });
  });

  it('shows in its first preview every resource there will be', async () => {
    const preview = await run('production', production, { preview: true });
    expect(preview.ids).toEqual(recording.ids);
    expect(preview.get('Node docker01').inputs).toMatchObject({ address: UNKNOWN, role: 'manager' });
  });
});

describe('an environment that cannot be used', () => {
  it('stops the program before anything is registered, in one line without a stack trace', async () => {
    const dev = environmentFile('dev');
    const even = { ...dev, nodes: dev.nodes.slice(0, 2) };
    const failure: unknown = await run('dev', even).catch((error: unknown) => error);
    expect(RunError.isInstance(failure)).toBe(true);
    expect((failure as Error).message).toMatch(/^Pulumi\.dev\.yaml: swarm:environment\.nodes: 2 managers: [^\n]*$/);
  });

  it('is refused for a mistyped swarm:environment key', async () => {
    const program = record(() => runProgram(), { environment: 'dev', config: { 'swarm:enviroment': '{}' } });
    await expect(program).rejects.toThrow(
      'Pulumi.dev.yaml: swarm:enviroment: unknown key (the only one is swarm:environment)',
    );
  });

  it('is refused if it has no settings at all', async () => {
    const program = record(() => runProgram(), { environment: 'elsewhere' });
    await expect(program).rejects.toThrow('Pulumi.elsewhere.yaml: swarm:environment: missing');
  });

  it('is refused if it has text in place of settings', async () => {
    const program = record(() => runProgram(), { environment: 'dev', config: { 'swarm:environment': 'five nodes' } });
    await expect(program).rejects.toThrow('Pulumi.dev.yaml: swarm:environment: must be a mapping, not text');
  });
});

describe('the environment aws', () => {
  it('names the URLs that its firewall lets through, and no other port that its stacks publish', async () => {
    const published = [80, 9000].map((port) => ({ published: port, target: 80, protocol: 'tcp', mode: 'ingress' }));
    const outputs: typeof deployed = (resource) => ({
      ...{ privateIp: '10.200.0.5', publicIp: '203.0.113.5', primaryNetworkInterfaceId: 'eni-1' },
      ...deployed(resource),
      services: { httpd: { ports: published } },
    });
    const { endpoints } = (await run('aws', environmentFile('aws'), { outputs })).result;
    expect(await valueOf(endpoints)).toEqual({ home: { httpd: ['http://203.0.113.5/'] } });
  });
});
