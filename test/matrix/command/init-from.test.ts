/**
 * `init --from` on a swarm that was made by hand, from the installed package and with a sudo login. This computer
 * reaches no node at its advertise address. Each test continues where the one before has ended.
 * @steps
 */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import * as path from 'node:path';
import { parse } from 'yaml';
import { LabMachines } from '../../support/existing';
import { Installation } from '../../support/installation';
import { labKeyFile } from '../../support/lab';
import { withSshConfig } from '../../support/hosts/ssh-config';

const IMAGES = 'registry.lab:5000/swarm';
const NAMES = ['alpha', 'beta', 'gamma'];
const STACKS = ['blog', 'data', 'shop', 'web'];
const FILE = 'Pulumi.production.yaml';

const machines = LabMachines.withDocker('initfrom', '10.193.0', '22 8000 8080', 768);
const installation = new Installation();
const ssh = withSshConfig();
let tasksBefore: string[];

/** All tasks, also those that have ended: a job that runs again has one more. */
const tasks = async (): Promise<string[]> =>
  (
    await machines.run(
      1,
      "docker service ls -q | xargs docker service ps --format '{{.Name}} {{.ID}} {{.DesiredState}}'",
    )
  ).sort();
/** Changes with every change of a service, a node's spec, the swarm's settings, or the list of other objects. */
const contents = (): Promise<string[]> =>
  machines.run(
    1,
    `docker service ls -q | xargs docker service inspect -f '{{.Spec.Name}} {{.Version.Index}}' | grep -v shop_updated
     docker node ls -q | xargs docker node inspect -f '{{json .Spec}}'
     docker info | grep -E 'Autolock|Retention|Heartbeat Period|Expiry'; docker swarm unlock-key -q | sha256sum
     docker config ls --format '{{.ID}} {{.Name}}' | grep -Ev '[.](release|data)[.]'; docker secret ls -q; docker network ls -q -f scope=swarm`,
  );
const sql = (statement: string): string =>
  `docker exec $(docker ps -qf name=data_db) mariadb --skip-ssl -psesame -N d -e '${statement}'`;
const answerOf = async (port: number): Promise<string> =>
  (await fetch(`http://${machines.get(2).forward}:${port}/`, { signal: AbortSignal.timeout(20_000) })).text();
const login = (number: number): string[] => ['--from', `deploy@${machines.get(number).forward}`, '--key', labKeyFile];

async function succeeding(...args: string[]): Promise<string> {
  const { status, text } = await installation.command(args);
  if (status !== 0) throw new Error(text);
  return text;
}

async function formSwarm(): Promise<void> {
  const prepared = NAMES.map((name, index) =>
    machines.run(
      index + 1,
      `set -e; hostname ${name}; echo ${name} >/etc/hostname; echo 127.0.1.1 ${name} >>/etc/hosts
       apt-get update -qq; apt-get install -qq --no-install-recommends -y sudo >/dev/null 2>&1
       useradd -m -p '*' deploy; cp -r ~/.ssh ~deploy; chown -R deploy ~deploy/.ssh
       echo 'deploy ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/deploy`,
    ),
  );
  await Promise.all(prepared);
  const { address } = machines.get(1);
  const [token = ''] = await machines.run(
    1,
    `docker swarm init --advertise-addr ${address} --availability drain --autolock --task-history-limit 2 \\
       --data-path-port 7789 --default-addr-pool 10.44.0.0/16 >/dev/null && docker swarm join-token -q worker`,
  );
  await Promise.all([2, 3].map((number) => machines.run(number, `docker swarm join --token ${token} ${address}`)));
}

async function deployByHand(): Promise<void> {
  const archive = execFileSync('tar', ['-c', '-C', path.join(__dirname, '../by-hand'), '.']);
  await machines.shell.run(machines.get(1), 'tar -x --no-same-owner', 60, archive);
  const converged = "while docker service ls --format '{{.Replicas}}' | grep -qvE '1/1|2/2'; do sleep 1; done";
  await machines.shell.run(
    machines.get(1),
    `set -e; docker node update --label-add disk=ssd --label-add rack=01 beta
     docker node update --label-add zone=b --label-add topology/region=north gamma
     printf sesame | docker secret create dbpw -; printf '\\377\\000$x' | docker config create banner -
     docker network create --driver overlay edge
     for stack in data blog web; do docker stack deploy -d -c $stack/compose.yaml $stack; done
     export PINNED=$(docker service inspect -f '{{.Spec.TaskTemplate.ContainerSpec.Image}}' web_front)
     docker stack deploy -d -c shop/compose.yaml shop
     docker service create -d --name notes ${IMAGES}/httpd:1
     docker service create -d --name odd_one --label com.docker.stack.namespace=odd --network edge ${IMAGES}/httpd:1
     ${converged}
     docker service update -q --image ${IMAGES}/demo:1 --env-add LATER=added shop_updated`,
    600,
  );
  const fill = sql('create table if not exists t as select 42 as n');
  await machines.shell.run(machines.get(2), `until ${fill} 2>/dev/null; do sleep 2; done`, 400);
}

beforeAll(async () => {
  await machines.start();
  const [{ file }] = await Promise.all([installation.pack(), machines.boot(1, 2, 3)]);
  await Promise.all([installation.install(file), formSwarm().then(deployByHand)]);
  tasksBefore = await tasks();
  expect(tasksBefore.filter((task) => task.endsWith('Running'))).toHaveLength(11);
}, 1_200_000);

afterAll(async () => {
  await machines.end();
  installation.remove();
});

it('is refused for a worker, and for a manager with another host key than the known one', async () => {
  const worker = await installation.command(['init', ...login(2)]);
  expect(worker.text).toContain(`it is a worker\n  fix: name a manager; it knows ${machines.get(1).address}`);
  ssh.write('', `${machines.get(1).forward} ${machines.get(2).hostKey}`);
  const impostor = await installation.command(['init', ...login(1)]);
  ssh.write('');
  expect(impostor.text).toMatch(/host key/i);
  expect([worker.status, impostor.status, readdirSync(installation.folder)]).toEqual([
    1,
    1,
    expect.not.arrayContaining(['Pulumi.yaml', 'stacks']),
  ]);
});

it('writes the project, lists the rest, and changes nothing', async () => {
  const before = await contents();
  const text = await succeeding('init', ...login(1), '--workers', machines.get(2).forward);
  expect([await contents(), await tasks()]).toEqual([before, tasksBefore]);
  for (const line of [
    STACKS.join(', '),
    'services outside of stacks: notes',
    /odd: odd_one has settings that a compose file cannot express: .*networks.edge/,
    'labels of gamma that are invalid in an environment file: topology/region',
    'networks that no compose file makes: edge',
  ]) {
    expect(text).toMatch(line);
  }
  const reach = (number: number): object => {
    const { address, hostKey } = machines.get(number);
    return { name: NAMES[number - 1], address, hostKey: hostKey.split(' ').slice(0, 2).join(' ') };
  };
  const [alpha, beta] = [machines.get(1).forward, machines.get(2).forward];
  expect(parse(installation.read(FILE))).toMatchObject({
    config: {
      'swarm:environment': {
        ssh: { user: 'deploy', sudo: true },
        cluster: { autolock: true, taskHistoryLimit: 2, dataPathPort: 7789, defaultAddressPools: ['10.44.0.0/16'] },
        nodes: [
          { ...reach(1), role: 'manager', host: alpha, availability: 'drain' },
          { ...reach(2), role: 'worker', host: beta, labels: { disk: 'ssd', rack: '01' } },
          { ...reach(3), role: 'worker', jumpHost: { host: alpha }, labels: { zone: 'b' } },
        ],
      },
    },
  });
  expect(readFileSync(path.join(installation.folder, 'stacks/shop/configs/banner'))).toEqual(
    Buffer.from([255, 0, 36, 120]),
  );
});

it('keeps the values of environments from git and from other users', async () => {
  await installation.run('git', ['init', '--quiet']);
  const found = (...options: string[]) =>
    installation.run('git', ['grep', ...options, '-lF', '$ecret', 'stacks', FILE]);
  expect((await found('--untracked', '--no-exclude-standard')).stdout).toBe('stacks/shop/.env\n');
  expect((await found('--untracked')).stdout).toBe('');
  expect(statSync(path.join(installation.folder, 'stacks/shop/.env')).mode & 0o777).toBe(0o600);
});

it('is followed by an up that restarts no task and closes no port, and by no drift', async () => {
  const before = await contents();
  const text = await succeeding('up', 'production', '--yes');
  expect(text).toContain('takes over services cache, plain, site');
  expect(text).toContain('data_db stays on beta');
  // The two services with data are pinned, which takes labels of their nodes.
  const withoutPins = (lines: string[]): string[] =>
    lines.map((line) =>
      line.replace(/^(data_db|shop_api) \d+$/, '$1').replaceAll(/"pulumi-swarm\.(pin|volume)\.[^,]*,/g, ''),
    );
  expect([await tasks(), withoutPins(await contents())]).toEqual([tasksBefore, withoutPins(before)]);
  expect(await succeeding('drift', 'production')).toContain('nothing was changed by hand');
  expect([await answerOf(8080), await machines.run(2, sql('select n from t'))]).toEqual(['blog\n', ['42']]);
  expect((await installation.run('grep', ['-rlF', '$ecret', '.state'])).stdout).toBe('');
});

it('has written rules with which closing all other ports restarts no task either, and leaves its ports open', async () => {
  installation.write(FILE, installation.read(FILE).replace('publishedPorts: open', 'publishedPorts: closed'));
  await succeeding('up', 'production', '--yes');
  expect([await tasks(), await answerOf(8080)]).toEqual([tasksBefore, 'blog\n']);
});

it('gives a config a new name when its file is edited, which only replaces the tasks that use it', async () => {
  installation.write('stacks/blog/configs/site', 'server { listen 80; return 200 "edited\\n"; }\n');
  await succeeding('up', 'production', '--yes');
  const others = (all: string[]): string[] => all.filter((task) => !task.startsWith('blog_site'));
  expect([await answerOf(8080), others(await tasks())]).toEqual(['edited\n', others(tasksBefore)]);
});

it('asks for the password of sudo on a terminal, and writes it nowhere', async () => {
  await machines.run(1, "echo deploy:hunter2 | chpasswd; echo 'deploy ALL=(ALL) ALL' >/etc/sudoers.d/deploy");
  const words = ['init', 'second', ...login(1)];
  expect((await installation.command(words)).text).toContain('sudo needs a password');
  const { status, text } = await installation.answer(words, 'hunter2\r', /Password for sudo on .*: $/);
  expect([status, text]).toEqual([0, expect.stringContaining('secret set second ssh.sudoPassword')]);
  expect(text + installation.read('Pulumi.second.yaml')).not.toContain('hunter2');
  expect(installation.read('Pulumi.second.yaml')).not.toContain('disposable');
});

it('says that a manager is locked', async () => {
  await machines.run(1, 'systemctl restart docker');
  const { text } = await installation.command(['init', 'third', ...login(1), '--user', 'root']);
  expect(text).toContain('it is locked\n  fix: run `docker swarm unlock` there');
});
