/**
 * Real applications go through the same steps under docker compose on node1, and then on a swarm of node1 and node2.
 * @steps
 */
import { readFileSync } from 'node:fs';
import { mapValues } from '../../../core/records';
import { quote } from '../../../core/ssh/shell';
import { LabMachines } from '../../support/existing';
import { lab } from '../../support/lab';
import { type Application, APPLICATIONS } from '../../support/labs/applications';
import { DATA, postgres, PostgresProject, printed, UP } from '../../support/labs/postgres-project';
import { labImage } from '../../support/labs/stack-trial';
import { lasting } from '../../support/reliability';
import { providedBy } from '../../support/tools';

const machines = LabMachines.withDocker('apps', '10.93.0', '22', 1024);
const project = new PostgresProject(machines);
const { succeed, fail } = project;
const applications = Object.entries(APPLICATIONS);

const CURL = 'curl --silent --show-error --fail --max-time 20';

/** Each service gets the setting as its host name, so a new value replaces all containers. */
function filesOf({ services, files }: Application, hostname: string): [string, string][] {
  const compose = { services: mapValues(services, (service) => ({ ...service, restart: 'always', hostname })) };
  return Object.entries({ ...files, 'compose.yaml': JSON.stringify(compose) });
}

function writeFiles(name: string, application: Application, setting: string): void {
  for (const [file, text] of filesOf(application, setting)) project.write(`${name}/${file}`, text);
}

async function compose(command: string): Promise<void> {
  for (const [name] of applications) await machines.run(1, `cd /srv/${name} && docker compose ${command}`);
}

const underCompose = {
  name: 'under docker compose',
  nodes: [1],
  async begin(): Promise<void> {
    const install = 'install -D /dev/stdin /usr/local/lib/docker/cli-plugins/docker-compose';
    await machines.shell.run(machines.get(1), install, 120, readFileSync(providedBy('docker-compose')));
    for (const [name] of applications) await machines.run(1, `install -d -o 999 /srv/${name}/database`);
  },
  async up(setting: string): Promise<void> {
    for (const [name, application] of applications)
      for (const [file, text] of filesOf(application, setting))
        await machines.run(1, `printf %s ${quote(text)} >/srv/${name}/${file}`);
    await compose('up --detach');
  },
  restart: () => compose('restart'),
  end: () => compose('down'),
};

const onSwarm: typeof underCompose = {
  name: 'on the swarm',
  nodes: [1, 2],
  async begin() {
    project.setAvailability('active', 'active');
    for (const [name, application] of applications) {
      writeFiles(name, application, 'first');
      const said = await succeed(`npx pulumi-swarm add ${name}/compose.yaml`);
      expect(said.includes('https.md#traefik')).toBe(application.onSwarm !== undefined);
    }
  },
  async up(setting) {
    for (const [name, application] of applications)
      writeFiles(name, { ...application, services: application.onSwarm ?? application.services }, setting);
    expect(await succeed(UP)).not.toMatch(/crashed|#traefik/);
  },
  async restart() {
    for (const service of ['feeds_db', 'notices_web', 'routes_web'])
      await succeed(`npx pulumi-swarm restart ${service}`);
  },
  end: () => Promise.resolve(),
};

/** Returns the names of the applications that still lack their answer after a while. */
function lacking(isExpected = (answer: string, pattern: RegExp): boolean => pattern.test(answer)): Promise<string[]> {
  const ask = async ([name, { read }]: [string, Application]): Promise<string[]> => {
    const answer = await machines.run(1, `${CURL} ${read[0]}`).catch(() => undefined);
    return answer && isExpected(answer.join(), read[1]) ? [] : [name];
  };
  return lasting(async () => (await Promise.all(applications.map(ask))).flat());
}

beforeAll(async () => {
  await lab(['prepare', 'applications'], {});
  await project.create();
});

afterAll(async () => {
  await machines.end();
  project.remove();
});

describe.each([underCompose, onSwarm])('$name, Miniflux, ntfy and Traefik', (way) => {
  afterAll(way.end);

  it('start, and take data', async () => {
    await way.begin();
    await way.up('first');
    expect(await lacking(() => true)).toEqual([]);
    for (const [, { write }] of applications) if (write) await machines.run(1, `${CURL} ${write}`);
    expect(await lacking()).toEqual([]);
  });

  it('keep it after a changed setting', async () => {
    await way.up('second');
    expect(await lacking((answer, pattern) => pattern.test(answer) && !answer.includes('first'))).toEqual([]);
  });

  it('keep it after a restart', async () => {
    await way.restart();
    expect(await lacking()).toEqual([]);
  });

  it('keep it after a reboot', async () => {
    for (const number of way.nodes) await machines.run(number, 'sync');
    await Promise.all(way.nodes.map((number) => machines.off(number)));
    await machines.boot(...way.nodes);
    for (const number of way.nodes) await machines.run(number, 'systemctl start docker');
    expect(await lacking()).toEqual([]);
  });
});

it('exec says that the image of Miniflux has no shell', async () => {
  expect(await fail('npx pulumi-swarm exec feeds_web')).toMatch(/^error: the image of feeds_web has no shell/);
});

it('a job outlasts the HEALTHCHECK of its image, and writes to a folder as its USER', async () => {
  const dockerfile = `FROM ${labImage('postgres:17')}\nUSER postgres\nHEALTHCHECK --interval=2s CMD pg_isready\n`;
  project.write('job/Dockerfile', dockerfile);
  const command = ['sh', '-c', 'sleep 25 && echo done >/etc/results/job'];
  project.setStack('job', {
    migrate: { build: 'job', command, volumes: ['./results:/etc/results'], deploy: { mode: 'replicated-job' } },
  });
  project.set(['stacks', 'job', 'mounts'], { './results': 'data' });
  await succeed(`${UP} --only job`);
  const read = 'cat /var/lib/docker/volumes/job_folder-results/_data/job || true';
  expect([...(await machines.run(1, read)), ...(await machines.run(2, read))]).toEqual(['done']);
});

it('a database that is killed during its set-up, or whose script fails, fails the run, and the printed command leads to a whole one', async () => {
  const volumes = [`data:${DATA}`, './init.sh:/docker-entrypoint-initdb.d/init.sh:ro'];
  const healthcheck = { test: 'pg_isready --host 127.0.0.1', interval: '5s' };
  project.setStack('half', { db: postgres({ volumes, healthcheck, mem_limit: '100M' }) }, { data: {} });
  project.write('init.sh', 'busybox tail /dev/zero');
  const text = await fail(`${UP} --only half`);
  expect(text).toMatch(/killed during its first start[^]*memory limit[^]*half_data on node. may be half set up/);
  expect(await fail(`${UP} --only half`)).toMatch(/may be half set up[^]*no service was changed/);
  await succeed(`${printed(text, /npx pulumi-swarm volumes remove .*/)} --yes`);
  // Without a health check or a client, its task counts as running at once.
  project.setStack('half', { db: postgres({ volumes, healthcheck: undefined }) }, { data: {} });
  project.write('init.sh', 'sleep 20; psql --command "CREAT TABLE orders ()"');
  const ofScript = await fail(`${UP} --only half`);
  expect(ofScript).toMatch(/has ended during its first start[^]*CREAT TABLE[^]*may be half set up/);
  await succeed(`${printed(ofScript, /npx pulumi-swarm volumes remove .*/)} --yes`);
  project.write('init.sh', 'psql --command "CREATE TABLE orders AS SELECT 4711"');
  await succeed(`${UP} --only half`);
  expect(await succeed('npx pulumi-swarm exec half_db -- psql -U postgres -c "TABLE orders"')).toContain('4711');
});

it('a set-up outlasts the time limit, and finishes before the next release replaces its task, also without a port', async () => {
  const volumes = [`data:${DATA}`, './slow.sh:/docker-entrypoint-initdb.d/slow.sh:ro'];
  const declare = (hostname: string, seconds: number): void => {
    const db = postgres({ volumes, hostname, healthcheck: undefined, command: '-c listen_addresses=localhost' });
    project.setStack('slow', { db }, { data: {} });
    project.set(['stacks', 'slow', 'startTimeoutSeconds'], seconds);
  };
  project.write('slow.sh', 'sleep 150; psql --command "CREATE TABLE orders AS SELECT 4711"');
  declare('first', 30);
  expect(await fail(`${UP} --only slow`)).toContain('slow_db was left running, as it may be setting up its data');
  declare('second', 300);
  await succeed(`${UP} --only slow`);
  expect(await succeed('npx pulumi-swarm exec slow_db -- psql -U postgres -c "TABLE orders"')).toContain('4711');
});

describe('on a volume that only containers mount, as with NFS', () => {
  const volumes = [`data:${DATA}`, './far.sh:/docker-entrypoint-initdb.d/far.sh:ro'];
  const db = postgres({ volumes, deploy: { placement: { constraints: ['node.hostname == node1'] } } });
  const o = 'lowerdir=/srv/far/lower,upperdir=/srv/far/files,workdir=/srv/far/work';
  const storage = { data: { driver_opts: { type: 'overlay', device: 'overlay', o } } };
  const stop = (name: string): Promise<unknown> =>
    machines.run(1, `docker service scale -d ${name}=0; while docker ps | grep -q ${name}; do sleep 1; done`);

  it('a whole database that is new to its stack is not suspected after a wrong setting', async () => {
    await machines.run(1, 'mkdir -p /srv/far/lower /srv/far/files /srv/far/work');
    project.setStack('former', { db }, storage);
    project.write('far.sh', 'psql -U postgres --command "CREATE TABLE kept AS SELECT 4711"');
    await succeed(`${UP} --only former`);
    await stop('former_db');
    project.setStack('far', { db: { ...db, command: ['postgres', '-c', 'work_mem=much'] } }, storage);
    const failure = await fail(`${UP} --only far`);
    expect(failure).toContain('work_mem');
    expect(failure).not.toContain('half set up');
    project.setStack('far', { db }, storage);
    await succeed(`${UP} --only far`);
    expect(await succeed('npx pulumi-swarm exec far_db -- psql -U postgres -c "TABLE kept"')).toContain('4711');
  });
});
