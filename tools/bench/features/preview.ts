/** Previews of many stacks, by the command, by plain Pulumi and under mocks. None of them needs a machine. */
import { execFileSync } from 'node:child_process';
import * as path from 'node:path';
import { ENVIRONMENT, type LabProject, LIMIT_SECONDS, withProject } from '../lab-project';
import { run, type RunOptions } from '../process';
import { manyServices } from '../stacks';
import { UsageWatch } from '../usage';
import { compare, type Comparison, type Feature } from './comparison';

const SIZES = [30, 300] as const;
const SERVICES = 5;
const MACHINE = {
  name: 'node1',
  address: '10.76.0.11',
  forward: '127.76.0.11',
  hostKey: `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${'A'.repeat(43)}`,
};

const UNDER_MOCKS = `const { SwarmMocks } = require('pulumi-swarm/testing');
const { Environment } = require('pulumi-swarm');
new SwarmMocks().run(() => new Environment('example', require('./settings.json')));
`;

export const measurePreview: Feature = (context, rounds) =>
  withProject(context, { machines: [MACHINE] }, async (project) => {
    const rows: Comparison[] = [];
    const peaks: number[] = [];
    for (const size of SIZES) {
      const files = declareStacks(project, size);
      const row = { size: `${size} stacks`, plainWay: '`docker stack config`' };
      const ways: Record<string, () => Promise<number>> = {
        '`preview`': () => project.command(['preview', ENVIRONMENT]),
        '`pulumi preview`': () => project.pulumi(['preview']),
        '`SwarmMocks.run`': () => run('node', ['--eval', UNDER_MOCKS], inProject(project, 'the mocks')),
      };
      for (const [feature, ours] of Object.entries(ways))
        rows.push(await compare(context, rounds, { feature, ...row }, { ours, plain: () => byDocker(project, files) }));
      peaks.push(await peakMegabytes(project));
    }
    const [plain = NaN, ours = NaN] = peaks;
    const memory = { feature: '`preview`, largest process', size: `${SIZES[1]} stacks`, unit: 'MB' };
    return [...rows, { ...memory, plainWay: `itself with ${SIZES[0]}`, ours, plain }];
  });

/** Gives each stack a volume, configs, a secret and a site. @returns their compose files */
function declareStacks(project: LabProject, count: number): string[] {
  const names = Array.from({ length: count }, (_, index) => `stack${index}`);
  for (const [index, name] of names.entries()) {
    const { configs, ...compose } = manyServices(SERVICES, 10_000 + index * SERVICES);
    for (const [key, { content }] of Object.entries(configs)) project.write(`${name}/${key}`, content);
    project.write(`${name}/token`, name);
    const inFiles = Object.fromEntries(Object.keys(configs).map((key) => [key, { file: key }]));
    project.write(`${name}/compose.yaml`, { ...compose, configs: inFiles, secrets: { token: { file: 'token' } } });
  }
  const stacks = Object.fromEntries(
    names.map((name) => [name, { compose: `${name}/compose.yaml`, variables: { TAG: '1' } }]),
  );
  const sites = Object.fromEntries(names.map((name) => [`${name}.home.arpa`, `${name}_service1:80`]));
  const settings = { stacks, https: { issuer: 'internal', sites } };
  for (const [key, value] of Object.entries(settings)) project.set([key], value);
  const nodes = [{ name: MACHINE.name, role: 'manager', host: MACHINE.address }];
  project.write('settings.json', JSON.stringify({ machines: { kind: 'existing' }, nodes, ...settings }));
  return Object.values(stacks).map(({ compose }) => compose);
}

async function byDocker(project: LabProject, files: readonly string[]): Promise<number> {
  const docker = execFileSync(path.join(project.context.root, 'tools/docker-cli'), ['path'], { encoding: 'utf8' });
  const script = 'for file; do TAG=1 "$0" stack config --compose-file "$file" >/dev/null; done';
  return run('sh', ['-ec', script, docker.trim(), ...files], inProject(project, 'docker stack config'));
}

async function peakMegabytes(project: LabProject): Promise<number> {
  let watch: UsageWatch | undefined;
  await project
    .command(['preview', ENVIRONMENT], { onStart: (pid) => (watch = new UsageWatch(pid)) })
    .finally(() => watch?.stop());
  return Math.max(...Object.values(watch?.stop() ?? {}).map(({ peakBytes }) => peakBytes)) / 1e6;
}

function inProject({ context }: LabProject, title: string): RunOptions {
  return { title, cwd: context.project, limitSeconds: LIMIT_SECONDS, signal: context.signal };
}
