/**
 * Two checkouts of a project with a shared state: the npm package, real git and real Pulumi, on simulated machines. Each test
 * starts where the previous test ended.
 * @steps
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import * as path from 'node:path';
import { stringify } from 'yaml';
import { type Keys, withValue } from '../../../config/file/edit';
import { Installation } from '../../support/installation';
import { type Result, succeed } from '../../support/story/result';
import { needs } from '../../support/needs';
import { simulatedEnvironment, type SimulatedNode } from '../../support/simulation/environment';
import { machinesForPulumi } from '../../support/simulation/for-pulumi';

needs('git');

const FILE = 'Pulumi.home.yaml';
const PASSWORD = `hunter2 $ "x"`;
const BEHIND = /warning: home runs a commit that this checkout lacks: \w{7} "Add n2" by Ada\n {2}fix: git pull/;

const { simulation, lan, key } = machinesForPulumi();
const installation = new Installation();
const first = installation.folder;
const second = path.join(first, '../second');

const git = (cwd: string, ...args: string[]): string =>
  execFileSync(
    'git',
    ['-c', 'user.name=Ada', '-c', 'user.email=ada@localhost', '-c', 'commit.gpgsign=false', ...args],
    {
      cwd,
      encoding: 'utf8',
    },
  );

function commit(message: string): void {
  git(first, 'add', '--all');
  git(first, 'commit', '--quiet', '--message', message);
}

function settingsWith(nodes: Record<string, SimulatedNode>): { nodes?: unknown } {
  return simulatedEnvironment(lan.machines, key.path, new Map(Object.entries(nodes)));
}

function set(keys: Keys, value: unknown): void {
  installation.write(FILE, withValue(installation.read(FILE), ['config', 'swarm:environment', ...keys], value));
}

function inSecond(words: string, variables: Record<string, string> = {}): Promise<Result> {
  const PULUMI_CONFIG_PASSPHRASE = installation.read('.state/passphrase').trim();
  return installation.command(words.split(' '), { SWARM_PROJECT: second, PULUMI_CONFIG_PASSPHRASE, ...variables });
}

const shopVariables = (): unknown =>
  [...simulation.swarm.workload.services.values()].find(({ Spec }) => Spec.Name === 'shop_web')?.Spec.TaskTemplate
    .ContainerSpec?.Env;

beforeAll(async () => {
  simulation.addMachines(2);
  await lan.connect();
  await installation.installWorkingTree();
  const shared = path.join(first, '../shared');
  mkdirSync(shared);
  succeed(await installation.command(['init', 'home', '--state', `file://${encodeURI(shared)}`]));
  const settings = { ...settingsWith({ n1: { role: 'manager' } }), confirm: true, limits: { downSeconds: 2 } };
  installation.write(FILE, stringify({ config: { 'swarm:environment': settings } }));
  installation.write('.gitignore', 'node_modules\n.state\n.env\n');
  git(first, 'init', '--quiet');
});
afterAll(() => {
  installation.remove();
});

it('add encrypts the passwords of .env, so that a second checkout deploys the same without the file', async () => {
  installation.write('shop/.env', `DB_PASSWORD='${PASSWORD}'\nTAG=1\n`);
  installation.write('shop/compose.yaml', 'services: { web: { image: "web:${TAG}", environment: [DB_PASSWORD] } }');
  const added = await installation.answer(['add', 'shop'], '\n', /\[encrypt\] $/);
  expect([added.status, added.text]).toEqual([0, expect.stringContaining('shop/.env has passwords: DB_PASSWORD')]);
  commit('Add the shop');
  git(first, 'clone', '--quiet', '.', second);
  symlinkSync(path.join(first, 'node_modules'), path.join(second, 'node_modules'));
  const { text } = succeed(await inSecond('up'));
  expect(shopVariables()).toEqual([`DB_PASSWORD=${PASSWORD}`]);
  expect(added.text + text + installation.read(FILE)).not.toMatch(/hunter2|warning: .*checkout/);
});

it('preview tells a checkout that it is behind, after a deployment that has only added a node', async () => {
  set(['nodes'], settingsWith({ n1: { role: 'manager' }, n2: { role: 'worker' } }).nodes);
  commit('Add n2');
  expect(succeed(await installation.command(['up'])).text).not.toContain('checkout');
  const { status, text, stdout } = await inSecond('preview --json');
  expect([status, text]).toEqual([0, expect.stringMatching(BEHIND)]);
  expect(JSON.parse(stdout)).toHaveProperty('steps');
});

it('up shows what that checkout would remove, and refuses with git pull as the first fix', async () => {
  const { status, text } = await inSecond('up');
  expect(text).toMatch(BEHIND);
  expect(text).toMatch(/is behind home[^]*remove +node n2[^]*fix: git pull\n +or, to agree, add --yes/);
  expect([status, simulation.swarm.members.length]).toEqual([1, 2]);
});

it('an older commit can be deployed on purpose, and after --only the checkout is still behind', async () => {
  git(second, 'pull', '--quiet', '--ff-only');
  const compose = installation.read('shop/compose.yaml');
  installation.write('shop/compose.yaml', compose.replace('DB_PASSWORD', 'DB_PASSWORD, NEW=1'));
  installation.write('blog.yaml', 'services: { web: { image: "blog:1" } }');
  set(['stacks', 'blog'], { compose: 'blog.yaml' });
  commit('Add the blog');
  succeed(await installation.command(['up']));
  expect(shopVariables()).toContain('NEW=1');
  succeed(await inSecond('up --only shop --yes'));
  expect(shopVariables()).not.toContain('NEW=1');
  const { status, text } = await inSecond('up');
  expect([status, text]).toEqual([1, expect.stringMatching(/checkout lacks: \w{7} "Add the blog"/)]);
});

it('after git pull, a new commit is deployed without a question and without a change', async () => {
  git(first, 'checkout', 'HEAD~', '--', 'shop/compose.yaml');
  set(['confirm'], false);
  commit('Ask nothing');
  git(second, 'pull', '--quiet', '--ff-only');
  expect(succeed(await inSecond('up -- --expect-no-changes', { SWARM_CONFIRM: '1' })).text).not.toContain('checkout');
});

it('a deploy job in a shallow clone removes no node unless it agrees, also without confirm', async () => {
  set(['nodes'], settingsWith({ n1: { role: 'manager' } }).nodes);
  commit('Remove n2');
  rmSync(second, { recursive: true });
  git(first, 'clone', '--quiet', '--no-local', '--depth', '1', '.', second);
  symlinkSync(path.join(first, 'node_modules'), path.join(second, 'node_modules'));
  const { status, text } = await inSecond('up', { SWARM_CONFIRM: '1' });
  expect(text).toMatch(/unknown whether .*\n.*shallow[^]*remove +node n2[^]*start the deploy job with --yes/);
  expect([status, simulation.swarm.members.length]).toEqual([1, 2]);
  succeed(await inSecond('up --yes', { SWARM_CONFIRM: '1' }));
  expect(simulation.swarm.members).toHaveLength(1);
});

it('init --ci names an ignored .env, and a checkout without that file is led to secret set', async () => {
  set(['stacks', 'shop', 'variablesFrom'], 'shop/.env');
  expect(succeed(await installation.command(['init', '--ci', 'github'])).text).toContain('lack:\n  shop/.env\n  fix:');
  commit('Read .env');
  git(second, 'pull', '--quiet', '--ff-only');
  const { status, text } = await inSecond('preview');
  expect(text).toMatch(
    /shop\/\.env: no such file\n +fix: .* npx pulumi-swarm secret set home stacks\.shop\.variables\.NAME/,
  );
  expect(status).not.toBe(0);
});
