/**
 * Measures stacks on a running swarm: deployments compared with docker's own command, and previews of many services.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { type EngineEvent } from '@pulumi/pulumi/automation';
import { stringify } from 'yaml';
import { type DeployFigures, orderOf, type Previewed, type PreviewRun, type StackFigures } from './figures';
import { devStacks, labSettings, type LabConfig, withStacks } from './lab';
import { run } from './process';
import { startedBy, createdBy } from './progress';
import { type BenchEnvironment, type Context } from './ways';

const STACK = 'swarm:index:Stack';

/** Number of services in the large stack. */
export const SERVICES = 50;

/** Deploys and removes the stack `home` in both ways alternately. The environment has no stack before and after. */
export async function measureDeployments(
  context: Context,
  environment: BenchEnvironment,
  rounds: number,
): Promise<DeployFigures> {
  const figures: DeployFigures = { script: [], pulumi: [] };
  // Pulling the images isn't part of the measurement.
  context.say('pulling the images');
  await byHand(context, 'pull');
  for (const way of orderOf(rounds)) {
    if (way === 'script') {
      const seconds = { deploy: await byHand(context, 'deploy'), remove: await byHand(context, 'remove') };
      figures.script.push(seconds);
      context.say(`docker stack deploy: ${show(seconds)}`);
    } else {
      const seconds = await byPulumi(environment);
      figures.pulumi.push(seconds);
      context.say(`pulumi up: ${show(seconds)}`);
    }
  }
  return figures;
}

function show(seconds: object): string {
  const parts = Object.entries(seconds) as [string, number][];
  return parts.map(([name, value]) => `${name} ${value.toFixed(1)} s`).join(', ');
}

async function byHand({ root, signal }: Context, step: 'pull' | 'deploy' | 'remove'): Promise<number> {
  const title = `stack-by-hand ${step}`;
  return run('tools/bench/scripts/stack-by-hand', [step], {
    title,
    cwd: root,
    env: labSettings,
    limitSeconds: 240,
    signal,
  });
}

async function byPulumi(environment: BenchEnvironment): Promise<DeployFigures['pulumi'][number]> {
  const times = { started: 0, created: 0 };
  const deploy = await environment.change(withStacks(devStacks), (event: EngineEvent) => {
    if (startedBy(event)?.type === STACK) times.started = performance.now();
    if (createdBy(event)?.type === STACK) times.created = performance.now();
  });
  const again = await environment.again(['up', '--yes', '--skip-preview']);
  const remove = await environment.change(withStacks({}));
  return { deploy, remove, resource: (times.created - times.started) / 1000, again };
}

/**
 * Previews with and without a stack of {@link SERVICES} services, alternately, so that both have the same conditions.
 */
export async function measurePreviews(
  { say }: Context,
  environment: BenchEnvironment,
  repetitions: number,
): Promise<StackFigures['previews']> {
  const folder = mkdtempSync(path.join(tmpdir(), 'services-'));
  const file = path.join(folder, 'compose.yaml');
  writeFileSync(file, stringify(manyServices(SERVICES)));
  const many = (tag: string): ((config: LabConfig) => LabConfig) =>
    withStacks({ many: { compose: file, variables: { TAG: tag } } });
  const previews: StackFigures['previews'] = { none: [], new: [], same: [], changed: [] };
  const preview = async (what: Previewed, change: (config: LabConfig) => LabConfig): Promise<void> => {
    previews[what].push(await environment.preview(change));
  };
  try {
    for (let repetition = 0; repetition < repetitions; repetition++) {
      await preview('none', withStacks({}));
      await preview('new', many('1'));
    }
    await environment.change(many('1'));
    for (let repetition = 0; repetition < repetitions; repetition++) {
      await preview('same', many('1'));
      await preview('changed', many('2'));
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
  for (const [what, runs] of Object.entries<PreviewRun[]>(previews)) {
    say(`preview, ${what}: ${runs.map(({ seconds }) => seconds.toFixed(1)).join(', ')} s`);
  }
  return previews;
}

/**
 * Returns a compose file with typical services, but twice as many settings as those in test/corpus. They have no
 * replicas, as the work of the machines isn't measured.
 */
export function manyServices(count: number, firstPort = 10_000): { configs: Record<string, { content: string }> } {
  const names = Array.from({ length: count }, (_, index) => `service${index + 1}`);
  const compose = {
    services: Object.fromEntries(names.map((name, index) => [name, service(name, firstPort + index)])),
    networks: { front: {}, back: { driver: 'overlay', attachable: true } },
    volumes: { data: {} },
    configs: Object.fromEntries(names.map((name) => [name, { content: `name = ${name}\nlevel = info\n` }])),
  };
  return compose;
}

function service(name: string, port: number): object {
  return {
    image: 'registry.lab:5000/swarm/httpd:${TAG}',
    command: '/bin/httpd -f -p 80 -h /www',
    environment: { NAME: name, LEVEL: '${LEVEL:-info}', WORKERS: String(port % 100) },
    ports: [`${port}:80`],
    networks: ['front', 'back'],
    volumes: ['data:/data'],
    configs: [{ source: name, target: '/etc/service.conf' }],
    healthcheck: { test: 'wget -q -O - http://127.0.0.1/', interval: '10s', retries: 3 },
    deploy: {
      replicas: 0,
      resources: { limits: { cpus: '0.5', memory: '64M' } },
      placement: { constraints: ['node.platform.os == linux'] },
      update_config: { parallelism: 2, order: 'start-first' },
      restart_policy: { condition: 'on-failure', max_attempts: 3 },
    },
  };
}
