/**
 * The stack home as Pulumi.odroid.yaml and Pulumi.aws.yaml ship it, with images that need no registry, and a
 * login that may use Docker only through sudo. Each test goes on from where the one before has left the swarm.
 * @steps
 */
import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import { withValue } from '../../../config/file/edit';
import { packGo, provideBaseImages } from '../../support/labs/base-images';
import { shippedOdroid } from '../../support/labs/boards';
import { dockerPlugin } from '../../support/docker-plugin/find';
import { changesOf, Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { Installation } from '../../support/installation';
import { fetchText, labKeyFile } from '../../support/lab';
import { projectRoot } from '../../support/plugin';
import { labImage } from '../../support/labs/stack-trial';

const PASSWORD = 'open sesame';
const ADD_USER = `set -e
  apt-get install -qq --no-install-recommends -y sudo >/dev/null 2>&1
  useradd --create-home --shell /bin/bash --groups sudo deploy
  echo 'deploy:${PASSWORD}' | chpasswd --crypt-method SHA256 --sha-rounds 1000
  cp -r /root/.ssh /home/deploy && chown -R deploy /home/deploy/.ssh`;

describe('images without a registry', () => {
  const machines = LabMachines.withDocker('nodeimages', '10.96.0', '22 80 8080', 768);
  const httpd = fs.mkdtempSync(path.join(os.tmpdir(), 'my httpd-'));
  let environment: Environment;
  let go: Buffer;

  const answer = (number: number, port: number, page = ''): Promise<string> =>
    fetchText(`http://${machines.get(number).forward}:${port}/${page}`);
  const imagesOn = async (number: number): Promise<string[]> =>
    (await machines.run(number, "docker image ls --format '{{.Repository}}:{{.Tag}}' 'localhost:0/*'")).sort();

  async function prepare(number: number): Promise<void> {
    await machines.run(number, ADD_USER);
    // Only the builder needs them.
    if (number === 1) await provideBaseImages(machines, number, go);
  }

  async function declare(...numbers: number[]): Promise<void> {
    const { images, stacks } = shippedOdroid();
    const nodes = numbers.map((number) => machines.node(number, number === 1 ? 'manager' : 'worker'));
    const ssh = { user: 'deploy', sudo: true, privateKeyFile: labKeyFile };
    environment.configure(
      existingEnvironment(nodes, { ssh, stacks, images: { ...images, httpd: { context: httpd } } }),
    );
    await environment.encrypt('ssh.sudoPassword', PASSWORD);
  }

  beforeAll(async () => {
    fs.cpSync(path.join(projectRoot, 'stacks/home/httpd'), httpd, { recursive: true });
    environment = await Environment.create('e2e-node-images', {});
    await machines.start();
    [go] = await Promise.all([packGo('amd64'), machines.boot(1, 2)]);
    await Promise.all([1, 2].map(prepare));
  });

  afterAll(async () => {
    await machines.end();
    environment.forget();
    fs.rmSync(httpd, { recursive: true });
  });

  it('runs the project’s web server and visualizer, which hands out no join tokens', async () => {
    await declare(1);
    succeed(await environment.up());
    expect(await answer(1, 80, 'cgi-bin/lbtest')).toContain('container: ');
    expect(await answer(1, 8080)).toContain('<html');
    await expect(answer(1, 8080, 'apis/swarm')).rejects.toThrow('answered 404');
    expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual([]);
  });

  it('copies them to a new node before it joins, and leaves the stack alone', async () => {
    await declare(1, 2);
    const done = succeed(await environment.up()).done.filter((step) => / (Node|NodeImage|Stack) /.test(step));
    expect(done.pop()).toBe('create Node node2');
    expect(done.sort()).toEqual(['create NodeImage node2/httpd', 'create NodeImage node2/visualizer']);
    expect(await imagesOn(2)).toEqual(await imagesOn(1));
  });

  it('shows why a build fails, and keeps the services running', async () => {
    fs.appendFileSync(path.join(httpd, 'Dockerfile'), 'RUN cat /www/new.html\n');
    const { succeeded, text } = await environment.up();
    expect(succeeded).toBe(false);
    expect(text).toContain("can't open '/www/new.html'");
    expect(await machines.services(1)).toContain('home_httpd 3/3');
  });

  it('rolls a changed source out to all nodes', async () => {
    fs.writeFileSync(path.join(httpd, 'www/new.html'), 'new');
    const { operations } = succeed(await environment.up());
    expect(operations.sort()).toEqual([
      'update NodeImage node1/httpd',
      'update NodeImage node2/httpd',
      'update Stack home',
    ]);
    const read = 'docker exec "$(docker ps -q -f name=home_httpd | head -n 1)" cat /www/new.html';
    for (const number of [1, 2]) expect(await machines.run(number, read)).toEqual(['new']);
  });

  it('keeps them in the documented clean-up, and brings one back that was removed by hand', async () => {
    const images = await imagesOn(2);
    await machines.run(2, 'docker image prune --all --force --filter label!=pulumi-swarm.built');
    expect(await imagesOn(2)).toEqual(images);
    await machines.run(2, `docker image rm ${images.at(-1) ?? ''}`);
    expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual(['update NodeImage node2/visualizer']);
    expect(await imagesOn(2)).toEqual(images);
  });

  it('copies them to a machine that was reinstalled', async () => {
    await machines.recreate(2);
    await prepare(2);
    await declare(1, 2);
    succeed(await environment.up());
    expect(await imagesOn(2)).toEqual((await machines.run(1, "docker service ls --format '{{.Image}}'")).sort());
  });
});

describe('a project of the package in the folder of its application', () => {
  const machines = LabMachines.withDocker('ownfolder', '10.96.1', '22');
  const installation = new Installation();
  const plugin = dockerPlugin();
  const COMPOSE = `services:
  pushed: { build: ., env_file: app.env, stop_grace_period: 1s }
  local: { image: '\${LOCAL}', stop_grace_period: 1s }`;

  async function command(...words: string[]): Promise<string> {
    const { status, text } = await installation.command(words, plugin.environmentVariables);
    if (status !== 0) throw new Error(text);
    return text;
  }
  const shell = async (script: string): Promise<string> => (await installation.run('sh', ['-c', script])).stdout;

  beforeAll(async () => {
    await machines.start();
    await Promise.all([machines.boot(1), installation.pack().then(({ file }) => installation.install(file))]);
    installation.write('.gitignore', 'app.env');
    await command('init', 'home');
    const environment = existingEnvironment([machines.node(1, 'manager')], {
      images: { local: { context: '.' } },
      build: { registry: 'registry.lab:5000', platforms: { 'linux/amd64': 'node1' } },
      stacks: { app: { compose: 'compose.yaml', images: { LOCAL: 'local' } } },
    });
    installation.write('Pulumi.home.yaml', JSON.stringify({ config: { 'swarm:environment': environment } }));
    installation.write('compose.yaml', COMPOSE);
    installation.write('app.env', 'TOKEN=secret\n');
    installation.write('Dockerfile', `FROM ${labImage('httpd:1')}\nCOPY . /app\n`);
    installation.write('.dockerignore', 'node_modules\nvendor\n!.state\n');
    await shell('git init -q && git add --all');
  });

  afterAll(async () => {
    await machines.end();
    installation.remove();
  });

  it(`gives its state neither to an image of the nodes, nor to one of ${plugin.name}`, async () => {
    await expect(command('up', 'home')).rejects.toThrow(/add to the end of \.dockerignore:\s+app\.env/);
    installation.write('.dockerignore', `${installation.read('.dockerignore')}app.env\n`);
    await command('up', 'home');
    for (const service of ['pushed', 'local']) {
      const files = await machines.run(1, `docker exec "$(docker ps -q -f name=app_${service})" ls -A /app`);
      expect(files).toContain('compose.yaml');
      expect(files.filter((file) => ['.state', 'Pulumi.home.yaml'].includes(file))).toEqual([]);
    }
  });

  it('changes nothing in the next runs, and writes nothing else that a context could include', async () => {
    expect(await command('preview', 'home', '--', '--expect-no-changes')).toContain('home: up would change nothing');
    await command('secret', 'set', 'home', 'ssh.sudoPassword', '--generate');
    await command('secret', 'remove', 'home', 'ssh.sudoPassword');
    await command('up', 'home', '--', '--expect-no-changes');
    const written = await shell("find . -type f -newer .dockerignore ! -path './.state/*' ! -path './.git/*'");
    expect(written).toBe('./Pulumi.home.yaml\n');
  });

  it.each([
    ['without a registry', {}],
    ['with a registry', { registry: 'registry.lab:5000', platforms: { 'linux/amd64': 'node1' } }],
  ])('builds a service on each new image of another one, %s', async (how, build) => {
    const stacks = { app: { compose: 'compose.yaml' }, shared: { compose: 'base.yaml' } };
    const file = path.join(installation.folder, 'Pulumi.home.yaml');
    const environment = existingEnvironment([machines.node(1, 'manager')], { build, stacks, confirm: false });
    fs.writeFileSync(file, withValue(fs.readFileSync(file, 'utf8'), ['config', 'swarm:environment'], environment));
    // The registry has an image of that name.
    const image = labImage('demo:1');
    installation.write('base.yaml', `services: { base: { build: base, image: '${image}', deploy: { replicas: 0 } } }`);
    installation.write('compose.yaml', 'services: { child: { build: child, stop_grace_period: 1s } }');
    installation.write('child/Dockerfile', `FROM ${image}\nENV CHILD=1\n`);
    for (const [index, options] of [[], ['--only', 'app']].entries()) {
      installation.write('base/Dockerfile', `FROM ${labImage('httpd:1')}\nENV RELEASE="${index} ${how}"\n`);
      await command('up', 'home', ...options);
      expect(
        await machines.run(1, `docker exec "$(docker ps -lq -f name=app_child)" sh -c 'echo RELEASE=$RELEASE'`),
      ).toContain(`RELEASE=${index} ${how}`);
    }
    await machines.run(1, 'docker image prune --all --force');
    installation.write('child/Dockerfile', `FROM ${image}\nENV CHILD=2\n`);
    expect(await command('up', 'home')).toContain('home: healthy');
  });
});
