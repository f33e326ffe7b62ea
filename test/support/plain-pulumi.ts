/** Runs `pulumi` as a user does who knows nothing of the project's command: with a backend, a passphrase and a new home. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { promisify } from 'node:util';
import { stringify } from 'yaml';
import type { Simulation } from './simulation/simulation';

/**
 * Previews, creates and destroys an environment in a project's folder.
 * @param environment value of `swarm:environment`, with the simulated machines n1 and n2
 * @returns the outputs that the environment had
 */
export async function expectPlainPulumiToWork(
  folder: string,
  environment: object,
  simulation: Simulation,
): Promise<Record<string, unknown>> {
  const home = mkdtempSync(path.join(tmpdir(), 'home-'));
  // Keeps Pulumi's requests for newer versions and for plugins on this computer.
  const proxy = createServer().on('connect', (_, socket) =>
    socket.on('error', () => undefined).end('HTTP/1.1 403 Forbidden\r\n\r\n'),
  );
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const env = {
    PATH: process.env.PATH,
    HOME: home,
    PULUMI_BACKEND_URL: `file://${home}`,
    PULUMI_CONFIG_PASSPHRASE: 'of the test',
    HTTPS_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
  };
  const pulumi = async (...args: string[]): Promise<string> =>
    (await promisify(execFile)('pulumi', args, { cwd: folder, env })).stdout;
  const members = (): string[] => simulation.machines.filter(({ membership }) => membership).map(({ name }) => name);
  const file = path.join(folder, 'Pulumi.plain.yaml');
  try {
    writeFileSync(file, stringify({ config: { 'swarm:environment': environment } }));
    await pulumi('stack', 'init', 'plain');
    expect(await pulumi('preview')).toMatch(/swarm:index:Node \S*n2 create/);
    expect(members()).toEqual([]);
    await pulumi('up', '--yes');
    expect(members()).toEqual(['n1', 'n2']);
    await pulumi('preview', '--expect-no-changes');
    const outputs = JSON.parse(await pulumi('stack', 'output', '--json')) as Record<string, unknown>;
    expect(outputs).toHaveProperty('nodes');
    await pulumi('destroy', '--yes');
    expect(members()).toEqual([]);
    return outputs;
  } finally {
    proxy.close();
    for (const made of [home, file]) rmSync(made, { recursive: true, force: true });
  }
}
