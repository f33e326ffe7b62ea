/**
 * A compose file as people have it on their laptop, unedited: `init`, `add` and `up` with the packed package and a sudo
 * login, on two machines. Each key is checked by what the container finds.
 */
import { chmodSync } from 'node:fs';
import * as path from 'node:path';
import { type Keys, withValue } from '../../../config/file/edit';
import { ADD_SUDO_USER, LabMachines } from '../../support/existing';
import { Installation } from '../../support/installation';
import { labKeyFile } from '../../support/lab';
import { labImage } from '../../support/labs/stack-trial';

const FILE = 'Pulumi.production.yaml';

const APPLICATION = {
  'compose.yaml': `name: shop
services:
  web:
    build: .
    container_name: storefront
    init: true
    platform: linux/amd64
    env_file: .env
    ports: ['\${PORT}:80']
    volumes:
      - ./site:/www
      - ./src:/src
      - ./uploads:/uploads
      - ./hello.sh:/hello.sh:ro
      - .env:/app/.env:ro
    mem_limit: 64m
    mem_reservation: 16m
    cpus: 0.5
    pids_limit: 50
    shm_size: 16m
    tmpfs: ['/scratch:rw,noexec,nosuid,size=2m,mode=1770']
    group_add: ['44']
    dns_opt: ['attempts:3']
    security_opt: ['no-new-privileges:true', 'seccomp:unconfined', 'apparmor:unconfined', 'label:disable']
  worker:
    image: ${labImage('httpd:1')}
    init: true
    env_file: .env
  agent:
    image: ${labImage('httpd:1')}
    init: true
    command: httpd -f -p 9100 -h /www
    network_mode: host
networks:
  default: { driver: bridge }
`,
  Dockerfile: `FROM ${labImage('httpd:1')}\nCOPY src /src\n`,
  '.dockerignore': '*\n!src\n',
  '.env': 'PORT=80\nGREETING="Hello there" # to visitors\n',
  'hello.sh': '#!/bin/sh\necho "$GREETING"\n',
  'src/main.txt': 'built in\n',
  'site/index.html': 'first\n',
  'site/css/empty.css': '',
};

const machines = LabMachines.withDocker('own', '10.165.0', '22 80', 768);
const installation = new Installation();

async function command(...args: string[]): Promise<string> {
  const { status, text } = await installation.command(args);
  if (status !== 0) throw new Error(text);
  return text;
}

async function inside(service: string, script: string): Promise<string[]> {
  const { status, text, stdout } = await installation.command([
    'exec',
    'production',
    service,
    '--',
    'sh',
    '-c',
    script,
  ]);
  if (status !== 0) throw new Error(text);
  return stdout.trim().split('\n');
}

function set(keys: Keys, value: unknown): void {
  installation.write(FILE, withValue(installation.read(FILE), ['config', 'swarm:environment', ...keys], value));
}

const page = async (): Promise<string> => (await fetch(`http://${machines.get(1).forward}/`)).text();

beforeAll(async () => {
  await machines.start();
  await Promise.all([machines.boot(1, 2), installation.pack().then(({ file }) => installation.install(file))]);
  await Promise.all([1, 2].map((number) => machines.run(number, ADD_SUDO_USER)));
  for (const [file, text] of Object.entries(APPLICATION)) installation.write(file, text);
  chmodSync(path.join(installation.folder, 'hello.sh'), 0o755);
  await command('init', '--managers', machines.get(1).address);
  set(['ssh'], { user: 'deploy', sudo: true, privateKeyFile: labKeyFile });
  set(['nodes'], [machines.node(1, 'manager'), machines.node(2, 'worker')]);
  set(['engine'], { daemon: { 'insecure-registries': ['registry.lab:5000'] } });
}, 900_000);

afterAll(async () => {
  await machines.end();
  installation.remove();
});

it('`add` asks for the one folder that has no flag, and `up` deploys the file without a warning', async () => {
  const added = await installation.answer(['add', './compose.yaml', '--source', './src'], '\n', /\[content\] $/);
  expect([added.status, added.text]).toEqual([0, expect.stringContaining('port 80/tcp of shop_web: open to anybody')]);
  expect(await command('up', '--yes')).not.toMatch(/warning/);
  expect(await page()).toBe('first\n');
}, 900_000);

it('the container has the limits, groups and privileges of the file', async () => {
  const script = `cd /sys/fs/cgroup; cat memory.max cpu.max pids.max
    busybox grep -E '^(Groups|NoNewPrivs|Seccomp):' /proc/self/status | busybox xargs -n 9
    busybox grep -o attempts:3 /etc/resolv.conf | busybox head -1
    busybox grep -E ' /(dev/shm|scratch) ' /proc/mounts | busybox grep -o 'size=[0-9]*k' | busybox sort
    busybox stat -c %a /scratch`;
  expect(await inside('shop_web', script)).toEqual([
    String(64 * 2 ** 20),
    '50000 100000',
    '50',
    'Groups: 0 44 NoNewPrivs: 1 Seccomp: 0',
    'attempts:3',
    'size=16384k',
    'size=2048k',
    '1770',
  ]);
});

it('content hides the image’s folder and is read-only, and a mounted script runs with the values of env_file', async () => {
  const script = `busybox find /www -type f | busybox sort; busybox wc -c </www/css/empty.css
    (: >/www/new) 2>&- || echo refused; /hello.sh; cat /src/main.txt; busybox head -1 /app/.env`;
  expect(await inside('shop_web', script)).toEqual([
    '/www/css/empty.css',
    '/www/index.html',
    '0',
    'refused',
    'Hello there',
    'built in',
    'PORT=80',
  ]);
  expect(await machines.run(1, 'docker secret ls --format {{.Name}}')).toEqual([expect.stringMatching(/^shop_\.env-/)]);
});

it('other services reach one by its container_name, and one on the host’s network listens on its node', async () => {
  expect(await inside('shop_worker', 'wget -qO- http://storefront/')).toEqual(['first']);
  const listening = await Promise.all([1, 2].map((number) => machines.run(number, 'ss -Hltn sport = :9100')));
  expect(listening.flat()).toHaveLength(1);
});

it('changed content is released, the data stays, and there is no drift', async () => {
  await inside('shop_web', 'echo kept >/uploads/a');
  installation.write('site/index.html', 'second\n');
  expect(await command('up', '--yes')).toContain(
    'configs.site/index.html: content changes (tasks of web are replaced)',
  );
  expect([await page(), await inside('shop_web', 'cat /uploads/a')]).toEqual(['second\n', ['kept']]);
  expect(await command('volumes')).toMatch(/shop_folder-uploads .*pinned/);
  await command('drift');
}, 600_000);
