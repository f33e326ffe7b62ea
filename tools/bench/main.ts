/**
 * `make bench`: runs the benchmark with the installed npm package. Each part replaces its section of docs/measurements.md.
 * Parts, as arguments: `service` (about ten minutes), `stacks` (stacks on a running swarm; about four), `release` (one
 * changed file, beside a script; about half an hour), `clients` (both SSH clients; at most five), `scale` (simulated nodes; about ten), those in features/index.ts, and,
 * only on request, `setup` (a fresh clone, with cold and warm cache; about ten). BENCH_ROUNDS: number of measurements of
 * each way (default 5). BENCH_NODES: numbers of simulated nodes (default 5,200,1000).
 */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import * as path from 'node:path';
import { format, resolveConfig } from 'prettier';
import { Installation } from '../../test/support/installation';
import { measureAgain } from './again';
import { measureChanges } from './changes';
import { measureClients } from './clients';
import { FEATURES } from './features';
import { orderOf, type ScaleFigures, type ServiceFigures, type StackFigures } from './figures';
import { removeLab, withStacks } from './lab';
import { originNow } from './origin';
import { withSection } from './report/page';
import { createPackageProject } from './projects';
import { measureRelease } from './release';
import { clientsSection } from './report/report-clients';
import { featuresSection } from './report/report-features';
import { releaseSection } from './report/report-release';
import { scaleSection } from './report/report-scale';
import { serviceSection } from './report/report-service';
import { setupSection } from './report/report-setup';
import { stacksSection } from './report/report-stacks';
import { measureSize } from './scale';
import { measureSetup } from './set-up';
import { measureDeployments, measurePreviews } from './stacks';
import { BenchEnvironment, byHand, type Context } from './ways';

const root = path.resolve(__dirname, '../..');
const REPETITIONS = 5;
const PAGE = path.join(root, 'docs/measurements.md');

async function measureService(context: Context, rounds: number): Promise<ServiceFigures> {
  const figures: ServiceFigures = {
    origin: originNow(),
    script: [],
    pulumi: [],
    providerBytes: [],
    again: { empty: [], idle: [], up: [], command: [], preview: [], upSkipPreview: [] },
  };
  const [load = 0] = loadavg();
  if (load > 0.5) context.say(`this computer is busy (load ${load.toFixed(1)})`);
  await removeLab(root);
  const order = orderOf(rounds);
  for (const [index, way] of order.entries()) {
    context.say(`run ${index + 1} of ${order.length}: ${way}`);
    if (way === 'script') await measureScript(context, figures);
    else await measurePulumi(context, figures);
  }
  return figures;
}

async function measureScript(context: Context, figures: ServiceFigures): Promise<void> {
  try {
    figures.script.push(await byHand(context));
  } finally {
    await removeLab(root);
  }
}

async function measurePulumi(context: Context, figures: ServiceFigures): Promise<void> {
  await withEnvironment(context, async (environment) => {
    const { seconds, providerBytes } = await environment.up();
    figures.pulumi.push(seconds);
    figures.providerBytes.push(providerBytes);
    if (figures.changes) return;
    figures.again = await measureAgain(context, environment, REPETITIONS);
    figures.changes = await measureChanges(environment, context.say);
  });
}

/** Runs a measurement, and always cleans up afterwards. */
async function withEnvironment(context: Context, use: (environment: BenchEnvironment) => Promise<void>): Promise<void> {
  const environment = new BenchEnvironment(context);
  try {
    await environment.initialize();
    await use(environment);
  } finally {
    await removeLab(root);
    environment.forget();
  }
}

async function measureStacks(context: Context, rounds: number): Promise<StackFigures> {
  const origin = originNow();
  let figures: StackFigures | undefined;
  await removeLab(root);
  await withEnvironment(context, async (environment) => {
    await environment.change(withStacks({}));
    const deploy = await measureDeployments(context, environment, rounds);
    figures = { origin, deploy, previews: await measurePreviews(context, environment, REPETITIONS) };
  });
  if (!figures) throw new Error('no stack was measured');
  return figures;
}

async function measureScale(context: Context, numbers: readonly number[]): Promise<ScaleFigures> {
  const figures: ScaleFigures = { origin: originNow(), sizes: [] };
  for (const nodes of numbers) figures.sizes.push(await measureSize(context, nodes));
  return figures;
}

async function write(section: string): Promise<void> {
  const style = { ...(await resolveConfig(PAGE)), parser: 'markdown' };
  writeFileSync(PAGE, await format(withSection(readFileSync(PAGE, 'utf8'), section), style));
  process.stdout.write(`${section}written to ${path.relative(root, PAGE)}\n`);
}

const PARTS = ['service', 'setup', 'scale', 'stacks', 'release', 'clients', ...Object.keys(FEATURES)];

async function main(parts: string[], rounds: number, nodes: number[]): Promise<void> {
  const unknown = parts.find((part) => !PARTS.includes(part));
  if (unknown !== undefined) throw new Error(`unknown part '${unknown}'; available: ${PARTS.join(', ')}`);
  if (!nodes.every((number) => Number.isInteger(number) && number > 0)) {
    throw new Error('BENCH_NODES must be whole numbers above 0, separated by commas');
  }
  if (!(Number.isInteger(rounds) && rounds > 0)) throw new Error('BENCH_ROUNDS must be a whole number above 0');
  const interrupt = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => {
      if (!interrupt.signal.aborted) say('interrupted; cleaning up');
      interrupt.abort(new Interruption('interrupted; everything created was removed'));
    });
  }
  // Errors in timers and the like would end the process without cleaning up.
  process.on('uncaughtException', (error) => {
    say(error.stack ?? error.message);
    interrupt.abort(error);
  });
  const installation = new Installation();
  try {
    say('installing the npm package');
    await createPackageProject(installation);
    cpSync(path.join(root, 'stacks/home'), path.join(installation.folder, 'stacks/home'), { recursive: true });
    await measure({ root, project: installation.folder, signal: interrupt.signal, say }, parts, rounds, nodes);
  } finally {
    installation.remove();
  }
}

async function measure(context: Context, parts: string[], rounds: number, nodes: number[]): Promise<void> {
  if (parts.includes('service')) await write(serviceSection(await measureService(context, rounds)));
  if (parts.includes('stacks')) await write(stacksSection(await measureStacks(context, rounds)));
  if (parts.includes('setup')) await write(setupSection({ origin: originNow(), ...(await measureSetup(context)) }));
  if (parts.includes('release')) await write(releaseSection(await measureRelease(context, rounds)));
  if (parts.includes('clients')) await write(clientsSection(await measureClients(context, rounds)));
  if (parts.includes('scale')) await write(scaleSection(await measureScale(context, nodes)));
  for (const [part, measureFeature] of Object.entries(FEATURES)) {
    if (!parts.includes(part)) continue;
    const comparisons = await measureFeature(context, rounds);
    await write(featuresSection(readFileSync(PAGE, 'utf8'), originNow(), rounds, comparisons));
  }
}

class Interruption extends Error {}

const begin = performance.now();
function say(message: string): void {
  const elapsed = ((performance.now() - begin) / 1000).toFixed(0);
  process.stderr.write(`[${elapsed.padStart(4)} s] ${message}\n`);
}

const parts = process.argv.slice(2);
const { BENCH_ROUNDS = '5', BENCH_NODES = '5,200,1000' } = process.env;
const nodes = BENCH_NODES.split(',').map(Number);
main(parts.length > 0 ? parts : PARTS.filter((part) => part !== 'setup'), Number(BENCH_ROUNDS), nodes).catch(
  (error: unknown) => {
    process.stderr.write(`bench: ${error instanceof Error ? error.message : String(error)}\n`);
    process.exitCode = error instanceof Interruption ? 130 : 1;
  },
);
