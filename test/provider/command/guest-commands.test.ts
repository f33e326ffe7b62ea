/**
 * The command in the project of an owner, and in that of its guests: the npm package and real Pulumi, on simulated machines.
 * Each test starts where the previous test ended.
 * @steps
 */
import { stringify } from 'yaml';
import { GUEST_LABEL } from '../../../core/swarm/guests';
import { Installation } from '../../support/installation';
import { failing, ProjectFolder, succeeding } from '../../support/projects';
import { simulatedEnvironment, type SimulatedNode } from '../../support/simulation/environment';
import { machinesForPulumi } from '../../support/simulation/for-pulumi';

const { simulation, lan, key } = machinesForPulumi();
const installation = new Installation();
const infra = new ProjectFolder(installation, 'infra');
const shop = new ProjectFolder(installation, 'shop');

function writeCompose(project: ProjectFolder, version: string): void {
  // By default, each new task is monitored for five seconds.
  const deploy = { update_config: { monitor: '100ms' } };
  project.write('app/Dockerfile', `FROM base:${version}\n`);
  const web = { build: 'app', volumes: ['files:/files'], deploy };
  project.write('compose.yaml', stringify({ services: { web }, volumes: { files: {} } }));
}

function guestSettings(more: object = {}): object {
  return {
    target: 'infra/staging',
    ssh: { privateKeyFile: key.path },
    stacks: { 'shop-{environment}': { compose: 'compose.yaml' } },
    https: { sites: { '{environment}.localhost': 'shop-{environment}_web:80' } },
    ...more,
  };
}

const services = (): string[] => [...simulation.swarm.workload.services.values()].map(({ Spec }) => Spec.Name).sort();

beforeAll(async () => {
  simulation.addMachines(2);
  await lan.connect();
  await installation.installWorkingTree();
  const nodes = new Map<string, SimulatedNode>([
    ['n1', { role: 'manager' }],
    ['n2', { role: 'worker' }],
  ]);
  for (const project of [infra, shop]) writeCompose(project.create(), '1');
  infra.configure('staging', {
    ...simulatedEnvironment(lan.machines, key.path, nodes),
    guests: true,
    limits: { downSeconds: 2 },
    https: { issuer: 'internal', nodes: ['n1'] },
    stacks: { wiki: { compose: 'compose.yaml' } },
  });
  shop.configure('main', guestSettings());
  shop.configure('pr-12', guestSettings({ temporary: true, build: { from: 'main' } }));
});
afterAll(() => {
  installation.remove();
});

it('says that a guest needs the backend of its owner', async () => {
  expect(await failing(shop.command('up main'))).toMatch(/target infra\/staging is not in the backend[^]*state move/);
});

it('deploys two guests, the second with the image of the first, and names the site of each', async () => {
  await succeeding(infra.command('up'));
  expect(await succeeding(infra.command('outputs'))).toMatch(/target +\(for guests/);
  for (const environment of ['main', 'pr-12']) {
    const text = await succeeding(shop.command(`up ${environment}`));
    expect(text).toContain(`shop-${environment}: release 1 is live at https://${environment}.localhost/`);
    expect(text).toContain('HTTPS, through n1:');
    if (environment === 'pr-12') expect(text).toContain('from main, without a build');
  }
});

it('shows a guest only its own services and volumes', async () => {
  const status = await succeeding(shop.command('status pr-12'));
  expect(status).toMatch(/pr-12: healthy[^]*shop-pr-12_web +1\/1/);
  expect(status).not.toMatch(/wiki|shop-main|main\.localhost|tls-proxy|backup/);
  for (const words of ['logs pr-12 wiki', 'exec pr-12 wiki_web -- true', 'restart pr-12 shop-main_web'])
    expect(await failing(shop.command(words))).toMatch(/there is no service[^]*shop-pr-12_web/);
  const volumes = await succeeding(shop.command('volumes pr-12'));
  expect(volumes).toContain('shop-pr-12_files');
  expect(volumes).not.toMatch(/wiki|shop-main|https/);
  expect(await failing(shop.command('volumes empty pr-12 wiki_files --yes'))).toContain(
    'no volume that only pr-12 uses',
  );
});

it('refuses the commands for the whole swarm in a guest', async () => {
  for (const command of ['off', 'on', 'update', 'repair', 'backup', 'restore', 'guests'])
    expect(await failing(shop.command(`${command} main`))).toContain('main is a guest of infra/staging');
});

it('releases one stack of a guest with its sites, and rolls it back', async () => {
  writeCompose(shop, '2');
  const sites = { 'main.localhost': 'shop-main_web:80', 'www.localhost': 'shop-main_web:80' };
  shop.configure('main', guestSettings({ https: { sites } }));
  expect(await succeeding(shop.command('up main --only shop-main'))).toMatch(/release 2 is live at .*www\.localhost/);
  expect(await succeeding(shop.command('rollback main shop-main --yes'))).toContain('main: healthy');
});

it('leaves no record of a run that is refused', async () => {
  shop.configure('thief', guestSettings({ https: { sites: { 'main.localhost': 'shop-thief_web:80' } } }));
  expect(await failing(shop.command('up thief'))).toContain('main.localhost belongs to shop/main');
  const configs = [...simulation.swarm.objects.configs.values()];
  expect(configs.filter(({ Spec }) => Spec.Labels?.[GUEST_LABEL] === 'shop/thief')).toEqual([]);
});

it('keeps the failure of a guest from the others, and only warns its owner', async () => {
  const db = { image: 'db:broken', deploy: { update_config: { monitor: '100ms', failure_action: 'continue' } } };
  shop.write('db.yaml', stringify({ services: { db } }));
  simulation.swarm.workload.brokenImages.add('db:broken');
  const stacks = { broken: { compose: 'db.yaml', convergeTimeoutSeconds: 5 } };
  shop.configure('broken', guestSettings({ stacks, https: undefined }));
  await failing(shop.command('up broken'));
  expect(await failing(shop.command('status broken'))).toMatch(
    /its last deployment has failed\n.*broken_db has failed/,
  );
  expect(await succeeding(shop.command('status pr-12'))).not.toContain('broken');
  expect(await succeeding(infra.command('status'))).toContain('warning: broken_db of the guest shop/broken');
  await succeeding(shop.command('down broken --yes'));
});

it('lists the guests for their owner, and refuses its down', async () => {
  const row = /shop\/pr-12 +shop-pr-12 +pr-12\.localhost +yes +\d+ min ago/;
  expect(await succeeding(infra.command('guests'))).toMatch(row);
  expect(JSON.parse((await infra.command('guests --json')).stdout)).toMatchObject([
    { name: 'shop/main', temporary: false },
    { name: 'shop/pr-12', temporary: true },
  ]);
  const status = await succeeding(infra.command('status'));
  expect(status).toMatch(row);
  expect(status).not.toContain('shop-main_web');
  const before = services();
  expect(await failing(infra.command('down --yes'))).toContain(
    'has guests, which would end with it: shop/main, shop/pr-12',
  );
  expect(services()).toEqual(before);
});

it('says what the down of a guest deletes, and deletes only that', async () => {
  const question = await failing(shop.command('down pr-12'));
  expect(question).toMatch(/from the swarm of infra\/staging[^]*volumes are deleted too: shop-pr-12_files\n/);
  const others = services().filter((name) => !name.includes('pr-12'));
  expect(await succeeding(shop.command('down pr-12 --yes'))).not.toMatch(/machine/);
  expect(services()).toEqual(others);
});

it('lets the owner remove a guest that has forgotten its state', async () => {
  expect(await succeeding(shop.command('down main --leave --yes'))).toContain('guests remove staging shop/main');
  expect(await failing(infra.command('guests remove shop/main'))).toContain('Its volumes stay');
  await succeeding(infra.command('guests remove shop/main --yes'));
  expect(await succeeding(infra.command('guests'))).toContain('staging has no guests');
  expect(services().filter((name) => name.includes('main'))).toEqual([]);
});

it('keeps a temporary guest from the volume that this guest has left, until it takes another name', async () => {
  const volumes = (): string[] =>
    simulation.machines.flatMap((machine) => [...machine.volumes.keys()].filter((name) => name.startsWith('shop-')));
  const write = (volume: string): void => {
    const web = { image: 'web:1', volumes: [`${volume}:/files`], deploy: { update_config: { monitor: '100ms' } } };
    shop.write('compose.yaml', stringify({ services: { web }, volumes: { [volume]: {} } }));
  };
  shop.configure('main', guestSettings({ temporary: true, https: undefined }));
  write('files');
  expect(await failing(shop.command('up main'))).toMatch(/the volume shop-main_files exists already on n\d/);
  expect(await failing(shop.command('volumes remove main shop-main_files --yes'))).toContain('no volume that only');
  write('uploads');
  await succeeding(shop.command('up main'));
  expect(volumes().sort()).toEqual(['shop-main_files', 'shop-main_uploads']);
  await succeeding(shop.command('down main --yes'));
  expect(volumes()).toEqual(['shop-main_files']);
});
