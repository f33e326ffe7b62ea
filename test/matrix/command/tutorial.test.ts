/**
 * The commands of docs/tutorial.md as they stand, with the packed package, by a user who isn't root, on new machines with 1 GB
 * and a sudo login. They get Docker 29 from a repository like Docker's. The lab's registry stands in for Docker Hub, rclone for
 * S3, and a bare repository for GitHub.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import * as path from 'node:path';
import { parse } from 'yaml';
import { quote } from '../../../core/ssh/shell';
import { makeDocker29Repository, sourceOf } from '../../support/hosts/docker-repository';
import { packGo, provideBaseImages } from '../../support/labs/base-images';
import { LabMachines } from '../../support/existing';
import { Installation } from '../../support/installation';
import { lab, labCache } from '../../support/lab';
import { LabServices } from '../../support/labs/lab-services';
import { lasting } from '../../support/reliability';
import { exported, Reader, STEPS, type Block } from '../../support/command/tutorial';
import { providedBy } from '../../support/tools';

// The first run builds Pulumi.
jest.setTimeout(60 * 60_000);

const [LAB, SUBNET, PASSWORD] = ['tutorial', '10.131.0', 'open sesame'];
const NUMBERS = [1, 2, 3];
/** The machine that makes images, before the reader begins. */
const PUBLISHER = 4;
const S3 = `${SUBNET}.1:9000`;

/** Images of the lab, with the names and tags that they have on Docker Hub. */
const PUBLIC_IMAGES = {
  caddy: '2.11',
  registry: '3',
};

/**
 * Makes the other public images. Docker Hub's MariaDB takes passwords from variables, but the lab's image only from files.
 * The lab's WordPress has Apache and PHP with mysqli.
 */
const PUBLISH_DERIVED = `set -e
  cd "$(mktemp -d)"
  script() { printf '#!/bin/sh\\n%s\\n' "$2" >"$1" && chmod +x "$1"; }
  publish() {
    image=registry.lab:5000/library/$1 && shift && printf '%s\\n' "$@" >Dockerfile
    DOCKER_BUILDKIT=0 docker build -q -t "$image" . && docker push -q "$image"
  }
  script entrypoint 'export MARIADB_PASSWORD_FILE=/run/password MARIADB_ROOT_PASSWORD_FILE=/run/root-password
    echo "$MARIADB_PASSWORD" >"$MARIADB_PASSWORD_FILE"
    echo "$MARIADB_ROOT_PASSWORD" >"$MARIADB_ROOT_PASSWORD_FILE"
    exec docker-entrypoint.sh mariadbd'
  script healthcheck.sh 'mariadb --host 127.0.0.1 --user "$MARIADB_USER" --password="$MARIADB_PASSWORD" --execute "DO 1"'
  script docker-php-ext-install 'grep "= $1$" /usr/local/etc/php/conf.d/base.ini'
  publish mariadb:11 'FROM registry.lab:5000/swarm/mariadb:1' 'COPY entrypoint healthcheck.sh /usr/local/bin/' 'ENTRYPOINT ["entrypoint"]'
  publish php:8-apache 'FROM registry.lab:5000/swarm/wordpress:1' 'COPY docker-php-ext-install /usr/local/bin/'
  publish golang:1.27-alpine 'FROM golang:1.27-alpine'`;

const prepareMachine = (publicKey: string): string => `set -e
  apt-get install -qq --no-install-recommends -y sudo >/dev/null 2>&1
  useradd --create-home --shell /bin/bash --groups sudo deploy
  echo 'deploy:${PASSWORD}' | chpasswd --crypt-method SHA256 --sha-rounds 1000
  install -d -o deploy /home/deploy/.ssh && echo '${publicKey}' >/home/deploy/.ssh/authorized_keys`;

const machines = LabMachines.withDocker(LAB, SUBNET, '22', 1024);
const services = new LabServices(LAB, SUBNET);
const installation = new Installation();
/** In /tmp, as the user needs access; TMPDIR may be private. */
const folder = mkdtempSync('/tmp/user-');
const step = (number: number): Block[] => STEPS[number] ?? [];
let reader: Reader;
let s3: ChildProcess;
let dockerSource: object;

async function publishImages(): Promise<void> {
  const repositories = path.join(labCache, 'labs', LAB, 'registry/storage/docker/registry/v2/repositories');
  for (const [name, tag] of Object.entries(PUBLIC_IMAGES)) {
    const copy = path.join(repositories, 'library', name);
    cpSync(path.join(repositories, 'swarm', name), copy, { recursive: true });
    cpSync(path.join(copy, '_manifests/tags/1'), path.join(copy, '_manifests/tags', tag), { recursive: true });
  }
  await machines.boot(PUBLISHER);
  await provideBaseImages(machines, PUBLISHER, await packGo('amd64', 'cold'));
  await machines.shell.run(machines.get(PUBLISHER), PUBLISH_DERIVED, 900);
  await machines.off(PUBLISHER);
}

async function rentServer(number: number): Promise<void> {
  await machines.bootBare(number);
  const { address, hostKey } = machines.get(number);
  appendFileSync(path.join(reader.home, '.ssh/known_hosts'), `${address} ${hostKey}\n`);
  await machines.run(
    number,
    prepareMachine(readFileSync(path.join(reader.home, '.ssh/id_ed25519.pub'), 'utf8').trim()),
  );
}

const environmentFile = (): string => readFileSync(path.join(reader.place, 'Pulumi.production.yaml'), 'utf8');

/** Returns the site's answer through the proxy on a machine. */
const siteAt = (number: number): Promise<string> =>
  reader.run(
    `curl --silent --fail --cacert .state/https/production.crt --resolve shop.home.arpa:443:${machines.get(number).address} https://shop.home.arpa/`,
  );

/** Runs SQL as the application's user, with the password in the environment file. */
const query = (sql: string): Promise<string> =>
  reader.run(
    `password=$(npx pulumi-swarm secret show production stacks.shop.variables.DB_PASSWORD)
    npx pulumi-swarm exec production shop_db -- mariadb -N -u shop -p"$password" -e '${sql}' shop`,
  );

beforeAll(async () => {
  reader = new Reader(folder, LAB);
  await lab(['prepare', 'docker'], {});
  await machines.start();
  const packages = path.join(folder, 'packages');
  const key = makeDocker29Repository(packages);
  dockerSource = sourceOf(await services.serveFolder(packages), key);
  for (const bucket of ['backups', 'state']) mkdirSync(path.join(folder, 's3', bucket), { recursive: true });
  const serve = ['serve', 's3', '--addr', S3, '--auth-key', 'dummy,dummy-secret', path.join(folder, 's3')];
  const rclone = path.join(providedBy('backup-programs'), 'new/bin/rclone');
  s3 = spawn('nsenter', [`--net=/run/netns/lab-${LAB}`, rclone, ...serve], { stdio: 'ignore' });
  const [{ file }] = await Promise.all([installation.pack(), publishImages()]);
  await reader.run(
    `ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519 && touch ~/.ssh/known_hosts
    git config --global user.name Bob && git config --global user.email bob@localhost
    git init --quiet --bare --initial-branch main ~/origin.git`,
  );
  cpSync(file, path.join(reader.home, 'pulumi-swarm.tgz'));
  await rentServer(1);
  // Docker's real repository has the plugin for BuildKit.
  await machines.run(1, 'dpkg-deb -x /srv/packages/trixie/docker-buildx_*.deb /');
  const values = {
    PACKAGE: path.join(reader.home, 'pulumi-swarm.tgz'),
    SERVER: machines.get(1).address,
    LOGIN: 'deploy',
    BACKUPS: `s3:http://${S3}/backups`,
    AWS_ACCESS_KEY_ID: 'dummy',
    AWS_SECRET_ACCESS_KEY: 'dummy-secret',
    STATE: `s3://state?endpoint=http://${S3}&s3ForcePathStyle=true&region=us-east-1`,
    REPOSITORY: path.join(reader.home, 'origin.git'),
  };
  expect(step(0)[0]?.text.match(/\b[A-Z][A-Z_\d]+(?==)/g)).toEqual(Object.keys(values));
  reader.values = exported({ ...values, AWS_EC2_METADATA_DISABLED: 'true', npm_config_audit: 'false' });
});

afterAll(async () => {
  s3.kill();
  await services.end();
  await machines.end();
  installation.remove();
  rmSync(folder, { recursive: true });
});

it('step 1 creates the project, and installs nothing yet', async () => {
  await reader.follow(step(1), PASSWORD);
  expect(await machines.run(1, 'command -v docker || true')).toEqual([]);
  reader.set(['engine', 'source'], dockerSource);
  reader.set(['engine', 'daemon'], {
    'registry-mirrors': ['http://registry.lab:5000'],
    'insecure-registries': ['registry.lab:5000'],
  });
});

it('step 2 builds and runs the application on one server, without the password of the .env', async () => {
  await reader.follow(step(2).slice(0, 2));
  // Only on a terminal does `add` offer to encrypt the values.
  await reader.run(`script --quiet --return --command ${quote(step(2)[2]?.text ?? '')} /dev/null`, '\n');
  expect(environmentFile()).toContain('variablesFrom: []');
  expect(await reader.follow(step(2).slice(3))).toMatch(/Version 1\nVisit \d+\n[^]*\bibdata1\b/);
  expect((await machines.run(1, 'docker info')).join()).toMatch(/Server Version: 29\..*io\.containerd\.snapshotter/);
  expect(await machines.services(1)).toEqual(['shop_db 1/1', 'shop_web 1/1']);
  expect((await machines.run(1, 'docker service inspect shop_db')).join()).toMatch(/"MARIADB_PASSWORD=[\da-f]{48}"/);
});

it('step 3 serves it by HTTPS, with a certificate that curl verifies', async () => {
  expect(await reader.follow(step(3))).toContain('Version 1\n');
});

it('step 4 makes a verified backup, and leaves no secret in the file', async () => {
  const printed = await reader.follow(step(4));
  expect(printed).toMatch(/with the state and its passphrase[^]*shop_data.*restored and compared[^]*\n[\da-f]{48}\n$/);
  for (const secret of [PASSWORD, 'dummy', printed.slice(-49, -1)]) expect(environmentFile()).not.toContain(secret);
});

it('step 5 releases a second version, and returns to the first', async () => {
  // Step 3 has made release 2, in which the service joins the network of the proxies.
  expect(await reader.follow(step(5))).toMatch(/Version 2\n[^]*runs release 2, until[^]*Version 1\n/);
});

it('step 6 shows the visualizer through a tunnel, and at no node', async () => {
  await reader.follow(step(6).slice(0, -1));
  expect(await machines.run(1, 'grep oom_kill /proc/vmstat')).toEqual(['oom_kill 0']);
  const tunnel = reader.start(step(6).at(-1)?.text ?? '');
  try {
    const get = 'curl --silent --fail --retry 60 --retry-delay 1 --retry-connrefused http://127.0.0.1:8080';
    expect(await reader.run(`${get}/ && ${get}/alarms`)).toMatch(/<html[^]*\nok\n$/);
    await expect(reader.run('curl --silent --max-time 5 "http://$SERVER:8080/"')).rejects.toThrow('exit status 7');
  } finally {
    process.kill(-Number(tunnel.pid), 'SIGINT');
    await once(tunnel, 'close');
  }
});

it('step 7 grows to three managers that each serve the site, and the database keeps its rows', async () => {
  await query('CREATE TABLE orders AS SELECT 4711 AS id');
  await Promise.all(NUMBERS.slice(1).map(rentServer));
  const nodes = parse(step(7)[0]?.text.replaceAll('192.0.2', SUBNET) ?? '') as object[];
  for (const node of nodes) reader.append(['nodes'], node);
  expect(await reader.follow(step(7).slice(1))).toMatch(/shop_data +node1 .*pinned/);
  const managers = await machines.run(1, "docker node ls --filter role=manager --format '{{.Hostname}} {{.Status}}'");
  expect(managers).toEqual(NUMBERS.map((number) => `node${number} Ready`));
  for (const number of NUMBERS) expect(await siteAt(number)).toMatch(/^Version 2\nVisit \d+\n$/);
  expect(await query('SELECT id FROM orders')).toMatch(/^4711$/m);
});

it('before step 8, another checkout says where the state is, and makes neither state nor passphrase', async () => {
  const copy =
    'mkdir ~/early && cp Pulumi.* pulumi-resource-swarm index.js package.json ~/early && ln -s "$PWD/node_modules" ~/early/';
  await expect(reader.run(`${copy} && cd ~/early && npx pulumi-swarm up`)).rejects.toThrow(
    /the state of production is not in this checkout.*\n.*npx pulumi-swarm state move/,
  );
  expect(existsSync(path.join(reader.home, 'early/.state'))).toBe(false);
});

it('step 8 moves the state to S3, and a second checkout works with it', async () => {
  await reader.follow(step(8).slice(0, 1));
  // A teammate has neither the first user's host keys and tarball, nor the same umask.
  await reader.run(': >~/.ssh/known_hosts && rm "$PACKAGE"');
  reader.values += '\numask 002';
  await reader.follow(step(8).slice(1, 2));
  expect(existsSync(path.join(reader.place, 'shop/.env'))).toBe(false);
  await expect(reader.run('npx pulumi-swarm status')).rejects.toThrow(
    'passphrase of production is not in this checkout',
  );
  expect(await reader.follow(step(8).slice(2))).toContain('healthy');
  await reader.run('npx pulumi-swarm preview -- --expect-no-changes');
});

it('step 9 reviews a change, deploys it from the second checkout, and finds no drift', async () => {
  expect(await reader.follow(step(9))).toMatch(/replicas: 1 => 3[^]*production: nothing was changed by hand/);
  expect(await machines.services(1)).toContain('shop_web 3/3');
});

it('the page has no further step', () => {
  expect(STEPS).toHaveLength(10);
});

describe('in the same project, beyond the page', () => {
  beforeAll(async () => {
    const job = { image: 'caddy:2.11', command: ['caddy', 'version'], deploy: { mode: 'replicated-job' } };
    writeFileSync(path.join(reader.place, 'stacks/clock.yaml'), JSON.stringify({ services: { tick: job } }));
    reader.set(['stacks', 'clock'], { compose: 'stacks/clock.yaml', services: { tick: { schedule: '* * * * *' } } });
    await reader.run('npx pulumi-swarm add registry && npx pulumi-swarm up');
  });

  it('the registry of `add` takes an image from one node, and gives it to another', async () => {
    const image = '127.0.0.1:5000/copy:1';
    const id = `docker inspect --format '{{.Id}}' ${image}`;
    await machines.run(2, `docker pull -q caddy:2.11 && docker tag caddy:2.11 ${image}`);
    const pushed = await machines.run(2, `docker push -q ${image} && ${id}`);
    expect(await machines.run(3, `docker pull -q ${image} && ${id}`)).toEqual(pushed);
  });

  it('a job of every minute runs at its time, and by a command, with the sudo login', async () => {
    const completed = 'journalctl -o cat -u swarm-schedules-clock | grep ": complete" || true';
    const journals = async (): Promise<string[]> =>
      (await Promise.all(NUMBERS.map((number) => machines.run(number, completed)))).flat();
    expect(await lasting(async () => ((await journals()).length > 0 ? [] : ['no run has completed']))).toEqual([]);
    expect(await reader.run('npx pulumi-swarm job production clock_tick')).toMatch(/\b2\.\d+\.\d+/);
  });
});
