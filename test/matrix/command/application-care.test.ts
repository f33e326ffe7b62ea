/**
 * Looks after a running application (test/support/application) from the packed package, with a sudo login on two
 * machines: commands in fresh containers, a new password for its database, a restore, and the removal of volumes.
 * @steps
 */
import { randomBytes } from 'node:crypto';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Keys, withoutKey, withValue } from '../../../config/file/edit';
import { LabMachines } from '../../support/existing';
import { Installation, type Result } from '../../support/installation';
import { labKeyFile } from '../../support/lab';
import { projectRoot } from '../../support/plugin';
import { lasting } from '../../support/reliability';
import { labImage } from '../../support/labs/stack-trial';
import { type Running } from '../../support/command/terminal';

const FILE = 'Pulumi.production.yaml';

const ADD_USER = `apt-get install -qq --no-install-recommends -y sudo >/dev/null 2>&1
useradd --create-home --shell /bin/bash --password '*' deploy
cp -r /root/.ssh /home/deploy && chown -R deploy /home/deploy/.ssh
echo 'deploy ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/deploy`;

/** @param secret the one that the application reads as its password */
const overlay = (secret: string): string => `x-app: &app
  secrets: !override [{ source: ${secret}, target: db_password }]
services:
  web:
    <<: *app
    volumes: !reset []
    configs: [{ source: app_ini, target: /etc/shop/app.ini }]
    healthcheck: { test: [CMD, busybox, wget, -qO/dev/null, 'http://127.0.0.1/'], interval: 3s, start_period: 30s }
    deploy: { update_config: { order: start-first } }
  worker: *app
  migrate: *app
  db:
    ports: !reset []
    deploy: { placement: { constraints: [node.role == worker] } }
configs:
  app_ini: { file: ./config/app.ini }
${secret === 'db_password' ? '' : `secrets:\n  ${secret}: {}`}
`;

const TOOLS = `services:
  bare:
    build: ./bare
    deploy: { replicas: 0 }
  idle:
    image: ${labImage('httpd:1')}
    entrypoint: [sh, -c, 'echo entered; exec "$$@"', sh]
    hostname: idle
    deploy: { replicas: 0, resources: { reservations: { memory: 500M } } }
  report:
    image: ${labImage('httpd:1')}
    command: ls
    volumes: [reports:/reports]
    deploy: { mode: replicated-job }
volumes:
  reports:
`;

const machines = LabMachines.withDocker('care', '10.167.0', '22 8000', 1024);
const installation = new Installation();

async function command(...args: string[]): Promise<string> {
  return succeeded(await installation.command(args));
}

function succeeded({ status, text }: Result): string {
  if (status !== 0) throw new Error(text);
  return text;
}

/** Runs lines as a user types them. */
function shell(script: string): Promise<Result> {
  return installation.run('bash', ['-e', '-o', 'pipefail', '-c', `PATH=$PWD/node_modules/.bin:$PATH\n${script}`]);
}

function set(keys: Keys, value: unknown): void {
  installation.write(FILE, withValue(installation.read(FILE), ['config', 'swarm:environment', ...keys], value));
}

const fresh = (service: string, ...words: string[]): Promise<Result> =>
  installation.command(['exec', '--fresh', 'production', service, ...words]);

async function leftovers(): Promise<string[]> {
  const containers = [1, 2].map((number) => machines.run(number, 'docker ps -aq --filter label=pulumi-swarm.fresh'));
  const services = machines.run(1, 'docker service ls -q --filter label=pulumi-swarm.fresh');
  return (await Promise.all([services, ...containers])).flat();
}

/** On a busy computer, the start takes long enough to be reported. */
const withoutProgress = (text: string): string => text.replaceAll(/^waiting for the container: .*\n/gm, '');

/** Starts a command that reports SIGTERM in the database's volume. */
async function startWaiting(service = 'shop_web'): Promise<Running> {
  const script = `trap 'echo ended >/var/lib/mysql/term; exit' TERM; echo begun; sleep 600 & wait`;
  const words = ['exec', '--fresh', '--no-entrypoint', 'production', service, '--', 'sh', '-c', script];
  const running = installation.start(words);
  await running.shows(/begun/);
  return running;
}

/** Returns why the site fails; nothing if it answers with the rows of its database. */
async function siteFailures(): Promise<string[]> {
  try {
    const options = { signal: AbortSignal.timeout(15_000), headers: { connection: 'close' } };
    const text = await (await fetch(`http://${machines.get(1).forward}:8000/`, options)).text();
    return /^v1 rows=\d/.test(text) ? [] : [text.slice(0, 200)];
  } catch (error) {
    return [String(error)];
  }
}

/** Sends four requests a second during `work`. */
async function underLoad(work: () => Promise<void>): Promise<{ requests: number; failures: string[] }> {
  const answers: Promise<string[]>[] = [];
  const timer = setInterval(() => answers.push(siteFailures()), 250);
  await work().finally(() => {
    clearInterval(timer);
  });
  return { requests: answers.length, failures: (await Promise.all(answers)).flat() };
}

beforeAll(async () => {
  await machines.start();
  await Promise.all([machines.boot(1, 2), installation.pack().then(({ file }) => installation.install(file))]);
  await Promise.all([1, 2].map((number) => machines.run(number, ADD_USER)));
  cpSync(path.join(projectRoot, 'test/support/application'), installation.folder, { recursive: true });
  installation.write('compose.production.yaml', overlay('db_password'));
  installation.write('stacks/tools.yaml', TOOLS);
  installation.write(
    'stacks/bare/Dockerfile',
    `FROM scratch\nCOPY --from=${labImage('httpd:1')} /bin/busybox /busybox\n`,
  );
  await command('init', '--managers', machines.get(1).address);
  set(['ssh'], { user: 'deploy', sudo: true, privateKeyFile: labKeyFile });
  set(['nodes'], [machines.node(1, 'manager'), machines.node(2, 'worker')]);
  set(['engine'], { daemon: { 'insecure-registries': ['registry.lab:5000'] } });
  set(['hosts', 'firewall', 'allow'], [{ port: 8000 }]);
  set(['backup'], { repository: '/srv/backups', volumes: { shop_dbdata: {} } });
  set(['stacks'], {
    shop: { compose: ['compose.yaml', 'compose.production.yaml'], variablesFrom: '.env' },
    tools: { compose: 'stacks/tools.yaml', services: { report: { schedule: '0 3 1 7 *' } } },
  });
  await command('secret', 'set', 'production', 'backup.password', '--generate');
  await command('up', '--yes');
});

afterAll(async () => {
  await machines.end();
  installation.remove();
});

describe('a command in a fresh container', () => {
  afterEach(async () => {
    expect(await leftovers()).toEqual([]);
  });

  it('has the image, variables, secrets and networks of a job, and ends with its own status', async () => {
    const script = 'echo "$DB_USER"; sql -e "select count(*) from migrations"; echo bad >&2; exit 7';
    const { status, stdout, text } = await fresh('shop_migrate', '--', 'sh', '-c', script);
    expect([status, stdout, withoutProgress(text)]).toEqual([7, 'shop\n1\n', 'shop\n1\nbad\n']);
  });

  it('passes any bytes through its pipes, in an image without a shell', async () => {
    const bytes = randomBytes(1_000_000);
    writeFileSync(path.join(installation.folder, 'stacks/in'), bytes);
    succeeded(await shell('pulumi-swarm exec --fresh production tools_bare -- /busybox cat <stacks/in >stacks/out'));
    expect(readFileSync(path.join(installation.folder, 'stacks/out')).equals(bytes)).toBe(true);
    expect((await fresh('tools_bare')).text).toContain('the image of tools_bare has no shell');
  });

  it('is advised for a service that is down, and goes through its entrypoint', async () => {
    expect((await installation.command(['exec', 'production', 'tools_idle'])).text).toContain('add --fresh');
    expect((await fresh('tools_idle', '--node', 'node2', '--', 'echo', 'hi')).stdout).toBe('entered\nhi\n');
  });

  it('is a shell on a terminal, if there is no command', async () => {
    const words = ['exec', '--fresh', 'production', 'tools_report'];
    const { status, text } = await installation.answer(words, '[ -t 0 ] && ls -d /reports; exit 3\n', /# (.\[6n)?$/);
    expect([status, text]).toEqual([3, expect.stringMatching(/fresh container on node\d[^]*\n.*\/reports/)]);
  });

  it('runs where the volume is, and gets SIGTERM after Ctrl-C', async () => {
    expect((await fresh('shop_db', '--node', 'node1', '--', 'true')).text).toContain('node1 does not have its data');
    const running = await startWaiting('shop_db');
    running.child.kill('SIGINT');
    expect(await running.status).toBe(130);
    const file = '/var/lib/docker/volumes/shop_dbdata/_data/term';
    expect(await machines.run(2, `cat ${file} && rm ${file}`)).toEqual(['ended']);
  });

  it('gets no requests, and is left alone by status, drift, up and another such command', async () => {
    const running = await startWaiting();
    const lookUp = 'busybox nslookup -type=a tasks.web 127.0.0.11 | busybox grep -c "^Name:"';
    expect(withoutProgress((await fresh('shop_worker', '--', 'sh', '-c', lookUp)).text)).toBe('1\n');
    for (const words of [['status'], ['drift'], ['up', '--yes']])
      expect(await command(...words)).not.toMatch(/-fresh-/);
    expect(await leftovers()).toHaveLength(2);
    running.child.kill('SIGHUP');
    expect(await running.status).toBe(130);
  });

  it('goes when its reader has had enough, and after SIGKILL', async () => {
    const { status, text } = await shell('pulumi-swarm exec --fresh production shop_web -- busybox yes | head -1');
    expect([status, withoutProgress(text)]).toEqual([141, 'y\n']);
    (await startWaiting()).child.kill('SIGKILL');
    expect(await lasting(leftovers)).toEqual([]);
  });

  it('goes after two minutes without a sign of life', async () => {
    const { child } = await startWaiting();
    try {
      child.kill('SIGSTOP');
      await sleep(110_000);
      expect(await lasting(leftovers)).toEqual([]);
    } finally {
      child.kill('SIGKILL');
    }
  });

  it('is removed by the next one if its task has ended', async () => {
    const options = '--detach --name left --label pulumi-swarm.fresh=shop --restart-condition none';
    await machines.run(1, `docker service create ${options} ${labImage('httpd:1')} ls`);
    const unfinished = (): Promise<string[]> => machines.run(1, 'docker service ps -q -f desired-state=running left');
    expect(await lasting(unfinished)).toEqual([]);
    succeeded(await fresh('shop_web', '--', 'busybox', 'true'));
  });
});

it('`logs --follow` prints new lines of all services of a stack, until Ctrl-C', async () => {
  const running = installation.start(['logs', 'production', 'shop', '--follow', '--tail', '0']);
  await running.shows(/^shop_worker +node\d 1( release \d+| task \w+)? +worker v1: 0 orders/m);
  // The lab's Apache has no access log.
  await command('exec', 'production', 'shop_web', '--', 'sh', '-c', 'echo hello >/proc/1/fd/1');
  await running.shows(/^shop_web +node\d 1( release \d+| task \w+)? +hello$/m);
  running.child.kill('SIGINT');
  expect(await running.status).toBe(130);
});

describe('the password of the database, with the commands of the manual', () => {
  const page = readFileSync(path.join(projectRoot, 'docs/backups.md'), 'utf8');
  const [prepare = '', accept = '', release = '', revoke = ''] = [...page.matchAll(/```sh\n([^]*?)```/g)].map(
    ([, lines = '']) => lines.replaceAll('npx ', ''),
  );
  const variables = prepare.replace(/^.* secret set .*\n/m, '');
  const database = (): Promise<string[]> => machines.run(1, 'docker service ps -q shop_db');
  const oldLogin = (): Promise<Result> =>
    shell(`pulumi-swarm exec production shop_db -- mariadb --skip-ssl -h db -u shop -pfirst-password -e 'select 1'`);

  it('changes without a failed request or a restart of the database', async () => {
    await command('backup');
    const before = await database();
    const { requests, failures } = await underLoad(async () => {
      installation.write('compose.production.yaml', overlay('db_password_2'));
      succeeded(await shell(prepare + accept));
      succeeded(await oldLogin());
      succeeded(await shell(release + variables + revoke.replace(/^.* backup .*\n/m, '')));
      expect((await oldLogin()).text).toContain('Access denied');
    });
    process.stderr.write(`${failures.length} of ${requests} requests failed\n`);
    expect([failures, await database()]).toEqual([[], before]);
  });

  it('is the old one after a restore, until the last step is repeated', async () => {
    const { status, text } = await installation.command(['restore', 'production', '--volume', 'shop_dbdata']);
    expect([status, text]).toEqual([1, expect.stringMatching(/error: [^]*shop_(web|worker)/)]);
    expect(text).toContain(
      'to delete the previous content: npx pulumi-swarm volumes remove production shop_dbdata --node node2 --kept',
    );
    succeeded(await oldLogin());
    expect(await siteFailures()).toHaveLength(1);
    succeeded(await shell(variables + revoke));
    expect(await lasting(siteFailures)).toEqual([]);
  });
});

describe('`volumes remove`', () => {
  const remove = (...words: string[]): Promise<Result> =>
    installation.command(['volumes', 'remove', 'production', ...words]);

  it('deletes what a restore has kept, after a question', async () => {
    expect(await command('volumes')).toMatch(/^shop_dbdata +node2 +\d+ MB .* kept in \/var\/lib\/docker\//m);
    expect((await remove('shop_dbdata', '--kept')).text).toContain('there is no terminal to ask on');
    const answered = await installation.answer(
      ['volumes', 'remove', 'production', 'shop_dbdata', '--kept'],
      'production\n',
    );
    expect(answered.text).toMatch(
      /before-restore\S+ on node2 +\d+ MB[^]*This stays:\n.*last backup: 20.*used by shop_db/,
    );
    const files = await machines.run(2, 'ls /var/lib/docker/volumes/shop_dbdata');
    expect(files).toEqual(['_data', 'pulumi-swarm.live', 'pulumi-swarm.saved']);
  });

  it('refuses the volume of a scheduled job or of a container, but deletes an old copy', async () => {
    expect((await remove('tools_reports', '--yes')).text).toContain('it is used by tools_report');
    await machines.run(1, `docker create --name mine -v shop_dbdata:/data ${labImage('httpd:1')}`);
    expect((await remove('shop_dbdata', '--node', 'node2', '--yes')).text).toContain('it is used by shop_db');
    expect((await remove('shop_dbdata', '--node', 'node1', '--yes')).text).toContain('by the container mine on node1');
    await machines.run(1, 'docker rm mine');
    expect(succeeded(await remove('shop_dbdata', '--node', 'node1', '--yes'))).toBe('shop_dbdata  removed on node1\n');
  });

  it('deletes a volume that its service no longer has, with its ended tasks and its labels', async () => {
    await command('job', 'production', 'tools_report');
    installation.write('stacks/tools.yaml', TOOLS.replace(/ +volumes: .*\n/, ''));
    await command('up', '--yes');
    const answered = await installation.answer(['volumes', 'remove', 'production', 'tools_reports'], 'production\n');
    expect(answered.text).toMatch(/tools_reports on node\d +\d+ kB +last backup: 20\S+Z\n.*ended tasks[^]*removed on/);
    expect(await command('volumes')).not.toContain('tools_reports');
    expect((await machines.run(1, 'docker node inspect node1 node2')).join()).not.toContain('tools_reports');
  });
});

it('a stack is removed with its network while a fresh container is on it', async () => {
  const running = await startWaiting('tools_idle');
  installation.write(FILE, withoutKey(installation.read(FILE), ['config', 'swarm:environment', 'stacks', 'tools']));
  expect(await command('up', '--yes')).not.toMatch(/is not removed|timed out/);
  await running.status;
  expect([await leftovers(), await machines.run(1, 'docker network ls -q -f name=tools_')]).toEqual([[], []]);
});
