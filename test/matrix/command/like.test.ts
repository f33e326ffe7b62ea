/**
 * Previews of pull requests with `--like`, from the packed package. Each test goes on from where the one before has left the swarm.
 * @steps
 */
import { execFileSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import * as path from 'node:path';
import { FakeForge } from '../../support/ci/fake-forge';
import { Installation } from '../../support/installation';
import { machinesForPulumi } from '../../support/simulation/for-pulumi';
import { Project } from '../../support/story/project';
import { fail, succeed } from '../../support/story/result';

const installation = new Installation();
const variables = {
  PULUMI_HOME: path.join(installation.folder, 'home'),
  PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: 'true',
  PULUMI_SKIP_UPDATE_CHECK: 'true',
};
const infra = Project.within(installation, 'infra', variables);
const shop = Project.within(installation, 'shop', variables);
const { simulation, lan, key } = machinesForPulumi();
const forge = new FakeForge();

const inShop = (file: string): string => path.join(installation.folder, 'shop', file);
const git = (...args: string[]): string => execFileSync('git', args, { cwd: inShop('.'), encoding: 'utf8' });
const variablesOf = (service: string): string[] | undefined =>
  [...simulation.swarm.workload.services.values()].find(({ Spec }) => Spec.Name === service)?.Spec.TaskTemplate
    .ContainerSpec?.Env;

function configure(environment: string, word: unknown, temporary = true): void {
  shop.configure(environment, {
    target: 'infra/staging',
    temporary,
    ssh: { privateKeyFile: key.path },
    stacks: { 'shop-{environment}': { compose: 'compose.yaml', variables: { WORD: word } } },
    https: { sites: { '{environment}.test': 'shop-{environment}_web:80' } },
  });
}

function checkOutAgain(environment: string): void {
  for (const file of ['.state', `Pulumi.${environment}.yaml`]) rmSync(inShop(file), { recursive: true, force: true });
}

beforeAll(async () => {
  simulation.addMachines(1);
  await Promise.all([lan.connect(), installation.installWorkingTree()]);
  infra.createFolder().configure('staging', {
    machines: { kind: 'existing' },
    ssh: { privateKeyFile: key.path },
    nodes: lan.machines.map((machine) => ({ ...machine, role: 'manager' })),
    https: { issuer: 'internal' },
    guests: true,
  });
  shop.createFolder().write('compose.yaml', 'services: { web: { image: "shop:1", environment: ["WORD=${WORD}"] } }');
  git('init', '--quiet');
  succeed(await infra.type('pulumi stack init staging'));
  succeed(await infra.type('pulumi up --yes --skip-preview'));
});
afterAll(() => {
  forge.stop();
  installation.remove();
});

it('refuses a template that is not temporary', async () => {
  configure('live', 'live', false);
  expect(fail(await shop.swarm('up pr-12 --like live')).text).toContain('Pulumi.live.yaml lacks `temporary: true`');
});

it('deploys a copy of the template, which git ignores', async () => {
  configure('preview', 'one');
  succeed(await shop.swarm('up pr-12 --like preview --yes'));
  expect(variablesOf('shop-pr-12_web')).toEqual(['WORD=one']);
  expect(git('status', '--short')).not.toContain('pr-12');
});

it('takes the newer template at the next run, also in another checkout', async () => {
  checkOutAgain('pr-12');
  configure('preview', 'two');
  succeed(await shop.swarm('up pr-12 --like preview --yes'));
  expect(variablesOf('shop-pr-12_web')).toEqual(['WORD=two']);
});

it.each(['pr-12', 'pr-13'])('decrypts the values of the template for %s', async (environment) => {
  if (environment === 'pr-12') {
    shop.write('word', 'hidden');
    succeed(await shop.swarm(`secret set preview 'stacks["shop-{environment}"].variables.WORD' <word`));
  }
  succeed(await shop.swarm(`up ${environment} --like preview --yes`));
  expect(variablesOf(`shop-${environment}_web`)).toEqual(['WORD=hidden']);
});

it('comments the address, and lists the previews of closed pull requests', async () => {
  const job = { GITHUB_API_URL: await forge.start(), GITHUB_REPOSITORY: 'o/r', GITHUB_TOKEN: 't', PULL_REQUEST: '12' };
  succeed(await shop.swarm('previews comment pr-12', job));
  expect(forge.comments).toMatchObject([{ body: expect.stringContaining('https://pr-12.test/') as string }]);
  forge.pullRequests.set(12, 'closed').set(13, 'open');
  expect(await shop.swarm('previews closed --json', job)).toMatchObject({ status: 0, stdout: '["pr-12"]\n' });
});

it('leaves an environment alone that is not temporary, with or without its file', async () => {
  succeed(await shop.type('pulumi stack init live'));
  succeed(await shop.type('pulumi up --stack live --yes --skip-preview'));
  expect(fail(await shop.swarm('up live --like preview --yes')).text).toContain('has its own file');
  checkOutAgain('live');
  expect(fail(await shop.swarm('down live --like preview --yes')).text).toContain('is deployed, and is not temporary');
  expect(existsSync(inShop('Pulumi.live.yaml'))).toBe(false);
});

it('removes a preview from another checkout with its Pulumi stack, and succeeds if there is none', async () => {
  checkOutAgain('pr-12');
  succeed(await shop.swarm('down pr-12 --like preview --yes'));
  expect(succeed(await shop.swarm('down pr-12 --like preview --yes')).text).toContain('nothing to delete');
  expect(['pr-12', 'pr-13', 'live'].filter((name) => variablesOf(`shop-${name}_web`))).toEqual(['pr-13', 'live']);
  expect(succeed(await shop.type('pulumi stack ls')).text).not.toContain('pr-12');
  expect(existsSync(inShop('Pulumi.pr-12.yaml'))).toBe(false);
});

it('removes the services of a preview that its state has lost', async () => {
  succeed(await shop.type('pulumi stack rm pr-13 --force --yes'));
  expect(succeed(await shop.swarm('down pr-13 --like preview --yes')).text).toContain('guests remove');
  configure('preview', 'three');
  expect(fail(await shop.swarm('up pr-13 --like preview --yes')).text).not.toContain('pulumi-swarm.guest');
  succeed(await shop.swarm('down pr-13 --like preview --yes'));
  expect([...simulation.swarm.workload.services.values()].filter(({ Spec }) => Spec.Name.includes('pr-13'))).toEqual(
    [],
  );
});
