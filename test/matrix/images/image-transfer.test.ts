/**
 * Builds and copies between real engines, without Pulumi. node1 has Docker 26 and node4 Docker 20.10, both with the older image
 * store; node2 and node3 have Docker 29 with containerd's. The sshd of node2 forwards nothing.
 * @steps
 */
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { tagOfSource } from '../../../core/docker/build/image-source';
import { type Build, buildImage } from '../../../operations/images/build';
import { Original } from '../../../operations/images/transfer/copy';
import { makeDocker29Repository } from '../../support/hosts/docker-repository';
import { LabMachines } from '../../support/existing';
import { lab } from '../../support/lab';
import { LabServices } from '../../support/labs/lab-services';
import { labImage } from '../../support/labs/stack-trial';
import { contextOf } from '../../support/provider/swarm';

const [LAB, SUBNET] = ['imagetransfer', '10.96.3'];
const NODES = [1, 2, 3, 4];
const LARGE = 20e6;
/** The older image store has other rules for layers below 10 MB. */
const MEDIUM = 8e6;
const FROM = `FROM ${labImage('httpd:1')}`;

const folder = fs.mkdtempSync(path.join(tmpdir(), 'image-transfer-'));
const machines = new LabMachines(LAB, SUBNET, '22', 768);
const services = new LabServices(LAB, SUBNET);

const logIn = (number: number) => machines.shell.logIn(machines.get(number));
const onAll = (command: string): Promise<string[]> =>
  Promise.all(NODES.map(async (number) => (await machines.run(number, command)).join(' ')));
const run = (image: string, command: string): string => `docker run --rm --network none ${image} ${command}`;

function write(file: string, content: string | Buffer): void {
  fs.mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
  fs.writeFileSync(path.join(folder, file), content);
}

async function build(builder: number, name: string, more: Partial<Build> = {}): Promise<string> {
  const source = { context: path.join(folder, name), ...more };
  const wanted = { image: `localhost:0/${name}:${tagOfSource(source)}`, ...source, seconds: 300, cacheGigabytes: 5 };
  await buildImage(await logIn(builder), wanted, () => Promise.resolve('no package'), contextOf('test'));
  return wanted.image;
}

/** Copies with new logins, as a new run does. @returns what it has said */
async function copy(image: string, from: number, to = NODES.filter((number) => number !== from)): Promise<string> {
  await machines.shell.close();
  machines.shell.renew();
  const context = contextOf('test');
  const original = new Original(await logIn(from), image, 300);
  await Promise.all(to.map(async (number) => original.copyTo(await logIn(number), context))).finally(() =>
    original.close(),
  );
  return context.said.join('\n');
}

/** Returns the bytes that each machine's engine has read, from files and sockets. */
async function bytesRead(): Promise<number[]> {
  const command = "for pid in $(pidof dockerd containerd); do sed -n 's/^rchar: //p' /proc/$pid/io; done";
  return (await onAll(command)).map((counts) => counts.split(' ').reduce((sum, count) => sum + Number(count), 0));
}

beforeAll(async () => {
  write('app/Dockerfile', `${FROM}\nCOPY large /\nCOPY medium /\nCOPY page /\n`);
  write('app/large', randomBytes(LARGE));
  write('app/medium', randomBytes(MEDIUM));
  makeDocker29Repository(path.join(folder, 'packages'));
  await lab(['prepare', 'systems'], {});
  await machines.start();
  await Promise.all([machines.boot(1, 2, 3), machines.bootSystem(4, 'debian12')]);
  const packages = await services.serveFolder(path.join(folder, 'packages'));
  const install = 'apt-get -qq -y install --no-install-recommends';
  const docker29 = `echo 'deb [trusted=yes] ${packages} ./' >/etc/apt/sources.list.d/docker.list
    apt-get -qq update && ${install} docker-ce docker-ce-cli containerd.io`;
  const scripts = [
    `${install} docker.io docker-cli docker-buildx`,
    `${docker29} && dpkg-deb -x /srv/packages/trixie/docker-buildx_*.deb /
     printf 'AllowTcpForwarding no\\nAllowStreamLocalForwarding no\\n' >>/etc/ssh/sshd_config && systemctl reload ssh`,
    docker29,
    `${install} docker.io`,
  ];
  await onAll(`mkdir -p /etc/docker && echo '{"insecure-registries": ["registry.lab:5000"]}' >/etc/docker/daemon.json`);
  await Promise.all(scripts.map((script, index) => machines.shell.run(machines.get(index + 1), script, 600)));
});

afterAll(async () => {
  await services.end();
  await machines.end();
  fs.rmSync(folder, { recursive: true });
});

describe('a copy', () => {
  let image: string;

  it.each([1, 4, 2])('from node%i makes no engine read the layers that haven’t changed', async (builder) => {
    write('app/page', `first of ${builder}`);
    expect(await copy(await build(builder, 'app'), builder)).not.toContain('whole image');
    write('app/page', `second of ${builder}`);
    image = await build(builder, 'app');
    const before = await bytesRead();
    expect((await copy(image, builder)).match(/copied 1 of 4 layers from node\d: \d kB/g)).toHaveLength(3);
    const read = (await bytesRead()).map((bytes, index) => bytes - (before[index] ?? 0));
    expect(Math.min(...read)).toBeGreaterThan(0);
    expect(Math.max(...read)).toBeLessThan(MEDIUM / 2);
    expect(new Set(await onAll(run(image, 'cat /page')))).toEqual(new Set([`second of ${builder}`]));
  });

  it('has needed no forward, and leaves neither a name nor a port behind', async () => {
    expect((await logIn(2)).relaysSockets).toBe(true);
    await copy(image, 1, []);
    expect((await onAll('docker image ls --digests; ss -Hltn')).join()).not.toContain('127.0.0.1:237');
  });

  it.each([
    [3, 1],
    [4, 3],
  ])('is whole on node%i, so that node%i gets it from there after losing everything', async (from, to) => {
    await machines.run(to, 'docker system prune --all --force');
    expect(await copy(image, from, [to])).toContain('copied 4 of 4 layers');
    expect(await machines.run(to, run(image, 'cat /page'))).toEqual(['second of 2']);
  });

  it('keeps a name without a registry', async () => {
    write('plain/Dockerfile', `${FROM}\nENV A=b\n`);
    await copy(await build(1, 'plain', { image: 'plain:1' }), 1);
    expect(await onAll(run('plain:1', 'sh -c "echo \\$A"'))).toEqual(['b', 'b', 'b', 'b']);
  });

  it.each([1, 3])('names the full disk of node%i, leaves no image there, and works afterwards', async (target) => {
    write('app/page', Buffer.alloc(60e6, target));
    image = await build(2, 'app');
    await machines.run(target, 'fallocate -l 20M /var/room; fallocate -l 9G /var/full; rm /var/room; sync');
    await expect(copy(image, 2, [target])).rejects.toThrow(`fix: make room on the disk of node${target}`);
    expect(await machines.run(target, `rm /var/full; docker image ls --quiet ${image}`)).toEqual([]);
    expect(await copy(image, 2, [target])).toContain('copied 1 of 4 layers');
  });

  it('takes the whole image, with a warning, if its source can’t open a port', async () => {
    write('plain/Dockerfile', `${FROM}\nENV A=c\n`);
    image = await build(1, 'plain');
    await machines.run(1, 'mv /usr/bin/perl /usr/bin/perl.away');
    expect(await copy(image, 1)).toMatch(/node3 gets the whole image.*node1: .*python3 is not installed/);
    expect(await onAll(run(image, 'sh -c "echo \\$A"'))).toEqual(['c', 'c', 'c', 'c']);
  });
});

// node3 has no BuildKit.
describe.each(NODES)('node%i', (builder) => {
  it('builds on a built base, with a Dockerfile that is a link out of the context, and its own ignore file', async () => {
    write('base/Dockerfile', `${FROM}\nENV RELEASE=built\n`);
    write('outside', `ARG BASE=${labImage('redis:7')}\nFROM \\\n  $BASE\nCOPY . /context\n`);
    write('child/.dockerignore', 'auth\n');
    write('child/Dockerfile.dockerignore', 'draft\nDockerfile*\n.dockerignore\n');
    for (const name of ['auth', 'draft']) write(`child/${name}`, name);
    fs.rmSync(path.join(folder, 'child/Dockerfile'), { force: true });
    fs.symlinkSync('../outside', path.join(folder, 'child/Dockerfile'));
    const bases = { [labImage('redis:7')]: await build(builder, 'base') };
    const image = await build(builder, 'child', { bases, rebuild: 'now' });
    expect(await machines.run(builder, run(image, "sh -c 'echo $RELEASE; ls -A /context'"))).toEqual(['built', 'auth']);
  });

  it('names the line of a step that fails, with its output', async () => {
    write('failing', `${FROM}\n\nRUN echo one && \\\n  exit 3\n`);
    await expect(build(builder, 'base', { dockerfile: '../failing' })).rejects.toThrow(
      '/failing:3: exit code 3\n    RUN echo one && exit 3\n    | one\n  fix: ',
    );
  });
});
