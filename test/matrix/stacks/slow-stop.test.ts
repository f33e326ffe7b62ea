/**
 * Services that take longer to stop than the minute that swarm waits, on one machine. Each task notes its start and end in
 * a volume. @steps
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { changesOf, Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { labImage } from '../../support/labs/stack-trial';

const machines = LabMachines.withDocker('slowstop', '10.214.0', '22', 640);
const folder = mkdtempSync(path.join(tmpdir(), 'slow-stop-'));
const compose = path.join(folder, 'compose.yaml');
let environment: Environment;

/** Version 1 takes 100 s to stop, and later versions a second. The version `broken` fails. */
const SCRIPT = `
note() { echo "$$(busybox date +%T) v$$VERSION $$1" >> /queue/$$LOG; }
[ $$VERSION = broken ] && exit 1
trap 'note stopping; [ $$VERSION = 1 ] && sleep 100; sleep 1; note stopped; exit 0' TERM
note started
while :; do sleep 1; done`;

const DEPLOY = {
  single: { update_config: { failure_action: 'rollback' } },
  pair: { replicas: 2 },
  global: { mode: 'global' },
};

function declare(VERSION: string): void {
  const services = Object.entries(DEPLOY).map(([LOG, deploy]): [string, object] => [
    LOG,
    {
      image: labImage('httpd:1'),
      environment: { VERSION, LOG },
      stop_grace_period: '2m',
      volumes: ['queue:/queue'],
      command: ['sh', '-c', SCRIPT],
      deploy,
    },
  ]);
  writeFileSync(compose, JSON.stringify({ services: Object.fromEntries(services), volumes: { queue: {} } }));
}

/** Returns the notes of a service since the last call, without their times. */
async function takeNotes(service: string): Promise<string[]> {
  const file = `/var/lib/docker/volumes/app_queue/_data/${service}`;
  const lines = await machines.run(1, `cat ${file} && : > ${file}`);
  if (process.env.E2E_VERBOSE) console.log(`${service}\n${lines.join('\n')}`);
  return lines.map((line) => line.replace(/^\S+ /, ''));
}

async function expectReplaced(service: string, from: string, to: string): Promise<void> {
  const notes = [`v${from} stopping`, `v${from} stopped`, `v${to} started`];
  expect(await takeNotes(service)).toEqual(service === 'pair' ? notes.flatMap((note) => [note, note]) : notes);
  expect((await machines.run(1, `docker service inspect app_${service}`)).join()).not.toContain('halted');
}

beforeAll(async () => {
  await machines.start();
  await machines.boot(1);
  declare('1');
  const settings = { stacks: { app: { compose } }, volumes: { default: 'pinned' } };
  environment = await Environment.create('e2e-slow-stop', existingEnvironment([machines.node(1, 'manager')], settings));
  succeed(await environment.up());
  for (const service of Object.keys(DEPLOY)) await takeNotes(service);
});

afterAll(async () => {
  await machines.end();
  environment.forget();
  rmSync(folder, { recursive: true });
});

it('a release starts its tasks after the old ones have ended, and leaves no drift', async () => {
  declare('2');
  succeed(await environment.up());
  for (const service of Object.keys(DEPLOY)) await expectReplaced(service, '1', '2');
  expect(changesOf(succeed(await environment.preview({ refresh: true })))).toEqual([]);
});

it('a restart does the same', async () => {
  await environment.command('restart', 'app_single');
  await expectReplaced('single', '2', '2');
});

it('a failed release returns to the version before, also where swarm rolls it back', async () => {
  declare('broken');
  expect((await environment.up()).text).toMatch(/rolled back/);
  for (const service of Object.keys(DEPLOY)) await expectReplaced(service, '2', '2');
});
