/**
 * An application with a database, a migration and a site is renamed in every way, with the packed package on two machines.
 * The database has never answered with fewer rows.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { parse, stringify } from 'yaml';
import { Database } from '../../support/probes/database';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { Installation, type Result } from '../../support/installation';
import { lasting } from '../../support/reliability';

const [LAB, SUBNET, FILE] = ['renames', '10.141.0', 'Pulumi.shop.yaml'];
const SITE = '127.141.0.11';
const IMAGES = 'registry.lab:5000/swarm';

/** The names and settings that the tests change. */
const application = {
  stack: 'shop',
  service: 'db',
  key: 'data',
  volume: {} as object,
  constraints: ['node.hostname == node2'],
  migration: 'true',
  migrationRestart: undefined as string | undefined,
  network: {} as object,
  /** The stack of the database, if it has one of its own. */
  dataStack: undefined as string | undefined,
};

const machines = LabMachines.withDocker(LAB, SUBNET, '22 443 6379', 768);
const installation = new Installation();
let database: Database | undefined;

function configure(change: Partial<typeof application>): void {
  const { stack, service, key, volume, constraints, migration, migrationRestart, network, dataStack } = Object.assign(
    application,
    change,
  );
  const data = {
    services: {
      [service]: {
        image: `${IMAGES}/redis:7`,
        command: 'redis-server --appendonly yes --appendfsync always --protected-mode no --dir /data',
        ports: ['6379:6379'],
        volumes: [`${key}:/data`],
        deploy: { placement: { constraints } },
      },
    },
    volumes: { [key]: volume },
  };
  const onFirst = { placement: { constraints: ['node.hostname == node1'] } };
  const services = {
    migrate: {
      image: `${IMAGES}/httpd:1`,
      entrypoint: ['sh', '-c', `echo run >>/host/migrations; ${migration}`],
      user: '0',
      restart: migrationRestart,
      volumes: ['/srv:/host'],
      deploy: onFirst,
    },
    web: {
      image: `${IMAGES}/httpd:1`,
      stop_grace_period: '1s',
      depends_on: { migrate: { condition: 'service_completed_successfully' } },
      // Node2 is the busiest, so that swarm would start a new database on node1.
      deploy: { replicas: 4, placement: { constraints: ['node.hostname == node2'] } },
    },
  };
  const own = dataStack ? { services } : { ...data, services: { ...data.services, ...services } };
  installation.write('app.yaml', stringify({ ...own, networks: { default: network } }));
  installation.write('data.yaml', stringify(data));
  const file = parse(installation.read(FILE)) as { config: Record<string, object> };
  file.config['swarm:environment'] = existingEnvironment([machines.node(1, 'manager'), machines.node(2, 'worker')], {
    stacks: { [stack]: { compose: 'app.yaml' }, ...(dataStack && { [dataStack]: { compose: 'data.yaml' } }) },
    https: { issuer: 'internal', nodes: ['node1'], image: `${IMAGES}/caddy:1`, sites: { [SITE]: `${stack}_web:80` } },
  });
  installation.write(FILE, stringify(file));
}

async function up(change: Partial<typeof application>, label: string): Promise<Result> {
  configure(change);
  const begin = Date.now();
  const result = await installation.command(['up', '--yes']);
  const seconds = Math.round((Date.now() - begin) / 1000);
  process.stderr.write(`  ${label}: status ${result.status} after ${seconds} s\n`);
  return result;
}

async function deploy(change: Partial<typeof application>, label: string): Promise<string> {
  const { status, text } = await up(change, label);
  if (status !== 0) throw new Error(text);
  expect(text).not.toMatch(/timed out|is not removed/);
  return text;
}

/** Expects a warning and a refusal that changes no task, and then follows the line that they print. */
async function renameAsAdvised(change: Partial<typeof application>, label: string): Promise<string> {
  const tasks = (): Promise<string[]> => machines.run(1, 'docker service ps -q $(docker service ls -q) | sort');
  const before = await tasks();
  const refused = await up({ ...change, volume: {} }, `${label}, refused`);
  const line = new RegExp(`to keep the data, set \`(name: \\w+)\` under volumes\\.${application.key} `);
  expect((await installation.command(['preview'])).text).toMatch(line);
  expect(refused.text).toMatch(line);
  expect([refused.status === 0, await tasks()]).toEqual([false, before]);
  return deploy({ volume: parse(line.exec(refused.text)?.[1] ?? '') as object }, label);
}

const networks = (): Promise<string[]> =>
  machines.run(1, "docker network ls -f driver=overlay --format '{{.Name}}' | sort");
const migrations = async (): Promise<number> => (await machines.run(1, 'cat /srv/migrations')).length;
const site = async (): Promise<string> =>
  (await installation.run('curl', ['-fsS', '--noproxy', '*', '--cacert', '.state/https/shop.crt', `https://${SITE}/`]))
    .text;

beforeAll(async () => {
  await machines.start();
  const [{ file }] = await Promise.all([installation.pack(), machines.boot(1, 2)]);
  await installation.install(file);
  expect(await installation.command(['init', 'shop'])).toMatchObject({ status: 0 });
  await deploy({}, 'first run');
  await deploy({ constraints: [] }, 'no constraint');
  database = new Database(machines.get(1).forward);
  await database.checkAndAddRows();
});

afterEach(async () => {
  await database?.checkAndAddRows();
  const copies = await Promise.all(
    [1, 2].map((number) => machines.run(number, 'docker volume ls -q | grep -v ^https_ || true')),
  );
  expect(copies).toEqual([[], ['shop_data']]);
});

afterAll(async () => {
  await database?.stop();
  await machines.end();
  installation.remove();
});

it('keeps the rows of a renamed volume', async () => {
  await renameAsAdvised({ key: 'rows' }, 'volume renamed');
});

it('keeps the rows of a renamed service', async () => {
  await deploy({ service: 'redis' }, 'service renamed');
});

it('keeps the rows of a renamed stack, whose site is back as after a deployment, and leaves no network', async () => {
  const text = await renameAsAdvised({ stack: 'store' }, 'stack renamed');
  expect(await site()).toContain('<html');
  // A node lists its own copy of a removed network until the last container has left it.
  expect(await lasting(async () => (await networks()).filter((name) => name === 'shop_default'))).toEqual([]);
  expect(await networks()).toEqual(['https_default', 'ingress', 'store_default']);
  // Its tasks get ten seconds to stop.
  expect(Number(/^ {2}done +remove the old stack shop +(\d+) s$/m.exec(text)?.[1])).toBeLessThan(60);
});

it('keeps the rows if all is renamed at once, and passes on a network with a fixed name', async () => {
  await deploy({ network: { name: 'store_default' } }, 'network named');
  await renameAsAdvised({ stack: 'mall', service: 'db', key: 'files' }, 'all renamed');
  expect(await site()).toContain('<html');
  expect(await networks()).toEqual(['https_default', 'ingress', 'store_default']);
});

it('keeps the rows of a service that moves to another stack', async () => {
  await renameAsAdvised({ dataStack: 'data' }, 'service moved');
});

it('runs a failed migration once, also through a restart of the manager, and again with the next run', async () => {
  const before = await migrations();
  expect((await up({ migration: 'echo bad statement; false' }, 'failed migration')).text).toContain('bad statement');
  expect((await installation.command(['status'])).text).toMatch(/_migrate: stopped after[^]*bad statement/);
  await machines.run(1, 'systemctl restart docker');
  await sleep(45_000);
  expect(await migrations()).toBe(before + 1);
  expect((await installation.command(['status'])).text).toContain('_migrate: stopped after');
  expect((await up({}, 'the same again')).status).not.toBe(0);
  expect(await migrations()).toBe(before + 2);
});

it('stops a migration that its restart policy repeats, and runs the corrected one', async () => {
  expect((await up({ migrationRestart: 'on-failure' }, 'repeated migration')).text).toContain('_migrate is stopped');
  const before = await migrations();
  await sleep(30_000);
  expect(await migrations()).toBe(before);
  await deploy({ migration: 'true' }, 'corrected migration');
  expect([await migrations(), (await installation.command(['status'])).status]).toEqual([before + 1, 0]);
});
