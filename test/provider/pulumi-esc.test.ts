/**
 * Secrets from Pulumi ESC, with plain Pulumi, a simulated machine, and a mock of Pulumi Cloud without a route out.
 * @steps
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { connect, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { createInterface } from 'node:readline';
import { pipeline } from 'node:stream';
import { stringify } from 'yaml';
import { merge } from '../../config/file/merge';
import { isRecord, mapValues } from '../../core/records';
import { certificateFiles } from '../support/https/recorded-certificates';
import { needs } from '../support/needs';
import { projectRoot } from '../support/plugin';
import { machinesForPulumi } from '../support/simulation/for-pulumi';
import type { ReachableMachine } from '../support/simulation/lan';

needs('namespaces', 'ip');

/** Texts that contain this are secrets in ESC. */
const SECRET = /hunter2|PRIVATE KEY/;
const SITE = 'shop.example.org';
const COMPOSE = `services:
  web:
    image: app:1
    environment: { URL: 'postgres://shop:\${PASSWORD}@db' }
    secrets: [token]
    deploy: { replicas: '\${REPLICAS:-1}' }
secrets: { token: {} }
`;

const { simulation, lan } = machinesForPulumi();
const folder = mkdtempSync(path.join(tmpdir(), 'esc-'));
const { certificateFile, privateKey } = certificateFiles(folder, 'own');
const mock = ['--import', 'tsx', 'test/support/pulumi/pulumi-cloud.ts', path.join(folder, 'esc.json')];
const cloud = spawn('unshare', ['--net', process.execPath, ...mock], {
  cwd: projectRoot,
  stdio: ['pipe', 'pipe', 'inherit'],
});
const NAMESPACE = `--net=/proc/${String(cloud.pid)}/ns/net`;
let servers: Record<string, string>;
let relays: Server[] = [];

const SECRETS = {
  ssh: { privateKey: lan.clientKey.private },
  registries: { 'images.example.org': { password: 'hunter2-registry' } },
  backup: {
    repository: 'rest:https://shop:hunter2-repository@backups.example.org/',
    password: 'hunter2-backup',
    credentials: { AWS_SECRET_ACCESS_KEY: 'hunter2-storage' },
    onFailure: 'https://alarms.example.org/hunter2-failure',
    onSuccess: 'https://alarms.example.org/hunter2-success',
  },
  https: { sites: { [SITE]: { privateKey, users: { ada: 'hunter2-of-the-site' } } } },
  stacks: { shop: { variables: { PASSWORD: 'hunter2-variable' }, secrets: { token: 'hunter2-token' } } },
};

function write(file: string, text: string): void {
  writeFileSync(path.join(folder, file), text);
}

/** Encodes a value as ESC does (pulumi, sdk/go/common/esc/value.go). */
function escValue(value: unknown): object {
  if (Array.isArray(value)) return { value: value.map(escValue) };
  if (isRecord(value)) return { value: mapValues(value, escValue) };
  return { value, secret: typeof value === 'string' && SECRET.test(value) };
}

/** Runs Pulumi while ESC has {@link SECRETS} and further settings. @returns all its output */
function pulumi(line: string, settings: object = {}): Promise<{ hasFailed: boolean; text: string }> {
  const pulumiConfig = escValue({ 'swarm:environment': merge([SECRETS, settings]) });
  write('esc.json', JSON.stringify({ properties: { pulumiConfig } }));
  // The stack is not in the user's default organization.
  const login = { PULUMI_ACCESS_TOKEN: 'bob,acme', PULUMI_SKIP_UPDATE_CHECK: 'true' };
  const env = { PATH: process.env.PATH, HOME: folder, ...servers, ...login };
  return new Promise((resolve) => {
    execFile('nsenter', [NAMESPACE, 'pulumi', ...line.split(' ')], { cwd: folder, env }, (error, stdout, stderr) => {
      if (process.env.E2E_VERBOSE) process.stderr.write(stdout + stderr);
      resolve({ hasFailed: error !== null, text: stdout + stderr });
    });
  });
}

/** Makes a machine reachable in the mock's namespace, by a socket that a process there opens and hands over. */
async function relayTo({ host, port }: ReachableMachine): Promise<Server> {
  const script = `const server = net.createServer().listen(${port}, '${host}', () => process.send('', server, () => server.close()))`;
  const child = spawn('nsenter', [NAMESPACE, process.execPath, '-e', script], {
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  const [, server] = (await once(child, 'message')) as [string, Server];
  return server.on('connection', (socket) => {
    pipeline(socket.setNoDelay(), connect({ host, port, noDelay: true }), socket, () => undefined);
  });
}

beforeAll(async () => {
  const [line] = (await once(createInterface(cloud.stdout), 'line')) as [string];
  servers = JSON.parse(line) as typeof servers;
  simulation.addMachines(1);
  await lan.connect();
  relays = await Promise.all(lan.machines.map(relayTo));
  const environment = {
    machines: { kind: 'existing' },
    nodes: lan.machines.map((machine) => ({ ...machine, role: 'manager' })),
    registries: { 'images.example.org': { username: 'shop' } },
    https: { sites: { [SITE]: { service: 'shop_web:80', certificateFile } } },
    stacks: { shop: { compose: 'compose.yaml' } },
  };
  const runtime = { name: 'nodejs', options: { typescript: false } };
  const plugins = { providers: [{ name: 'swarm', path: path.join(projectRoot, 'provider') }] };
  symlinkSync(path.join(projectRoot, 'node_modules'), path.join(folder, 'node_modules'));
  write('Pulumi.yaml', stringify({ name: 'shop', runtime, plugins }));
  write('index.js', `module.exports = require(${JSON.stringify(path.join(projectRoot, 'program.js'))});`);
  write('compose.yaml', COMPOSE);
  write('Pulumi.home.yaml', stringify({ environment: ['shop/home'], config: { 'swarm:environment': environment } }));
  await pulumi('stack init acme/home');
});
afterAll(() => {
  for (const relay of relays) relay.close();
  cloud.stdin.end();
  rmSync(folder, { recursive: true });
});

it('reach the swarm beside a plain setting, and are neither printed nor readable in the state', async () => {
  const up = await pulumi('up --yes --skip-preview --diff', {
    stacks: { shop: { services: { web: { image: 'app:2' } } } },
  });
  expect(up).toEqual({ hasFailed: false, text: expect.not.stringMatching(SECRET) as string });
  expect(up.text).not.toContain('Pulumi ESC');
  const web = [...simulation.swarm.workload.services.values()].find(({ Spec }) => Spec.Name === 'shop_web');
  expect(web?.Spec.TaskTemplate.ContainerSpec?.Env).toEqual(['URL=postgres://shop:hunter2-variable@db']);
  const { text: state } = await pulumi('stack export');
  expect(state).toContain('app:2');
  expect(state).not.toMatch(SECRET);
});

it('are in no diff, with neither the old value nor the new', async () => {
  const changed = JSON.parse(JSON.stringify(SECRETS).replaceAll('hunter2-', 'hunter2-new-')) as object;
  const preview = await pulumi('preview --diff', changed);
  expect(preview).toEqual({ hasFailed: false, text: expect.not.stringMatching(SECRET) as string });
  expect(preview.text).toMatch(/~ swarm:index:Stack/);
});

it('are not quoted if they are invalid', async () => {
  const { text } = await pulumi('preview', {
    backup: { onFailure: 'hunter2 is no URL' },
    https: { sites: { [SITE]: { privateKey: 'hunter2 is no key' } } },
    stacks: { shop: { variables: { REPLICAS: 'hunter2 is no number' } } },
  });
  for (const key of ['onFailure', 'privateKey', 'replicas']) expect(text).toContain(`.${key}: `);
  expect(text).not.toMatch(SECRET);
});

it('are refused at keys that are stored as plain text', async () => {
  const { hasFailed, text } = await pulumi('up --yes --skip-preview', {
    engine: { daemon: { 'registry-mirrors': ['https://one.example.org', 'https://ada:hunter2@two.example.org'] } },
    https: { sites: { [SITE]: { headers: { 'X-Token': 'hunter2-header' } } } },
  });
  expect([...new Set(text.match(/(?<=environment\.)\S+(?=: would be shown in plain text)/g))]).toEqual([
    'engine.daemon.registry-mirrors[1]',
    `https.sites["${SITE}"].headers.X-Token`,
  ]);
  expect(hasFailed).toBe(true);
  expect(text + (await pulumi('stack export')).text).not.toMatch(SECRET);
});
