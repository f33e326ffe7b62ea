import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import * as pulumi from '@pulumi/pulumi';
import { ComposeStack, urlsOf, type ComposeStackArgs } from '../../../components/stacks';
import { contentBytes } from '../../../core/compose/objects/content';
import { managerAt } from '../../support/machines';
import { record, secret, UNKNOWN, valueOf } from '../../support/record';

const compose = `
services:
  web:
    image: \${IMAGE}
    configs: [settings]
    secrets: [password, token]
configs:
  settings: { file: settings.conf }
secrets:
  password: { file: password.txt }
  token: {}
`;

let folder: string;
beforeAll(() => {
  folder = fs.mkdtempSync(path.join(os.tmpdir(), 'stack-'));
  fs.writeFileSync(path.join(folder, 'compose.yaml'), compose);
  fs.writeFileSync(path.join(folder, 'settings.conf'), 'colour = blue\n');
  fs.writeFileSync(path.join(folder, 'password.txt'), 'hunter2');
});
afterAll(() => {
  fs.rmSync(folder, { recursive: true });
});

const services = { web: { ports: [{ published: 80, target: 80, protocol: 'tcp', mode: 'ingress' }] } };

function stack(more: Partial<ComposeStackArgs> = {}): ComposeStack {
  return new ComposeStack('home', {
    clusterId: 'the-swarm',
    compose: path.join(folder, 'compose.yaml'),
    variables: { IMAGE: 'registry.lab:5000/swarm/httpd:1' },
    secrets: { token: pulumi.secret('abc') },
    managers: [managerAt('node1', '10.0.0.1')],
    endpoints: [{ address: '10.0.0.1' }, { address: pulumi.output('10.0.0.2') }],
    ...more,
  });
}

describe('a compose stack', () => {
  it('is given the logins of the registries that its images come from, as secrets, and no others', async () => {
    const word = pulumi.secret('the word');
    const registries = {
      'registry.lab:5000': { username: 'puller', password: word },
      'other.lan': { username: 'nobody', password: word },
    };
    const recording = await record(() => stack({ registries }), { outputs: () => ({ services }) });
    expect(recording.get('Stack home').inputs.registries).toEqual(
      secret({ 'registry.lab:5000': { username: 'puller', password: 'the word' } }),
    );
    const other = await record(() => stack({ registries, variables: { IMAGE: 'httpd' } }), {
      outputs: () => ({ services }),
    });
    expect(other.get('Stack home').inputs).not.toHaveProperty('registries');
  });

  it('is deployed as its file says, with the contents of the files beside it', async () => {
    const recording = await record(stack, { outputs: () => ({ services }) });
    const { inputs, parent } = recording.get('Stack home');
    expect(parent).toBe('stacks:ComposeStack home');
    expect(inputs).toEqual({
      clusterId: 'the-swarm',
      name: 'home',
      compose,
      file: path.join(folder, 'compose.yaml'),
      variables: { IMAGE: 'registry.lab:5000/swarm/httpd:1' },
      configs: { settings: 'colour = blue\n' },
      secrets: secret({ password: 'hunter2', token: 'abc' }),
      managers: [expect.objectContaining({ name: 'node1' })],
    });
  });

  it('is deleted before it is replaced, for any reason, as both have one name', async () => {
    const recording = await record(stack, { outputs: () => ({ services }) });
    expect(recording.get('Stack home').deletedBeforeReplaced).toBe(true);
  });

  it('passes on the content of a binary file unchanged', async () => {
    const bytes = Buffer.from([0, 0xff, 0xfe, 0x80, 10]);
    fs.writeFileSync(path.join(folder, 'keystore.conf'), bytes);
    fs.writeFileSync(path.join(folder, 'binary.yaml'), compose.replace('settings.conf', 'keystore.conf'));
    const binary = path.join(folder, 'binary.yaml');
    const recording = await record(() => stack({ compose: binary }), { outputs: () => ({ services }) });
    const { settings } = recording.get('Stack home').inputs.configs as Record<string, string>;
    expect(contentBytes(settings ?? '')).toEqual(bytes);
  });

  it('marks a secret variable as secret, and nothing else', async () => {
    const variables = { IMAGE: 'httpd:1', PASSWORD: pulumi.secret('hunter2') };
    const recording = await record(() => stack({ variables }), { outputs: () => ({ services }) });
    expect(recording.get('Stack home').inputs.variables).toEqual({ IMAGE: 'httpd:1', PASSWORD: secret('hunter2') });
  });

  it('lists the URLs that answer, as plain values', async () => {
    const { result } = await record(stack, { outputs: () => ({ services }) });
    expect(await valueOf(result.endpoints)).toEqual({ web: ['http://10.0.0.1/', 'http://10.0.0.2/'] });
  });

  it('passes on in a preview what is known of it', async () => {
    const recording = await record(() => stack({ clusterId: pulumi.unknown as pulumi.Output<string> }), {
      preview: true,
    });
    expect(recording.get('Stack home').inputs).toMatchObject({
      clusterId: UNKNOWN,
      name: 'home',
      compose,
      configs: { settings: 'colour = blue\n' },
    });
    expect(await valueOf(recording.result.endpoints)).toBe(UNKNOWN);
  });

  it('fails with the name of a missing compose file', async () => {
    await record(() => {
      expect(() => stack({ compose: '/nowhere/compose.yaml' })).toThrow(
        /^stack home: \/nowhere\/compose\.yaml: no such file$/,
      );
    });
  });
});

describe('the URLs of services', () => {
  const port = (published: number, more = {}) =>
    ({ published, target: 80, protocol: 'tcp', mode: 'ingress', ...more }) as const;

  const at = (...addresses: string[]) => addresses.map((address) => ({ address }));

  it('are one for each port and address, in the order of ports and addresses', () => {
    expect(urlsOf({ web: { ports: [port(8080), port(80)] } }, at('10.0.0.2', '10.0.0.1'))).toEqual({
      web: ['http://10.0.0.2/', 'http://10.0.0.1/', 'http://10.0.0.2:8080/', 'http://10.0.0.1:8080/'],
    });
  });

  it('leave out ports that a browser wouldn’t reach at a node’s address', () => {
    const ports = [port(53, { protocol: 'udp' }), port(9100, { mode: 'host' }), port(80, { published: undefined })];
    expect(urlsOf({ dns: { ports }, worker: { ports: [] } }, at('10.0.0.1'))).toEqual({});
  });

  it('leave out ports that are not let through to an address', () => {
    const services = { web: { ports: [port(80), port(8080)] }, admin: { ports: [port(9000)] } };
    const endpoints = [
      { address: '203.0.113.5', openPorts: [80] },
      { address: '10.0.0.2', openPorts: [8080, 53] },
    ];
    expect(urlsOf(services, endpoints)).toEqual({ web: ['http://203.0.113.5/', 'http://10.0.0.2:8080/'] });
  });

  it('are named once where one address answers for many nodes, as that of a load balancer does', () => {
    const balancer = at('lb.example.org', 'lb.example.org');
    expect(urlsOf({ web: { ports: [port(80)] } }, balancer)).toEqual({ web: ['http://lb.example.org/'] });
  });

  it('have tcp:// for a database, by the port in its container', () => {
    const services = {
      db: { ports: [port(15_432, { target: 5432 })] },
      queue: { ports: [port(5672, { target: 5672 }), port(15_672, { target: 15_672 })] },
      web: { ports: [port(3306)] },
    };
    expect(urlsOf(services, at('10.0.0.1'))).toEqual({
      db: ['tcp://10.0.0.1:15432'],
      queue: ['tcp://10.0.0.1:5672', 'http://10.0.0.1:15672/'],
      web: ['http://10.0.0.1:3306/'],
    });
  });

  it('have IPv6 addresses in brackets', () => {
    expect(urlsOf({ web: { ports: [port(80)] } }, at('fd00::1'))).toEqual({ web: ['http://[fd00::1]/'] });
  });
});
