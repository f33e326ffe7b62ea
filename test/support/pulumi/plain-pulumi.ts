/** Runs `pulumi` as a user does who knows nothing of the project's command: with a backend, a passphrase and a new home. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { promisify } from 'node:util';
import { parse, stringify } from 'yaml';
import type { Simulation } from '../simulation/simulation';

/**
 * Previews, creates and destroys an environment in a project's folder. In between, its settings move to a shared file,
 * which must change nothing.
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
    (await promisify(execFile)('pulumi', args, { cwd: folder, env }).catch(withOutput)).stdout;
  const members = (): string[] => simulation.machines.filter(({ membership }) => membership).map(({ name }) => name);
  const file = path.join(folder, 'Pulumi.plain.yaml');
  const shared = path.join(folder, 'plain-shared.yaml');
  // Pulumi has its own form for a date without quotes, and another form would rotate the tokens.
  const settings: Record<string, unknown> = { ...environment, cluster: { rotateJoinTokens: '2026-11-21' } };
  try {
    writeFileSync(file, stringify({ config: { 'swarm:environment': settings } }));
    await pulumi('stack', 'init', 'plain');
    expect(await pulumi('preview')).toMatch(/swarm:index:Node \S*n2 create/);
    expect(members()).toEqual([]);
    await pulumi('up', '--yes');
    expect(members()).toEqual(['n1', 'n2']);
    const { nodes, ...common } = settings;
    writeFileSync(shared, stringify(common));
    const config = { 'swarm:environment': { extends: path.basename(shared), nodes } };
    writeFileSync(file, stringify({ ...(parse(readFileSync(file, 'utf8')) as object), config }));
    await pulumi('preview', '--expect-no-changes');
    const outputs = JSON.parse(await pulumi('stack', 'output', '--json')) as Record<string, unknown>;
    expect(outputs).toHaveProperty('nodes');
    await pulumi('destroy', '--yes');
    expect(members()).toEqual([]);
    return outputs;
  } finally {
    proxy.close();
    for (const made of [home, file, shared]) rmSync(made, { recursive: true, force: true });
  }
}

/** Pulumi prints the errors of a program on standard output. */
function withOutput(error: unknown): never {
  const { message, stdout } = error as Error & { stdout: string };
  throw new Error(`${message}\n${stdout}`);
}
