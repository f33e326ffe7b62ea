/**
 * A compose file with `build: .` and no settings for it, with a sudo login. node1 has Debian's Docker with the older image
 * store; node2 and node3 have Docker 29, which keeps images in containerd. Each test goes on from where the one before has
 * left the swarm.
 * @steps
 */
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { makeDocker29Repository } from '../../support/hosts/docker-repository';
import { changesOf, Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { labKeyFile } from '../../support/lab';
import { LabServices } from '../../support/labs/lab-services';
import { type Outcome } from '../../support/pulumi/outcome';

const [LAB, SUBNET] = ['builds', '10.96.2'];
const REGISTRY = 'registry.lab:5443';
const BASE = `${REGISTRY}/swarm/httpd:1`;
const LOGIN = { username: 'puller', password: 'of-a-test' };
const TOKEN = 'token-of-a-build';
const MEGABYTE = 1e6;
const LARGE = 200 * MEGABYTE;
/** For the later tests: faster, and still more than may travel. */
const MEDIUM = 8 * MEGABYTE;
const NODES = [1, 2, 3];

const ADD_USER = `set -e
  apt-get install -qq --no-install-recommends -y sudo >/dev/null 2>&1
  useradd --password '*' --create-home --shell /bin/bash deploy
  echo 'deploy ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/deploy
  cp -r /root/.ssh /home/deploy && chown -R deploy /home/deploy/.ssh`;

const COMPOSE = `services:
  web:
    build: { context: ., secrets: [token] }
    stop_grace_period: 1s
    deploy: { mode: global, update_config: { parallelism: 0 } }
secrets:
  token: {}
`;

const DOCKERFILE = `FROM ${BASE}
COPY --link large /large
RUN <<EOF
echo heredoc >/www/built
cat /proc/sys/kernel/random/uuid >>/www/built
EOF
RUN --mount=type=secret,id=token wc -c </run/secrets/token >>/www/built
COPY page /www/page
`;

describe('a service with build', () => {
  const folder = fs.mkdtempSync(path.join(tmpdir(), 'builds-'));
  const application = path.join(folder, 'my application');
  const machines = new LabMachines(LAB, SUBNET, '22', 768);
  const services = new LabServices(LAB, SUBNET);
  let environment: Environment;
  let certificateAuthority: string;
  let packages: string;
  let messages: string[];

  const write = (file: string, content: string | Buffer): void => {
    fs.writeFileSync(path.join(application, file), content);
  };
  const onAll = (command: string, numbers = NODES): Promise<string[]> =>
    Promise.all(numbers.map(async (number) => (await machines.run(number, command)).join(' ')));
  const read = (file: string, numbers = NODES): Promise<string[]> =>
    onAll(`docker exec "$(docker ps -q -f name=shop_web | head -n 1)" cat ${file}`, numbers);
  const received = async (): Promise<number[]> =>
    (await onAll('cat /sys/class/net/[ev][te][hc]0/statistics/rx_bytes')).map(Number);

  async function prepare(number: number): Promise<void> {
    await machines.run(number, ADD_USER);
    if (number === 1) return;
    const install = `echo 'deb [trusted=yes] ${packages} ./' >/etc/apt/sources.list.d/docker.list
      apt-get -qq update && apt-get -qq -y install --no-install-recommends docker-ce docker-ce-cli containerd.io`;
    await machines.shell.run(machines.get(number), install, 600);
  }

  async function up(more: object = {}, numbers = NODES): Promise<Outcome> {
    const nodes = numbers.map((number) => machines.node(number, number === 1 ? 'manager' : 'worker'));
    environment.configure(
      existingEnvironment(nodes, {
        ssh: { user: 'deploy', sudo: true, privateKeyFile: labKeyFile },
        registries: { [REGISTRY]: { certificateAuthority, ...LOGIN } },
        stacks: { shop: { compose: application, secrets: { token: TOKEN } } },
        ...more,
      }),
    );
    messages = [];
    return environment.up({ onMessage: (message) => messages.push(message) });
  }

  /** Changes a small file and deploys it. @returns the bytes that each machine has received meanwhile, of any kind */
  async function release(page: string, more?: object): Promise<number[]> {
    write('page', page);
    const before = await received();
    succeed(await up(more));
    const bytes = (await received()).map((after, index) => after - (before[index] ?? 0));
    expect(await read('/www/page')).toEqual([page, page, page]);
    return bytes;
  }

  beforeAll(async () => {
    fs.mkdirSync(application);
    write('compose.yaml', COMPOSE);
    write('Dockerfile', DOCKERFILE);
    write('large', randomBytes(LARGE));
    write('page', 'one');
    makeDocker29Repository(path.join(folder, 'packages'));
    await machines.start();
    await machines.boot(...NODES);
    certificateAuthority = await services.servePrivateRegistry(path.join(folder, 'registry'), LOGIN);
    packages = await services.serveFolder(path.join(folder, 'packages'));
    await Promise.all(NODES.map(prepare));
    environment = await Environment.create('e2e-builds', {});
  });

  afterAll(async () => {
    await services.end();
    await machines.end();
    environment.forget();
    fs.rmSync(folder, { recursive: true });
  });

  it('is built once, with BuildKit and the login for its base, and shows its steps', async () => {
    succeed(await up({}, [1, 2]));
    const [first, second] = await read('/www/built', [1, 2]);
    expect(first).toMatch(new RegExp(`^heredoc [0-9a-f-]{36} ${TOKEN.length}$`));
    expect(second).toBe(first);
    expect(messages.join('\n')).toMatch(/building on node1: \[.*\] COPY page \/www\/page/);
    expect(await onAll('docker buildx version >/dev/null 2>&1 && echo yes || echo no', [1, 2])).toEqual(['yes', 'no']);
  });

  it('leaves its secret and the login neither on the builder, nor readable in the state', async () => {
    const places = '/dev/shm /tmp /root /home /var/lib/pulumi-swarm /var/lib/docker/buildkit /var/log';
    const login = Buffer.from(`${LOGIN.username}:${LOGIN.password}`).toString('base64');
    expect(await machines.run(1, `grep -rlsF -e ${TOKEN} -e ${login} ${places} || true`)).toEqual([]);
    const state = JSON.stringify(await environment.state());
    expect(state).toContain('NodeImage');
    for (const secret of [TOKEN, LOGIN.password]) expect(state).not.toContain(secret);
  });

  it('is copied to a node that is added, before that joins', async () => {
    const { done } = succeed(await up());
    expect(done.filter((step) => / (Node|NodeImage|Stack) /.test(step))).toEqual([
      'create NodeImage node3/shop.web',
      'create Node node3',
    ]);
    expect(messages.join('\n')).not.toContain('building');
    await machines.run(3, 'until docker ps | grep -q shop_web; do sleep 1; done');
    expect(new Set(await read('/www/built')).size).toBe(1);
    expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual([]);
  });

  it('sends less than 5 MB to each node after a change of a small file, the builder included', async () => {
    const bytes = await release('two');
    console.info('bytes from the older image store', bytes);
    expect(Math.max(...bytes)).toBeLessThan(5 * MEGABYTE);
  });

  it('is refused by a builder that can’t get BuildKit, and the services keep running', async () => {
    write('large', randomBytes(MEDIUM));
    write('page', 'new');
    const { succeeded, text } = await up({ build: { platforms: { 'linux/amd64': 'node2' } } });
    expect(succeeded).toBe(false);
    expect(text).toMatch(/node2: .*Dockerfile needs BuildKit for COPY --link, a heredoc, RUN --mount, build secrets/);
    expect(await read('/www/page')).toEqual(['two', 'two', 'two']);
  });

  it('is built on the chosen node, from whose containerd as little travels to both kinds of store', async () => {
    await machines.run(2, 'cd /tmp && dpkg-deb -x /srv/packages/trixie/docker-buildx_*.deb /');
    const build = { platforms: { 'linux/amd64': 'node2' } };
    await release('new', { build });
    expect(messages.join('\n')).toContain('built on node2;');
    const bytes = await release('old', { build });
    console.info('bytes from containerd', bytes);
    expect(Math.max(...bytes)).toBeLessThan(5 * MEGABYTE);
  });

  it('is whole on every node, so that a reinstalled node can get it from any', async () => {
    const image = '"$(docker ps -f name=shop_web --format {{.Image}} | head -n 1)"';
    for (const size of await onAll(`docker save ${image} | wc -c`)) expect(Number(size)).toBeGreaterThan(MEDIUM);
  });

  it('says why a step or the pull of a base fails', async () => {
    write('Dockerfile', `FROM ${BASE}\nRUN cat /www/absent\n`);
    const { text } = await up();
    expect(text).toMatch(/Dockerfile:2: exit code 1\s+RUN cat \/www\/absent\s+\| cat: can't open/);
    const { text: refused } = await up({
      registries: { [REGISTRY]: { certificateAuthority } },
      build: { rebuild: '1' },
    });
    expect(refused).toContain(`fix: set username and password under registries.${REGISTRY}`);
  });

  it('is built on a newer base when `rebuild` changes, and keeps the cache within its limit', async () => {
    const base = 'registry.lab:5000/swarm/moving:1';
    const publish = (number: number, text: string): Promise<string[]> =>
      machines.run(
        number,
        `set -e; docker run --name base registry.lab:5000/swarm/httpd:1 sh -c 'echo ${text} >/www/base'
        docker commit --change 'CMD ["sleep", "9999"]' base ${base}; docker rm base; docker push ${base}`,
      );
    fs.rmSync(path.join(application, 'large'));
    write('Dockerfile', `FROM ${base}\nCOPY page /www/page\n`);
    await publish(1, 'old');
    succeed(await up());
    await publish(2, 'new');
    expect(changesOf(succeed(await up()))).toEqual([]);
    const cache = "docker buildx du | awk '/^Private/ { private = $2 } /^Total/ { print private ? private : $2 }'";
    expect((await machines.run(1, cache)).join()).toMatch(/\dMB$/);
    succeed(await up({ build: { rebuild: 'December', cacheGigabytes: 0 } }));
    expect(await read('/www/base')).toEqual(['new', 'new', 'new']);
    expect(await machines.run(1, cache)).toEqual(['0B']);
  });

  it('keeps the versions of six releases on a node, although swarm keeps the containers of older ones', async () => {
    await release('end');
    expect(await onAll("docker image ls --quiet 'localhost:0/*' | wc -l")).toEqual(['6', '6', '6']);
  });
});
