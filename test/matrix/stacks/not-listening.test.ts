/** A release whose server runs, but doesn't listen on its published port, on one machine. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { Environment } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { fetchText } from '../../support/lab';
import { labImage } from '../../support/labs/stack-trial';

const machines = LabMachines.withDocker('notlistening', '10.242.0', '22 8000', 640);
const folder = mkdtempSync(path.join(tmpdir(), 'not-listening-'));
const compose = path.join(folder, 'compose.yaml');
let environment: Environment;

function release(version: string, port: number): Promise<string> {
  const command = ['sh', '-c', `echo ${version} >/www/index.html; exec httpd -f -p ${port} -h /www`];
  const web = { image: labImage('httpd:1'), command, init: true, ports: ['8000:80'] };
  writeFileSync(compose, JSON.stringify({ services: { web } }));
  return environment.makeOrFail('up');
}

const answer = (): Promise<string> => fetchText(`http://${machines.get(1).forward}:8000/`);

beforeAll(async () => {
  await machines.start();
  await machines.boot(1);
  const settings = { stacks: { app: { compose, convergeTimeoutSeconds: 30 } } };
  environment = await Environment.create(
    'e2e-not-listening',
    existingEnvironment([machines.node(1, 'manager')], settings),
  );
});

afterAll(async () => {
  await machines.end();
  environment.forget();
  rmSync(folder, { recursive: true });
});

it('goes back, and leaves status unhealthy until the fix', async () => {
  expect(await release('v1', 80)).toContain(': healthy');
  expect(await release('v2', 9090)).toMatch(/^failed[^]*listens on port 9090, not on 80[^]*rolled back to release 1/);
  expect(await answer()).toBe('v1\n');
  expect(await environment.makeOrFail('status')).toMatch(/^failed[^]*its last deployment has failed.*\n.*port 9090/);
  expect(await release('v3', 80)).toContain(': healthy');
  expect(await answer()).toBe('v3\n');
});
