/**
 * Servers like those of a hosting company, in a project as `init` writes it. node1 and node2 have a docker.io like Ubuntu's
 * (tools/programs/ubuntu-docker), and node3 has no Docker. Each test goes on from where the previous test has left the swarm.
 * @steps
 */
import * as path from 'node:path';
import { type Keys, withValue } from '../../../config/file/edit';
import { DOCKER_29, makeDocker29Repository, sourceOf } from '../../support/hosts/docker-repository';
import { LabMachines } from '../../support/existing';
import { Installation } from '../../support/installation';
import { lab, labKeyFile } from '../../support/lab';
import { LabServices } from '../../support/labs/lab-services';
import { labImage } from '../../support/labs/stack-trial';
import { providedBy } from '../../support/tools';

const [LAB, SUBNET, FILE] = ['ubuntu', '10.96.5', 'Pulumi.production.yaml'];
const UBUNTUS = '29.0.0-rc.2';
const TRUST_REGISTRY = `mkdir -p /etc/docker && echo '{"insecure-registries": ["registry.lab:5000"]}' >/etc/docker/daemon.json`;
const ON_SHOP = `nsenter --net --target $(docker inspect --format '{{.State.Pid}}' $(docker ps -q -f name=shop_db))`;

/** The health check of `web` needs the other node. */
const COMPOSE = `services:
  web:
    build: .
    init: true
    depends_on: [db]
    healthcheck: { test: wget -qO/dev/null http://db/, timeout: 5s, interval: 10s, start_period: 10m }
    deploy: { placement: { constraints: [node.hostname == node2] } }
  db:
    image: ${labImage('httpd:1')}
    init: true
    volumes: [data:/data]
    deploy: { placement: { constraints: [node.hostname == node1] } }
volumes: { data: {} }
`;

const machines = new LabMachines(LAB, SUBNET, '22 80 443', 768);
const services = new LabServices(LAB, SUBNET);
const installation = new Installation();

function set(keys: Keys, value: unknown): void {
  installation.write(FILE, withValue(installation.read(FILE), ['config', 'swarm:environment', ...keys], value));
}

async function command(...words: string[]): Promise<string> {
  const { status, text } = await installation.command(words);
  if (status !== 0) throw new Error(text);
  return text;
}

const versions = (): Promise<string[]> => machines.run(1, "docker node ls --format '{{.EngineVersion}}'");
const page = (): Promise<string[]> =>
  machines.run(1, 'curl -fsSk -m 20 --resolve shop.home.arpa:443:127.0.0.1 https://shop.home.arpa/page');

beforeAll(async () => {
  const folder = path.join(installation.folder, '../packages');
  const key = makeDocker29Repository(folder);
  await lab(['prepare', 'systems'], {});
  await machines.start();
  const ubuntu = await services.serveFolder(providedBy('ubuntu-docker'), 8001);
  const install = `cd /var/tmp && curl -fsS -O ${ubuntu}/docker.io.deb -O ${ubuntu}/containerd.deb && dpkg --purge docker-cli &&
    ${TRUST_REGISTRY} &&
    apt-get -qq -y install ./*.deb && rm ./*.deb`;
  await Promise.all([
    ...[1, 2].map((number) =>
      machines.bootSystem(number, 'ubuntu').then(() => machines.shell.run(machines.get(number), install, 600)),
    ),
    installation.pack().then(({ file }) => installation.install(file)),
  ]);
  await command('init', '--managers', 'node1.example.org', '--workers', 'node2.example.org');
  // The addresses of the lab are private.
  set(['cluster'], { encryptNetworks: true });
  set(['ssh'], { privateKeyFile: labKeyFile });
  set(['nodes'], [machines.node(1, 'manager'), machines.node(2, 'worker')]);
  // The lab's repository stands in for Docker's.
  for (const [name, value] of Object.entries(sourceOf(await services.serveFolder(folder), key)))
    set(['engine', 'source', name], value);
  set(['stacks'], { shop: { compose: 'shop/compose.yaml' } });
  set(['https'], { issuer: 'internal', image: labImage('caddy:1'), sites: { 'shop.home.arpa': 'shop_web:80' } });
  installation.write('shop/compose.yaml', COMPOSE);
  installation.write('shop/Dockerfile', `FROM ${labImage('httpd:1')}\nCOPY page /www/\n`);
  installation.write('shop/page', 'one');
}, 1_800_000);

afterAll(async () => {
  await services.end();
  await machines.end();
  installation.remove();
});

it('servers keep their Docker, with a warning, and serve a site over an encrypted network', async () => {
  expect(await command('up')).toContain('each release cuts the running requests');
  expect(await versions()).toEqual([UBUNTUS, UBUNTUS]);
  expect(await page()).toEqual(['one']);
  expect((await machines.run(1, 'ip xfrm state')).join()).toContain('proto esp');
  await machines.run(1, 'echo row >/var/lib/docker/volumes/shop_data/_data/rows');
});

it('a release copies one layer', async () => {
  installation.write('shop/page', 'two');
  expect(await command('up', '--verbose')).toContain('copied 1 of 2 layers');
  expect(await page()).toEqual(['two']);
});

it('a new server gets Docker’s own packages, and is kept out of networks that it would split', async () => {
  await machines.bootSystem(3, 'ubuntu');
  await machines.run(3, TRUST_REGISTRY);
  set(['nodes'], [machines.node(1, 'manager'), machines.node(2, 'worker'), machines.node(3, 'worker')]);
  await expect(command('up')).rejects.toThrow(
    `node3: joining the swarm failed: its Docker ${DOCKER_29} exchanges no traffic`,
  );
  expect(await versions()).toEqual([UBUNTUS, UBUNTUS]);
  expect(await page()).toEqual(['two']);
});

it('the preview of the upgrade says how long it splits the networks', async () => {
  set(['engine', 'version'], '29.8');
  expect(await command('preview')).toMatch(/splits the encrypted networks[^]*about 4 minutes with 3 nodes/);
});

it('status names the split if the upgrade stops after the first node', async () => {
  const up = `eval "$(npx pulumi-swarm env)" && pulumi up --stack production --yes --skip-preview --target '**:Engine::node2'`;
  const { status, text } = await installation.run('sh', ['-c', up]);
  if (status !== 0) throw new Error(text);
  expect(await versions()).toEqual([UBUNTUS, DOCKER_29]);
  const network = '{{(index .NetworkSettings.Networks "shop_default").IPAddress}}';
  const started = 'until web=$(docker ps -q -f name=shop_web | grep .); do sleep 1; done';
  const [address = ''] = await machines.run(2, `${started}; docker inspect --format '${network}' $web`);
  await expect(machines.run(1, `${ON_SHOP} curl -fsS -m 5 http://${address}/`)).rejects.toThrow('timed out');
  await expect(command('status')).rejects.toThrow(
    `no traffic between Docker ${UBUNTUS} (node1) and ${DOCKER_29} (node2)`,
  );
});

it('the next run completes the upgrade, and the new server joins', async () => {
  const text = await command('up');
  expect(text).toContain('production: healthy');
  expect(text).toContain('shop_db (stores data): npx pulumi-swarm restart production shop_db');
  const restarts = "docker service inspect --format '{{.Spec.TaskTemplate.ForceUpdate}}' shop_web shop_db";
  expect((await machines.run(1, restarts)).map((count) => Number(count) > 0)).toEqual([true, false]);
  expect(await versions()).toEqual([DOCKER_29, DOCKER_29, DOCKER_29]);
  expect(await page()).toEqual(['two']);
});

it('a purge of docker.io leaves the volumes, and Docker still starts at boot', async () => {
  expect((await machines.run(1, 'apt-get -y purge docker.io')).join()).toContain(
    'Purging configuration files for docker.io',
  );
  await machines.run(1, 'sync');
  await machines.off(1);
  await machines.bootSystem(1, 'ubuntu');
  const check =
    'systemctl is-system-running -q --wait; cat /var/lib/docker/volumes/shop_data/_data/rows; systemctl is-active docker';
  expect(await machines.run(1, check)).toEqual(['row', 'active']);
});
