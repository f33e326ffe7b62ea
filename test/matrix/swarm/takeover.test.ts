/**
 * A swarm that was made by hand on three lab machines, met by the installed package. Each test continues where the one
 * before has ended, and all of them leave every task running.
 * @steps
 */
import { rmSync } from 'node:fs';
import * as path from 'node:path';
import { withValue } from '../../../config/file/edit';
import { LabMachines } from '../../support/existing';
import { Installation, type Result } from '../../support/installation';
import { labKeyFile } from '../../support/lab';

const IMAGES = 'registry.lab:5000/swarm';
const NAMES = ['alpha', 'beta', 'gamma'];

const COMPOSE = {
  data: `services:
  db:
    image: ${IMAGES}/mariadb:1
    environment: { MARIADB_DATABASE: d, MARIADB_USER: u, MARIADB_PASSWORD_FILE: /run/secrets/pw, MARIADB_ROOT_PASSWORD_FILE: /run/secrets/pw }
    secrets: [pw]
    volumes: ['db:/var/lib/mysql']
    deploy: { placement: { constraints: [node.labels.disk == ssd] } }
volumes: { db: {} }
secrets: { pw: { external: true } }
`,
  blog: `services:
  site:
    image: ${IMAGES}/httpd:1
    ports: ['8080:80']
    configs: [site]
    deploy: { replicas: 2 }
configs: { site: { file: ./site.conf } }
`,
  web: `services: { front: { image: '${IMAGES}/demo:1' } }\n`,
};

const machines = LabMachines.withDocker('takeover', '10.152.0', '22 8080', 768);
const installation = new Installation();
let tasksBefore: string[];

const tasks = async (): Promise<string[]> =>
  (await machines.run(1, 'docker service ls -q | xargs docker service ps -q -f desired-state=running')).sort();
const settings = (): Promise<string[]> =>
  machines.run(
    1,
    `docker info | grep -E 'Autolock|Retention|Heartbeat Period|Expiry'; docker swarm unlock-key -q | sha256sum
     docker node ls -q | xargs docker node inspect -f '{{.Spec.Role}} {{.Spec.Availability}} {{.Spec.Labels.disk}}'`,
  );
const hosts = async (): Promise<string[][]> =>
  Promise.all(
    [1, 2, 3].map((number) => machines.run(number, 'hostname; pidof dockerd; ls /etc/pulumi-swarm* 2>&1 || true')),
  );
const mark = async (): Promise<string> =>
  (await machines.run(1, "docker info -f '{{json .Swarm.Cluster.Spec.Labels}}'")).join();
const sql = (statement: string): string =>
  `docker exec $(docker ps -qf name=data_db) mariadb --skip-ssl -psesame -N d -e '${statement}'`;

function set(environment: string, values: Record<string, unknown>): void {
  const file = `Pulumi.${environment}.yaml`;
  for (const [key, value] of Object.entries(values)) {
    installation.write(file, withValue(installation.read(file), ['config', 'swarm:environment', key], value));
  }
}

async function succeeding(...args: string[]): Promise<string> {
  const { status, text } = await installation.command(args);
  if (status !== 0) throw new Error(text);
  return text;
}

async function refused(...args: string[]): Promise<string> {
  const before = [await hosts(), await settings(), await mark()];
  const { status, text }: Result = await installation.command(args);
  expect([status === 0, text]).toEqual([false, text]);
  expect([await hosts(), await settings(), await mark()]).toEqual(before);
  return text;
}

const nodes = (own: object[] = []): object[] =>
  [1, 2, 3].map((number) => machines.node(number, number === 1 ? 'manager' : 'worker', own[number - 1]));
const CAREFUL = [
  { name: 'alpha', availability: 'drain' },
  { name: 'beta', labels: { disk: 'ssd' } },
  { name: 'gamma' },
];

beforeAll(async () => {
  await machines.start();
  const [{ file }] = await Promise.all([installation.pack(), machines.boot(1, 2, 3)]);
  const installed = installation.install(file);
  for (const [index, name] of NAMES.entries())
    await machines.run(index + 1, `hostname ${name}; echo ${name} >/etc/hostname`);
  const { address } = machines.get(1);
  const [token = ''] = await machines.run(
    1,
    `docker swarm init --advertise-addr ${address} --availability drain --autolock --task-history-limit 2 \\
       --dispatcher-heartbeat 10s --cert-expiry 720h >/dev/null && docker swarm join-token -q worker`,
  );
  await Promise.all([2, 3].map((number) => machines.run(number, `docker swarm join --token ${token} ${address}`)));
  const deployments = Object.entries(COMPOSE).map(
    ([name, text]) => `cat >${name}.yaml <<'END'\n${text}END\ndocker stack deploy -d -c ${name}.yaml ${name}`,
  );
  await machines.run(
    1,
    `set -e; docker node update --label-add disk=ssd beta; printf sesame | docker secret create pw -; echo hello >site.conf
     ${deployments.join('\n')}
     docker service create -d --name notes --constraint node.hostname==gamma ${IMAGES}/demo:1`,
  );
  const fill = sql('create table if not exists t as select 42 as n');
  await machines.shell.run(machines.get(2), `until ${fill} 2>/dev/null; do sleep 2; done`, 400);
  await machines.run(1, "while docker service ls --format '{{.Replicas}}' | grep -qvE '1/1|2/2'; do sleep 1; done");
  tasksBefore = await tasks();
  expect(tasksBefore).toHaveLength(5);
  await installed;
}, 900_000);

afterEach(async () => {
  expect(await tasks()).toEqual(tasksBefore);
});

afterAll(async () => {
  await machines.end();
  installation.remove();
});

it('the first up after init is refused with all that it would do', async () => {
  const [manager = '', ...workers] = [1, 2, 3].map((number) => machines.get(number).address);
  await succeeding('init', '--managers', manager, '--workers', workers.join());
  for (const [name, text] of Object.entries(COMPOSE)) installation.write(`${name}.yaml`, text);
  installation.write('site.conf', 'another content\n');
  const stacks = { web: { compose: 'stacks/web/compose.yaml' }, blog: { compose: 'blog.yaml' } };
  set('production', { ssh: { privateKeyFile: labKeyFile }, nodes: nodes(), stacks });
  const text = await refused('up', 'production', '--yes');
  for (const line of [
    'would rename the machine alpha to node1',
    'to keep: availability: drain',
    'to keep: labels: { disk: ssd }',
    'would stop its tasks of data_db',
    'would stop its tasks of notes, which need node.hostname==gamma',
    'would remove the service web_front',
    'to keep: configs.site: { external: true, name: blog_site }',
    'to keep: under allow: - { port: 8080 }',
  ]) {
    expect(text).toContain(line);
  }
});

it('with the lines of the refusal and the config as it is, up takes the swarm over and keeps its settings', async () => {
  installation.write('site.conf', 'hello\n');
  const stacks = Object.fromEntries(Object.keys(COMPOSE).map((name) => [name, { compose: `${name}.yaml` }]));
  const firewall = { publishedPorts: 'closed', allow: [{ port: 8080 }] };
  set('production', { nodes: nodes(CAREFUL), stacks, hosts: { firewall } });
  const before = await settings();
  expect(before.join()).toContain('Autolock Managers: true');
  const text = await succeeding('up', 'production', '--yes');
  for (const line of ['takes over the swarm', 'takes over service db']) expect(text).toContain(line);
  expect(text).not.toContain('creates service');
  await succeeding('up', 'production', '--refresh', '--yes');
  expect(await settings()).toEqual(before);
  expect(await mark()).toMatch(/"pulumi-swarm.owner":"Bob-s-cluster\/production"/);
});

it('a second environment is refused, and its down removes nothing', async () => {
  installation.write(
    'Pulumi.staging.yaml',
    installation.read('Pulumi.production.yaml').replace(/^encryptionsalt:.*\n/m, ''),
  );
  set('staging', { hosts: { firewall: { policy: 'drop' } }, stacks: {} });
  expect(await refused('up', 'staging', '--yes')).toContain('the swarm of the environment production of the project');
  const before = [await hosts(), await settings(), await mark()];
  await succeeding('down', 'staging', '--yes');
  expect([await hosts(), await settings(), await mark()]).toEqual(before);
});

it('a second environment with only a worker of the swarm is refused too', async () => {
  set('staging', { nodes: [machines.node(3, 'manager')] });
  expect(await refused('up', 'staging', '--yes')).toMatch(
    /node3 is a worker of a swarm whose managers are not in this/,
  );
  await succeeding('down', 'staging', '--yes');
  rmSync(path.join(installation.folder, 'Pulumi.staging.yaml'));
});

it('a new state takes the swarm over again after the state is lost', async () => {
  rmSync(path.join(installation.folder, '.state/.pulumi'), { recursive: true });
  await succeeding('state', 'new', 'production');
  expect(await succeeding('up', 'production', '--yes')).toContain('takes over service db');
});

it('down is refused for the service that was made by hand, and down --leave forgets the environment', async () => {
  expect(await refused('down', 'production', '--yes')).toContain(
    'didn’t create: service notes, secret pw, config blog_site;',
  );
  const before = await settings();
  const text = await succeeding('down', 'production', '--leave', '--yes');
  expect(text).toMatch(/stacks +blog, data, web/);
  expect([await mark(), await settings()]).toEqual(['{}', before]);
  expect(await machines.run(2, sql('select n from t'))).toEqual(['42']);
});
