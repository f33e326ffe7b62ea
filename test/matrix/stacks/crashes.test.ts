/** Releases whose tasks crash, on one machine. Each task counts its start in a folder of the machine. @steps */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { labImage } from '../../support/labs/stack-trial';

const machines = LabMachines.withDocker('crashes', '10.237.0', '22', 640);
const folder = mkdtempSync(path.join(tmpdir(), 'crashes-'));
const compose = path.join(folder, 'compose.yaml');
let environment: Environment;

const IDLE = 'trap "exit 0" TERM; while :; do sleep 1; done';

/** @param script finds the number of its start, from 1, in `$$n` */
function service(counter: string, script: string, more: object = {}): object {
  const count = `echo >>/starts/${counter}; n=$$(busybox wc -l </starts/${counter})`;
  const command = ['sh', '-c', `${count}; ${script}; ${IDLE}`];
  return { image: labImage('httpd:1'), command, volumes: ['/srv:/starts'], stop_grace_period: '5s', ...more };
}

function declare(services: object): void {
  writeFileSync(compose, JSON.stringify({ services }));
}

/** Keeps the deployment busy, so that it sees a crash after swarm's own five seconds of monitoring. */
function job(counter: string): object {
  return service(counter, 'sleep 30; exit 0', { depends_on: ['web'], deploy: { mode: 'replicated-job' } });
}

/** Is starting until the third start of `web`. */
const db = service('db', ':', { healthcheck: { test: '[ $$(busybox wc -l </starts/first) -gt 2 ]', interval: '2s' } });

beforeAll(async () => {
  await machines.start();
  await machines.boot(1);
  const settings = { stacks: { app: { compose } } };
  environment = await Environment.create('e2e-crashes', existingEnvironment([machines.node(1, 'manager')], settings));
});

afterAll(async () => {
  await machines.end();
  environment.forget();
  rmSync(folder, { recursive: true });
});

it('a service that crashes twice while its database starts is deployed without a warning', async () => {
  declare({ web: service('first', '[ $$n -gt 2 ] || exit 3'), db });
  const { text } = succeed(await environment.up());
  expect(text).toContain('app_web was restarted until the services that it needs were ready');
});

it('a release that keeps being killed at its memory limit goes back, and names the limit', async () => {
  const hungry = 'sleep 15; exec busybox tail /dev/zero';
  const limit = { deploy: { resources: { limits: { memory: '24M' } } } };
  declare({ web: service('hungry', hungry, limit), db, migrate: job('migrate') });
  const { text } = await environment.up();
  expect(text).toMatch(/replica 1 failed \d times[^]*killed at its memory limit of 24M/);
  expect(text).toContain('rolled back to the previous version: app_web');
  expect((await machines.run(1, 'docker service inspect -f "{{json .Spec}}" app_web')).join()).toContain('first');
});

it('a task that is stopped as unhealthy and exits with 0 has crashed, for up and for tasks', async () => {
  const healthcheck = { test: ['CMD', 'sh', '-c', '[ ! -e /tmp/sick ]'], interval: '2s', retries: 2 };
  const sick = '[ $$n -gt 1 ] || { sleep 15; mkdir -p /tmp; : >/tmp/sick; }';
  declare({ web: service('sick', sick, { healthcheck }), db, migrate: job('again') });
  const { text } = succeed(await environment.up());
  expect(text).toMatch(/warning: app_web crashed once, and runs now: stopped as unhealthy; its health check fails/);
  expect((await machines.run(1, 'docker service ps app_web')).join()).toContain('Complete');
  expect(await environment.command('tasks', 'app_web')).toMatch(/ failed .* stopped as unhealthy/);
});
