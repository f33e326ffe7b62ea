/**
 * What the installed package shows on a terminal of 80 columns, with the real Pulumi on simulated machines. `UPDATE_GOLDEN=1`
 * accepts changes of the screens in test/golden/screens.
 * @steps
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { firstFiles, required } from '../../support/histories/files';
import { installForHistories, Project } from '../../support/histories/project';
import { SimulatedWorld } from '../../support/histories/simulated-world';
import { type Installation } from '../../support/installation';
import { type OnScreen } from '../../support/command/screen';

/** Simulated proxies can't be probed, and what DNS says of a site differs between computers. */
const files = { ...firstFiles(1, 2), hasSite: false };
const shop = required(files.stacks[0]);
// The timer of a scheduled job is set during the release, so its line has no fixed place.
shop.services = shop.services.filter(({ role }) => role !== 'report');
const world = new SimulatedWorld();
// Long enough for the live line of a service to be drawn.
world.settings.update.monitor = '2s';
let installation: Installation;
let project: Project;

/** Replaces what differs between runs, including the node that the scheduler chooses for a task. */
function steady(screen: string): string {
  return screen
    .replaceAll(/ {2,}(\d+ min )?\d+ s$/gm, '  <time>')
    .replaceAll(/\((\d+ min )?\d+ s\)/g, '(<time>)')
    .replaceAll(/\b127\.\d\d\.\d+\./g, '127.x.y.')
    .replaceAll(/:[0-9a-f]{16}\b/g, ':<tag>')
    .replaceAll(/node\d(?=: task:)/g, '<node>');
}

async function expectScreen(name: string, running: OnScreen): Promise<void> {
  const screen = steady(await running.finalScreen());
  const file = path.join(__dirname, `../../golden/screens/${name}.txt`);
  if (process.env.UPDATE_GOLDEN) writeFileSync(file, screen);
  expect(screen).toBe(readFileSync(file, 'utf8'));
  expect(screen).not.toContain('↩');
}

function writeSource(source: string): void {
  shop.source = source;
  project.write(files);
}

beforeAll(async () => {
  installation = await installForHistories();
  project = new Project(installation, world);
  await world.switchOn(files.nodes.map(({ name }) => name));
  world.push('push-0');
  project.write(files);
});

afterAll(async () => {
  project.remove();
  installation.remove();
  await world.end();
});

it('a first up', async () => {
  await expectScreen('first-up', await project.onScreen(['up']));
});

it('a run without changes is one line, without colours for NO_COLOR', async () => {
  const running = await project.onScreen(['up'], { NO_COLOR: '1' });
  await expectScreen('no-changes', running);
  expect(running.text).not.toContain('\x1b[32m');
});

it('a preview', async () => {
  required(shop.services.find(({ role }) => role === 'db')).variable = 'value-1';
  writeSource('good-1');
  await expectScreen('preview', await project.onScreen(['preview']));
});

it('a release, with its progress and colours', async () => {
  const running = await project.onScreen(['up']);
  await expectScreen('release', running);
  expect(running.text).toMatch(/\.\.\. +shop_web: \d of 2 tasks replaced/);
  expect(running.text).toContain('\x1b[32mdone');
});

it('a restart', async () => {
  await expectScreen('restart', await project.onScreen(['restart', 'shop_web']));
});

it('a failed build', async () => {
  writeSource('unbuildable-2');
  await expectScreen('failed-build', await project.onScreen(['up']));
});

it('a failed release', async () => {
  required(shop.services.find(({ role }) => role === 'migrate')).variable = 'failing';
  required(shop.services.find(({ role }) => role === 'worker')).variable = 'value-3';
  writeSource('good-3');
  await expectScreen('failed-release', await project.onScreen(['up']));
});

it('a held lock names its holder, and the printed command removes it', async () => {
  const [name = ''] = readdirSync(path.join(project.folder, '.state/.pulumi/stacks'));
  const locks = path.join(project.folder, '.state/.pulumi/locks/organization', name, 'production');
  const lock = { pid: 17781, username: 'deploy', hostname: 'elsewhere', timestamp: '2026-01-30T13:21:43Z' };
  mkdirSync(locks, { recursive: true });
  writeFileSync(path.join(locks, '1.json'), JSON.stringify(lock));
  expect((await project.run(['up'])).text).toMatch(
    /^error: production is locked by deploy on elsewhere \(process 17781\) since 2026-01-30 13:21 UTC[^]*state unlock production\n$/,
  );
  expect((await project.run(['state', 'unlock'])).text).toContain('to agree, add --yes');
  expect((await project.run(['state', 'unlock', '--yes'])).text).toContain('production is unlocked');
  expect((await project.run(['state', 'unlock'])).text).toBe('production is not locked\n');
});

it('--verbose shows Pulumi’s resources and all tables', async () => {
  required(shop.services.find(({ role }) => role === 'migrate')).variable = 'value-4';
  writeSource('good-4');
  const { text } = await project.run(['up', '--verbose']);
  expect(text).toMatch(/swarm:index:Stack shop updated[^]*Resources:[^]*\nNODE [^]*\nPORT [^]*: healthy\n/);
  expect(text).not.toContain('\x1f');
});

it('a release while a node is down', async () => {
  world.switchOff('node3');
  await world.observe();
  writeSource('good-5');
  await expectScreen('node-down', await project.onScreen(['up']));
});

it('Ctrl-C says what it waits for', async () => {
  await world.switchOn(['node3']);
  // The release must not end before the key is pressed.
  world.settings.update.monitor = '60s';
  writeSource('good-6');
  const running = await project.onScreen(['up']);
  await running.shows(/\.\.\. +shop_\w+: /);
  running.child.stdin.write('\x03');
  expect(await running.finalScreen()).toMatch(
    /interrupted; waiting for these steps to stop: release shop\n[^]*stopped [^]*\nerror: interrupted\n[^]*exit [1-9]/,
  );
});

it('down prints plain lines without a terminal', async () => {
  const { text } = await project.run(['down', '--yes']);
  expect(text).toMatch(
    /done +remove stack shop[^]*done +remove nodes node1, node2, node3[^]*production: deleted \(.*\)\n$/,
  );
  expect(text).not.toContain('\x1b');
});
