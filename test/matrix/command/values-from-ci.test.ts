/**
 * `fromEnvironment` in a project under git, with the real Pulumi engine on simulated machines.
 * @steps
 */
import { parse, stringify } from 'yaml';
import { Installation } from '../../support/installation';
import { type Result, succeed } from '../../support/story/result';
import { simulatedEnvironment } from '../../support/simulation/environment';
import { machinesForPulumi } from '../../support/simulation/for-pulumi';

const { simulation, lan, key } = machinesForPulumi();
const project = new Installation();

const SECRETS = { DB_PASSWORD: 'first-password-from-ci', API_KEY: 'the-key-from-ci' };
const CI = { ...SECRETS, COMMIT: '0012345', CACHE_IMAGE: 'cache:7' };

/** By default, each new task is monitored for five seconds. */
const QUICKLY = { update_config: { monitor: '100ms' } };

const SHOP = {
  services: {
    web: {
      build: { context: 'app', args: { COMMIT: '${COMMIT}' } },
      environment: { COMMIT: '${COMMIT}', DB_PASSWORD: '${DB_PASSWORD}' },
      secrets: ['key'],
      deploy: QUICKLY,
    },
    cache: { image: 'cache:1', deploy: QUICKLY },
    tool: { image: 'tool:1', deploy: QUICKLY },
  },
  secrets: { key: {} },
};

const SHARED = {
  images: { tool: { context: 'app', args: { VERSION: { fromEnvironment: 'COMMIT' } } } },
  stacks: {
    shop: {
      compose: 'shop.yaml',
      variables: {
        COMMIT: { fromEnvironment: 'COMMIT', default: 'dev' },
        DB_PASSWORD: { fromEnvironment: 'DB_PASSWORD', secret: true },
      },
      secrets: { key: { fromEnvironment: 'API_KEY' } },
      services: { cache: { image: { fromEnvironment: 'CACHE_IMAGE' } }, tool: { image: 'tool' } },
    },
    blog: { compose: 'blog.yaml' },
  },
};

const writeBlog = (image: string): void => {
  project.write('blog.yaml', stringify({ services: { web: { image, deploy: QUICKLY } } }));
};
const serviceNamed = (name: string) =>
  [...simulation.swarm.workload.services.values()].find(({ Spec }) => Spec.Name === name);
const specOf = (name: string): string => JSON.stringify(serviceNamed(name)?.Spec);

/** Runs a line of the shell, which has to succeed without printing a secret. @returns all its output */
async function outputOf(line: string, variables: Record<string, string> = {}): Promise<string> {
  return succeed(await shell(line, variables)).text;
}

async function shell(line: string, variables: Record<string, string> = {}): Promise<Result> {
  const result = await project.run('sh', ['-c', `PATH="$PWD/node_modules/.bin:$PATH"; ${line}`], variables);
  expect(result.text).not.toMatch(/-from-ci/);
  return result;
}

const commit = (): Promise<string> =>
  outputOf('git add . && git -c user.name=test -c user.email=test@localhost -c commit.gpgsign=false commit -qm Change');

beforeAll(async () => {
  simulation.addMachines(1);
  await lan.connect();
  await project.installWorkingTree();
  await outputOf('git init -q && pulumi-swarm init home');
  const machines = simulatedEnvironment(lan.machines, key.path, new Map([['n1', { role: 'manager' }]]));
  const config = { 'swarm:environment': { extends: 'shared.yaml', ...machines } };
  project.write('Pulumi.home.yaml', stringify({ ...(parse(project.read('Pulumi.home.yaml')) as object), config }));
  project.write('shared.yaml', stringify(SHARED));
  project.write('shop.yaml', stringify(SHOP));
  project.write('app/Dockerfile', 'FROM base:1\n');
  writeBlog('blog:1');
  await commit();
});

afterAll(() => {
  project.remove();
});

it('up names every variable that is unset or empty, and changes nothing', async () => {
  const { status, text } = await shell('pulumi-swarm up', { ...CI, API_KEY: '', CACHE_IMAGE: '' });
  expect(status).toBe(1);
  expect(text).toMatch(/shared.yaml:\d+: stacks.shop.secrets.key: the environment variable API_KEY is empty/);
  expect(text).toContain('CACHE_IMAGE is empty');
  expect(simulation.machine('n1').images.size).toBe(0);
});

it('plain Pulumi deploys the values, and stores no secret as plain text', async () => {
  await outputOf('eval "$(pulumi-swarm env)"; pulumi up --stack home --yes --diff', CI);
  expect(specOf('shop_web')).toContain('"COMMIT=0012345","DB_PASSWORD=first-password-from-ci"');
  expect(specOf('shop_cache')).toContain('"Image":"cache:7');
  expect(await outputOf('grep -rl 0012345 .state')).toContain('home.json');
  expect(await shell('grep -rl --exclude-dir=node_modules -e -from-ci .')).toMatchObject({ status: 1, text: '' });
});

it('another value makes a release of the same commit, without edits', async () => {
  await commit();
  await outputOf('pulumi-swarm up', { ...CI, COMMIT: '1e5', DB_PASSWORD: 'second-password-from-ci' });
  expect(specOf('shop_web')).toContain('"COMMIT=1e5","DB_PASSWORD=second-password-from-ci"');
  const hash = (await outputOf('git log -1 --format=%h')).trim();
  expect(await outputOf('pulumi-swarm rollback home shop --list')).toContain(`${hash} Change`);
  expect(await outputOf('git status --porcelain')).toBe('');
});

it('drift calls the unset values unknown, and takes them for no change', async () => {
  const clean = await outputOf('pulumi-swarm drift');
  expect(clean).toContain('stacks.shop.variables.COMMIT: unknown, as COMMIT is not set');
  expect(clean).toContain('nothing was changed by hand');
});

it('drift finds a change by hand of such a value', async () => {
  const web = serviceNamed('shop_web');
  if (!web) throw new Error('there is no service shop_web');
  const { swarm } = simulation;
  const { ID, Spec } = web;
  const edited = JSON.parse(JSON.stringify(Spec).replace('COMMIT=1e5', 'COMMIT=mine')) as typeof Spec;
  swarm.workload.update(ID, edited, swarm.nextVersion());
  const { status, text } = await shell('pulumi-swarm drift');
  swarm.workload.update(ID, Spec, swarm.nextVersion());
  expect([status, text.match(/^!.*/gm)]).toEqual([1, ['! Stack shop', expect.stringMatching(/environment.*by hand/)]]);
});

it('up --only needs no variable of another stack, not even of one that is new', async () => {
  const before = ['shop_web', 'shop_cache', 'shop_tool'].map(specOf);
  writeBlog('blog:2');
  const wiki = { compose: 'wiki.yaml', variables: { PORT: { fromEnvironment: 'WIKI_PORT' } } };
  project.write('wiki.yaml', stringify({ services: { web: { image: 'wiki:1', ports: ['${PORT}:80'] } } }));
  project.write('shared.yaml', stringify({ ...SHARED, stacks: { ...SHARED.stacks, wiki } }));
  const text = await outputOf('pulumi-swarm up --only blog');
  expect(specOf('blog_web')).toContain('"Image":"blog:2');
  expect(['shop_web', 'shop_cache', 'shop_tool'].map(specOf)).toEqual(before);
  expect(serviceNamed('wiki_web')).toBeUndefined();
  expect(text).toMatch(/left for a run without --only: stack wiki$/m);
  expect((await shell('pulumi-swarm up --only shop')).text).toContain('DB_PASSWORD is not set');
});

it('a review of two revisions calls the unset values unknown, and shows the other changes', async () => {
  const text = await outputOf('pulumi-swarm review HEAD');
  expect(text).toMatch(/\*\*Unknown\*\*: .*`stacks.shop.secrets.key`.* not set here: .*`WIKI_PORT`/);
  expect(text).toContain('**New stacks**: `wiki`');
  expect(text).toContain('**New tasks** for `web` in stack `blog`');
  expect(text).not.toMatch(/stack `shop`|Images that are built/);
});

it('a review with the state shows the changes of the values that are set, but no secret', async () => {
  const shared = 'PULUMI_BACKEND_URL="file://$PWD/.state/" PULUMI_CONFIG_PASSPHRASE_FILE=.state/passphrase';
  const text = await outputOf(`${shared} pulumi-swarm review HEAD`, { CACHE_IMAGE: 'cache:8', API_KEY: 'new-from-ci' });
  expect(text).toContain('cache:7 => cache:8');
  expect(text).toContain('secrets.key');
  expect(text).toMatch(/not set here: `COMMIT`, `DB_PASSWORD`, `WIKI_PORT`$/m);
  expect(text).not.toMatch(/environment\.(COMMIT|DB_PASSWORD)|Images that are built/);
});

it('a review says that git ignores a file of variablesFrom', async () => {
  project.write('.git/info/exclude', 'blog.env\n');
  project.write('blog.env', 'A=b\n');
  project.write('shared.yaml', stringify({ stacks: { blog: { compose: 'blog.yaml', variablesFrom: 'blog.env' } } }));
  const { text } = await shell('pulumi-swarm review HEAD');
  expect(text).toMatch(/blog.env: git ignores this file[^]*fromEnvironment/);
  await outputOf('git checkout shared.yaml');
});

it('secret set gives a site in the short form a user', async () => {
  const before = project.read('Pulumi.home.yaml');
  project.write('Pulumi.home.yaml', before.replace('    extends:', '    https: { sites: { a.lan: blog_web:80 } }\n$&'));
  await outputOf(`pulumi-swarm secret set home 'https.sites["a.lan"].users.ada' --generate`);
  expect(parse(project.read('Pulumi.home.yaml'))).toHaveProperty(
    ['config', 'swarm:environment', 'https', 'sites', 'a.lan'],
    { service: 'blog_web:80', users: { ada: { secure: expect.stringMatching(/^v1:/) as string } } },
  );
  project.write('Pulumi.home.yaml', before);
});

it.each(['status', 'rollback home shop', 'down --yes'])('%s needs no variable', async (words) => {
  expect(await outputOf(`pulumi-swarm ${words}`)).not.toMatch(/not set|fromEnvironment/);
});
