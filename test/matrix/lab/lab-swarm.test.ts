/** The lab's formed swarm: five machines from their prepared disks, beside another lab with the same addresses. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { gzipSync } from 'node:zlib';
import { LabMachines } from '../../support/existing';
import { projectRoot } from '../../support/plugin';

const ALL = [1, 2, 3, 4, 5];
const FORMAT = '{{.Hostname}} {{.Status}} {{.Availability}} {{.ManagerStatus}}';

/** A program that counts signals after which a program goes on with wrong registers: compiled, gzip, base64. */
function signalsProgram(): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'signals-'));
  try {
    const program = path.join(folder, 'signals');
    const source = path.join(projectRoot, 'test/support/labs/lab-signals.c');
    execFileSync('cc', ['-O1', '-mavx512f', '-mavx512bw', '-o', program, source]);
    return gzipSync(readFileSync(program)).toString('base64');
  } finally {
    rmSync(folder, { recursive: true });
  }
}

describe('the formed swarm', () => {
  const machines = LabMachines.formed('formed', '127.72.0');

  beforeAll(async () => {
    await machines.start();
    const begin = Date.now();
    await machines.boot(...ALL);
    process.stderr.write(`  five nodes are Ready after ${Math.round((Date.now() - begin) / 1000)} s\n`);
  });

  afterAll(() => machines.end());

  it('has three managers and two workers, as each manager sees it', async () => {
    for (const manager of [1, 2, 3]) {
      const nodes = await machines.run(manager, `docker node ls --format '${FORMAT}'`);
      expect(nodes.map((line) => line.trim().replace('Leader', 'Reachable')).sort()).toEqual([
        'node1 Ready Active Reachable',
        'node2 Ready Active Reachable',
        'node3 Ready Active Reachable',
        'node4 Ready Active',
        'node5 Ready Active',
      ]);
    }
  });

  it('has nothing deployed, and the settings that Docker gives any swarm', async () => {
    expect(await machines.run(1, 'docker service ls -q; docker config ls -q; docker secret ls -q')).toEqual([]);
    expect(await machines.run(1, "docker info --format '{{.Swarm.Cluster.Spec.CAConfig.NodeCertExpiry}}'")).toEqual([
      '2160h0m0s',
    ]);
  });

  it('runs a service on all nodes, whose published port answers on each', async () => {
    const service = '--name web --mode global --publish 8080:80 registry.lab:5000/swarm/httpd:1';
    await machines.run(2, `docker service create --quiet --detach=false ${service}`);
    expect(await machines.services(3)).toEqual(['web 5/5']);
    for (const number of ALL)
      await machines.run(number, 'curl -fsS --retry 5 --retry-connrefused http://127.0.0.1:8080/');
  });

  it('runs on machines where a program keeps its registers after a signal', async () => {
    const unpack = `echo ${signalsProgram()} | base64 -d | gunzip >/tmp/signals && chmod +x /tmp/signals`;
    expect(['0', 'no AVX-512']).toContain((await machines.run(4, `${unpack} && /tmp/signals`)).join());
  });

  it('accepts a further machine that has Docker and is in no swarm', async () => {
    await machines.boot(6);
    expect(await machines.run(6, "docker info --format '{{.Swarm.LocalNodeState}}'")).toEqual(['inactive']);
    const [token = ''] = await machines.run(1, 'docker swarm join-token -q worker');
    await machines.run(6, `docker swarm join --token ${token} ${machines.get(1).address}:2377`);
    expect(await machines.run(1, 'docker node ls -q')).toHaveLength(6);
  });
});
