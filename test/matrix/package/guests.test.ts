/**
 * Three projects in three folders, with the packed package and its command: the owner of a swarm, and two applications
 * with their previews. Each test goes on from where the one before has left the swarm.
 * @steps
 */
import { readFileSync } from 'node:fs';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { Browser, PATIENT } from '../../support/https/browser';
import { pushCurrentCaddy } from '../../support/https/swarm';
import { Installation } from '../../support/installation';
import { lab, labKeyFile } from '../../support/lab';
import { labImage } from '../../support/labs/stack-trial';
import { failing, ProjectFolder, succeeding } from '../../support/projects';

const STORAGE = 9;
const machines = LabMachines.withDocker('guests', '10.133.0', '22', 768);
const installation = new Installation();
const [infra, shop, blog] = ['infra', 'shop', 'blog'].map((name) => new ProjectFolder(installation, name)) as [
  ProjectFolder,
  ProjectFolder,
  ProjectFolder,
];
let browser: Browser;

const DOCKERFILE = `FROM ${labImage('demo:1')}
COPY page /www/index.html
ENTRYPOINT ["sh", "-c", "trap 'exit 0' TERM; httpd -p 8080 -h /www; while :; do busybox sleep 1; done"]
`;
const web = { build: 'web', deploy: { replicas: 2, update_config: { order: 'start-first' } } };
const SHOP = {
  services: {
    web,
    db: {
      image: labImage('postgres:17'),
      environment: { POSTGRES_PASSWORD_FILE: '/run/secrets/password' },
      secrets: ['password'],
      volumes: ['rows:/var/lib/postgresql/data'],
    },
    report: { image: labImage('demo:1'), entrypoint: ['sh', '-c', ':'], deploy: { mode: 'replicated-job' } },
  },
  secrets: { password: {} },
  volumes: { rows: {} },
};

function configureOwner(...nodes: object[]): void {
  const storage = machines.get(STORAGE);
  const backup = {
    repository: `sftp:root@${storage.address}:/srv/backups`,
    password: 'of a test',
    privateKey: readFileSync(labKeyFile, 'utf8'),
    hostKey: storage.hostKey,
  };
  const https = { issuer: 'internal', image: labImage('caddy:2'), nodes: ['node1'] };
  infra.configure('staging', existingEnvironment(nodes, { guests: true, https, backup }));
}

function guest(stack: string, site: string, settings: object = {}): object {
  return {
    target: 'infra/staging',
    ssh: { privateKeyFile: labKeyFile },
    stacks: { [stack]: { compose: 'compose.yaml', ...settings } },
    https: { sites: { [site]: `${stack}_web:8080` } },
  };
}

const SHOP_SETTINGS = { secrets: { password: 'of a test' }, services: { report: { schedule: '@daily' } } };
const site = (name: string) => ({ url: `https://${name}/`, addresses: [machines.get(1).address], ...PATIENT });
const pageOf = async (name: string): Promise<string | undefined> => (await browser.ask(site(name))).text;
const sql = async (query: string): Promise<string> =>
  (await succeeding(shop.command(`exec live shop_db -- psql -U postgres -Atc '${query}'`))).trim();

/** Runs `work` while clients of the sites send ten requests a second each, and expects that none fails. */
async function withoutFailures([name, ...others]: readonly string[], work: () => Promise<unknown>): Promise<void> {
  if (name === undefined) {
    await work();
    return;
  }
  const answers = await browser.during(site(name), () => withoutFailures(others, work));
  process.stderr.write(`  ${name}: ${answers.length} requests\n`);
  expect(answers.filter(({ status }) => status !== 200)).toEqual([]);
}

/** Lists everything that a guest may leave in the swarm and on a node. */
async function contents(): Promise<string[]> {
  const inSwarm = `docker service ls --format '{{.Name}}'; docker network ls --filter scope=swarm --format '{{.Name}}'
    docker config ls --format '{{.Name}}'; docker secret ls --format '{{.Name}}'
    docker node ls -q | xargs docker node inspect --format '{{.Spec.Labels}}'`;
  const onNode = `docker volume ls -q; docker image ls --format '{{.Repository}}:{{.Tag}}' | grep -v registry.lab
    ls /etc/systemd/system /var/lib/pulumi-swarm/stack-volumes /var/lib/pulumi-swarm/contexts
    docker ps -q -f name=https_tls | xargs -r -I ID docker exec ID sh -c 'busybox find /routes /gateways | grep -e -pr-'; true`;
  return (await Promise.all([machines.run(1, inSwarm), machines.run(1, onNode), machines.run(2, onNode)]))
    .flat()
    .sort();
}

beforeAll(async () => {
  await lab(['prepare', 'postgres'], {});
  await machines.start();
  await Promise.all([machines.boot(1, 2, STORAGE), installation.installWorkingTree()]);
  await pushCurrentCaddy(machines);
  browser = new Browser('guests');
  for (const project of [infra, shop, blog]) project.create();
  for (const project of [shop, blog]) {
    project.write('web/Dockerfile', DOCKERFILE);
    project.write('web/page', `${project.name} 1`);
  }
  shop.write('compose.yaml', JSON.stringify(SHOP));
  blog.write('compose.yaml', JSON.stringify({ services: { web } }));
  configureOwner(machines.node(1, 'manager'), machines.node(2, 'worker'));
  shop.configure('live', guest('shop', 'shop.test', SHOP_SETTINGS));
  shop.configure('preview', {
    ...guest('shop-{environment}', '{environment}.shop.test', SHOP_SETTINGS),
    temporary: true,
  });
  blog.configure('live', guest('blog', 'blog.test'));
});

afterAll(async () => {
  browser.close();
  await machines.end();
  installation.remove();
});

it('serves the sites of two guests, which begin at the same time', async () => {
  await succeeding(infra.command('up'));
  const { stdout } = await infra.command('outputs --json');
  browser.roots.push(
    (JSON.parse(stdout) as { access: { https: { rootCertificate: string } } }).access.https.rootCertificate,
  );
  const texts = await Promise.all([succeeding(shop.command('up live')), succeeding(blog.command('up'))]);
  expect(texts).toEqual([expect.stringContaining('https://shop.test/'), expect.stringContaining('https://blog.test/')]);
  expect([await pageOf('shop.test'), await pageOf('blog.test')]).toEqual(['shop 1', 'blog 1']);
  await sql('create table orders as select 42 as number');
});

it('loses no request while both release at the same time', async () => {
  for (const project of [shop, blog]) project.write('web/page', `${project.name} 2`);
  await withoutFailures(['shop.test', 'blog.test'], () =>
    Promise.all([shop, blog].map((project) => succeeding(project.command('up live')))),
  );
  expect([await pageOf('shop.test'), await pageOf('blog.test')]).toEqual(['shop 2', 'blog 2']);
});

it('shows and rolls back a guest’s own stacks, and no others', async () => {
  const status = await succeeding(blog.command('status'));
  expect(status).toContain('blog_web');
  expect(status).not.toContain('shop');
  expect(await succeeding(shop.command('logs live shop_db'))).toContain('ready to accept connections');
  await failing(blog.command('rollback live shop'));
  await succeeding(blog.command('rollback live blog'));
  expect(await pageOf('blog.test')).toBe('blog 1');
  expect(await succeeding(infra.command('status'))).toMatch(/blog\/live[^]*shop\/live/);
});

it('lets two previews come and go, which leave nothing', async () => {
  const before = await contents();
  await withoutFailures(['shop.test'], async () => {
    for (const name of ['pr-1', 'pr-2']) {
      shop.write('web/page', name);
      expect(await succeeding(shop.command(`up ${name} --like preview`))).toContain(`https://${name}.shop.test/`);
    }
    expect([await pageOf('pr-1.shop.test'), await pageOf('pr-2.shop.test')]).toEqual(['pr-1', 'pr-2']);
    await succeeding(shop.command('down pr-1 --like preview --yes'));
    expect(await pageOf('pr-2.shop.test')).toBe('pr-2');
    expect(await succeeding(infra.command('guests'))).toContain('shop/pr-2');
    await succeeding(infra.command('guests remove shop/pr-2 --yes'));
  });
  shop.write('web/page', 'shop 2');
  expect(await contents()).toEqual(before);
  expect(await sql('select number from orders')).toBe('42');
});

it('harms nobody when a guest claims another’s host name, or fails', async () => {
  await withoutFailures(['shop.test', 'blog.test'], async () => {
    blog.configure('live', guest('blog', 'shop.test'));
    expect(await failing(blog.command('up'))).toContain('the host name shop.test belongs to shop/live');
    blog.configure('live', guest('blog', 'blog.test'));
    blog.write('web/Dockerfile', `${DOCKERFILE}ENTRYPOINT ["sh", "-c", "exit 3"]\n`);
    await failing(blog.command('up'));
  });
  expect(await succeeding(shop.command('status live'))).toContain('live: healthy');
  await succeeding(infra.command('status'));
  expect(await failing(infra.command('down --yes'))).toContain('has guests');
  blog.write('web/Dockerfile', DOCKERFILE);
  await succeeding(blog.command('up'));
});

it('gives a new node the guests’ images, so that it takes the tasks of a drained one', async () => {
  await machines.boot(3);
  const nodes = [machines.node(1, 'manager'), machines.node(2, 'worker'), machines.node(3, 'worker')];
  configureOwner(...nodes);
  await succeeding(infra.command('up'));
  const images = await machines.run(3, "docker image ls --format '{{.Repository}}'");
  expect(images).toEqual(
    expect.arrayContaining([expect.stringMatching(/shop-web$/), expect.stringMatching(/blog-web$/)]),
  );
  configureOwner(...nodes.with(1, machines.node(2, 'worker', { availability: 'drain' })));
  await withoutFailures(['shop.test', 'blog.test'], () => succeeding(infra.command('up --yes')));
  expect(await machines.run(3, 'docker ps -q -f name=_web')).not.toEqual([]);
  configureOwner(...nodes);
  await succeeding(infra.command('up'));
  expect(await sql('select number from orders')).toBe('42');
});

it('brings the guests’ rows back after the swarm is lost', async () => {
  await succeeding(infra.command('backup'));
  await Promise.all([1, 2, 3].map((number) => machines.recreate(number)));
  configureOwner(machines.node(1, 'manager'), machines.node(2, 'worker'), machines.node(3, 'worker'));
  expect(await succeeding(infra.command('restore'))).toContain('shop_rows');
  await Promise.all([shop, blog].map((project) => succeeding(project.command('up live'))));
  expect(await sql('select number from orders')).toBe('42');
  expect([await pageOf('shop.test'), await pageOf('blog.test')]).toEqual(['shop 2', 'blog 2']);
});
