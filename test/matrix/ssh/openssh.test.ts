/**
 * Hardened machines that only this computer's ssh reaches: by aliases, one through the other, with a certificate, as a user
 * with sudo and a greeting, without forwarded sockets and with two sessions.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { changesOf, Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { fetchText } from '../../support/lab';
import { SshConfig } from '../../support/hosts/ssh-config';

const harden = (authority: string): string => `set -e
  apt-get install -qq --no-install-recommends -y sudo >/dev/null 2>&1
  useradd --create-home --shell /bin/bash --password '*' deploy
  echo 'deploy ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/deploy
  echo 'echo Welcome' >/home/deploy/.bashrc
  echo '${authority}' >/etc/ssh/authority.pub
  printf '%s\\n' 'TrustedUserCAKeys /etc/ssh/authority.pub' 'MaxSessions 2' 'AllowStreamLocalForwarding no' >/etc/ssh/sshd_config.d/a.conf
  systemctl restart ssh`;

describe('machines that only ssh reaches', () => {
  const machines = LabMachines.withDocker('openssh', '10.147.0', '22 80');
  const folder = mkdtempSync(path.join(tmpdir(), 'openssh-'));
  const inFolder = (name: string): string => path.join(folder, name);
  const config = new SshConfig();
  let environment: Environment;

  beforeAll(async () => {
    for (const name of ['authority', 'key'])
      execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', inFolder(name)]);
    execFileSync('ssh-keygen', ['-q', '-s', inFolder('authority'), '-I', 'test', '-n', 'deploy', inFolder('key.pub')]);
    writeFileSync(inFolder('Dockerfile'), 'FROM registry.lab:5000/swarm/httpd:1\nLABEL built=here\n');
    writeFileSync(
      inFolder('compose.yaml'),
      "services: { web: { image: '${IMAGE}', ports: ['80:80'], deploy: { replicas: 2 } } }\n",
    );
    writeFileSync(inFolder('.dockerignore'), 'key*\nauthority*\n');
    await machines.start();
    await machines.boot(1, 2);
    await Promise.all(
      [1, 2].map((number) => machines.run(number, harden(readFileSync(inFolder('authority.pub'), 'utf8')))),
    );
    const [gate, behind] = [machines.get(1), machines.get(2)];
    const hosts = `Host one.invalid\nHostName ${gate.forward}\nHost two.invalid\nHostName ${behind.address}\nProxyJump one.invalid`;
    config.write(`${hosts}\nHost *\nUser deploy\nIdentityFile ${inFolder('key')}`, `${gate.forward} ${gate.hostKey}`);
    const nodes = [
      { name: 'node1', role: 'manager', host: 'one.invalid' },
      { name: 'node2', role: 'worker', host: 'two.invalid' },
    ];
    const more = {
      ssh: { client: 'openssh', sudo: true },
      images: { web: { context: folder } },
      stacks: { shop: { compose: inFolder('compose.yaml'), images: { IMAGE: 'web' } } },
    };
    environment = await Environment.create('e2e-openssh-lab', existingEnvironment(nodes, more), config.variables);
  });

  afterAll(async () => {
    await machines.end();
    environment.forget();
    config.remove();
    rmSync(folder, { recursive: true });
  });

  it('become a swarm that builds an image and runs it', async () => {
    const { text } = succeed(await environment.up());
    expect(text).toContain('node2: recorded its host key on first contact');
    expect(await fetchText(`http://${machines.get(2).forward}/cgi-bin/lbtest`)).toContain('container: ');
  });

  it('have no drift', async () => {
    expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual([]);
  });

  it('answer the command, without their greeting', async () => {
    expect(await environment.command('status')).toContain('shop_web');
    const lines = (await environment.command('run', '--', 'id -u'))
      .split('\n')
      .filter((line) => line.startsWith('node'));
    expect(lines.sort()).toEqual(['node1  0', 'node2  0']);
  });

  it('leave the swarm when the environment goes', async () => {
    succeed(await environment.destroy());
    for (const number of [1, 2]) {
      expect(await machines.run(number, "docker info --format '{{.Swarm.LocalNodeState}}'")).toEqual(['inactive']);
    }
  });
});
