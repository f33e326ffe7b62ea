/**
 * From two bare machines to a registry that runs on the swarm, images that are built there and pushed to it, and stacks
 * that run them, in one `pulumi up`: a small one, and WordPress with its database. Each test goes on from where the one
 * before has left the swarm.
 * @steps
 */
import * as fs from 'node:fs';
import * as path from 'node:path';
import { dockerPlugin } from '../../support/docker-plugin/find';
import { Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { makeImageContext } from '../../support/stacks/image-context';
import { fetchText } from '../../support/lab';
import { projectRoot } from '../../support/plugin';
import { WordPressSite, wordpressImages, wordpressStack } from '../../support/stacks/wordpress';

const REPOSITORY = '127.0.0.1:5000/swarm/web';
const plugin = dockerPlugin();

describe(`a registry on the swarm, and an image built by ${plugin.name}`, () => {
  const machines = LabMachines.withDocker('ima', '10.91.0', '22 8000 8080', 768);
  const context = makeImageContext();
  let environment: Environment;
  let site: WordPressSite;

  const settings = (databaseNode = 'node2'): object => {
    const nodes = [machines.node(1, 'manager'), machines.node(2, 'worker', { labels: { registry: 'true' } })];
    const platforms = { 'linux/amd64': 'node1', 'linux/arm64': 'node2' };
    const registry = {
      compose: 'stacks/registry/compose.yaml',
      variables: { REGISTRY_IMAGE: 'registry.lab:5000/swarm/registry:1', REGISTRY_DATA: '/mnt/docker/registry' },
    };
    const nfs = {
      server: 'node1',
      exports: [{ path: '/srv/docker', options: ['rw', 'sync', 'no_subtree_check', 'no_root_squash'] }],
      mounts: [
        {
          source: '/srv/docker',
          target: '/mnt/docker',
          folders: ['registry', 'wordpress/database', 'wordpress/uploads'],
        },
      ],
    };
    return existingEnvironment(nodes, {
      hosts: { nfs },
      build: { registry: '127.0.0.1:5000', platforms: { 'linux/amd64': 'node1' }, dependsOn: ['registry'] },
      images: {
        web: { context, repository: REPOSITORY, platforms, dependsOn: ['registry'] },
        ...wordpressImages({ wordpress: 'node1', db: 'node2' }),
      },
      stacks: {
        web: { compose: path.join(context, 'compose.yaml'), images: { WEB: 'web' } },
        registry,
        wordpress: wordpressStack(machines.get(1).address, { wordpress: 'node1', db: databaseNode }),
      },
    });
  };
  const running = (): Promise<string[]> =>
    machines.run(1, "docker service ps web_web --filter desired-state=running --format '{{.Image}} {{.Node}}'");

  const wordpressTasks = async (): Promise<string[]> => {
    const command = 'docker stack ps wordpress --no-trunc --filter desired-state=running';
    const tasks = await machines.run(1, `${command} --format '{{.Name}} on {{.Node}}'`);
    return tasks.map((task) => task.replace(/\.\d+ /, ' ')).sort();
  };

  beforeAll(async () => {
    await machines.start();
    await machines.boot(1, 2);
    site = await WordPressSite.visit(`http://${machines.get(1).forward}:8000`);
    environment = await Environment.create('e2e-registry', settings(), plugin.environmentVariables);
  });

  afterAll(async () => {
    await site.end();
    await machines.end();
    environment.forget();
    fs.rmSync(context, { recursive: true });
  });

  it('come up in one run, each after its dependencies', async () => {
    const { done } = succeed(await environment.up());
    const made = ['Stack registry', 'Image web-amd64', 'Command web', 'Stack web'].map((one) => `create ${one}`);
    expect(done.filter((one) => made.includes(one))).toEqual(made);
  });

  it('run the registry on an allowed node, with its data on a shared folder, answering at every node', async () => {
    const [task = ''] = await machines.run(1, "docker stack ps registry --format '{{.Node}} {{.CurrentState}}'");
    expect(task).toMatch(/^node2 Running/);
    for (const number of [1, 2]) {
      // A registry without a login is only open to the nodes.
      const catalog = await machines.run(number, 'curl -fsS http://127.0.0.1:5000/v2/_catalog');
      expect(JSON.parse(catalog.join('\n'))).toEqual({
        repositories: ['swarm/db', 'swarm/tool', 'swarm/web', 'swarm/wordpress', 'web-backend'],
      });
    }
    expect(await machines.run(1, 'ls /srv/docker/registry/docker/registry/v2/repositories/swarm')).toEqual([
      ...['db', 'tool', 'web', 'wordpress'],
    ]);
  });

  it('run the image on both machines, by the digest of all its platforms', async () => {
    const tasks = await running();
    expect(tasks.map((task) => task.split(' ')[1]).sort()).toEqual(['node1', 'node2']);
    const [service = ''] = await machines.run(
      1,
      "docker service inspect web_web --format '{{json .Spec.TaskTemplate.ContainerSpec.Image}}'",
    );
    const [, tag, digest = ''] = /:([0-9a-f]{16})@(sha256:[0-9a-f]{64})/.exec(service) ?? [];
    expect(tag).toBeDefined();
    const accept = 'Accept: application/vnd.docker.distribution.manifest.list.v2+json';
    const list = await machines.run(
      2,
      `curl -fsS -H '${accept}' http://127.0.0.1:5000/v2/swarm/web/manifests/${digest}`,
    );
    const { manifests } = JSON.parse(list.join('\n')) as { manifests: { platform: { architecture: string } }[] };
    expect(manifests.map(({ platform }) => platform.architecture)).toEqual(['amd64', 'arm64']);
    expect(await fetchText(`http://${machines.get(1).forward}:8080/`)).toContain('It works');
  });

  it('run a service with build by the digest of its build, and one with an image name by that name', async () => {
    const specificationOf = async (service: string): Promise<{ Image: string; Env?: string[] }> => {
      const format = '{{json .Spec.TaskTemplate.ContainerSpec}}';
      const [line = ''] = await machines.run(1, `docker service inspect web_${service} --format '${format}'`);
      return JSON.parse(line) as { Image: string; Env?: string[] };
    };
    const { Image, Env } = await specificationOf('backend');
    expect(Image).toMatch(/^127\.0\.0\.1:5000\/web-backend:[0-9a-f]{16}@sha256:[0-9a-f]{64}$/);
    expect(Env).toEqual(['FIRST=as it is', 'SECOND=own']);
    const [variables = ''] = await machines.run(1, `docker image inspect ${Image} --format '{{json .Config.Env}}'`);
    expect(JSON.parse(variables)).toContain('GREETING=hello world');
    expect((await specificationOf('tool')).Image).toMatch(/^127\.0\.0\.1:5000\/swarm\/tool:1@sha256:[0-9a-f]{64}$/);
    const accept = 'Accept: application/vnd.docker.distribution.manifest.list.v2+json';
    const tagged = await machines.run(2, `curl -fsSI -H '${accept}' http://127.0.0.1:5000/v2/swarm/tool/manifests/1`);
    const digest = /sha256:[0-9a-f]{64}/.exec(tagged.find((line) => /^docker-content-digest:/i.test(line)) ?? '')?.[0];
    expect((await specificationOf('tool')).Image).toContain(digest);
  });

  it('run WordPress, whose pages a browser shows once it is set up', async () => {
    const print = 'docker exec $(docker ps -qf name=wordpress_wordpress) cat /run/installer-password';
    await site.install('Five boards and a swarm', (await machines.run(1, print)).join());
    await site.publish('The first winter');
    expect(await site.read()).toEqual({
      title: 'Five boards and a swarm',
      posts: ['The first winter'],
      pictures: [1],
    });
    // PHP's own is 2 MB.
    expect(await site.uploadLimit()).toBe('64 MB');
  });

  it('keep the database and the pictures of WordPress on the NFS server, whichever node writes them', async () => {
    expect(await wordpressTasks()).toEqual(['wordpress_db on node2', 'wordpress_wordpress on node1']);
    const tables = await machines.run(1, 'ls /srv/docker/wordpress/database/wordpress');
    expect(tables).toContain('wp_posts.ibd');
    expect(await machines.run(1, 'find /srv/docker/wordpress/uploads -name picture.png')).toHaveLength(1);
  });

  it('start a service before the one that depends on it', async () => {
    const [created = ''] = await machines.run(1, "docker service inspect web_web --format '{{json .CreatedAt}}'");
    const [backend = ''] = await machines.run(
      1,
      "docker inspect $(docker service ps -q web_backend) --format '{{json .Status.Timestamp}} {{.Status.State}}'",
    );
    const [, since = '', state] = /^(".*") (.*)$/.exec(backend) ?? [];
    expect(state).toBe('running');
    expect(Date.parse(JSON.parse(created) as string)).toBeGreaterThan(Date.parse(JSON.parse(since) as string));
  });

  it('leave no key behind on this computer', () => {
    const folder = path.join(projectRoot, '.state/ssh/e2e-registry');
    const left = fs.readdirSync(folder, { recursive: true }).filter((name) => /key|known_hosts/.test(String(name)));
    expect(left).toEqual([]);
  });

  it('change nothing when run again', async () => {
    expect(succeed(await environment.up()).operations).toEqual([]);
  });

  it('build again when a file of the image changes, and preview what that will change', async () => {
    const [before = ''] = await running();
    fs.writeFileSync(path.join(context, 'www/index.html'), 'It works better');
    const built = ['Image web-amd64', 'Image web-arm64', 'Command web', 'Image web.backend', 'Image web.tool-amd64'];
    const changes = [...built, 'Command web.tool', 'Stack web'].map((one) => `update ${one}`);
    expect(succeed(await environment.preview()).operations.sort()).toEqual([...changes].sort());
    expect(succeed(await environment.up()).operations.sort()).toEqual([...changes].sort());
    expect((await running()).join('\n')).not.toContain(before.split(' ')[0] ?? '');
    expect(await fetchText(`http://${machines.get(2).forward}:8080/`)).toBe('It works better');
  });

  it('let the database of WordPress move to another node with its data', async () => {
    environment.configure(settings('node1'));
    expect(succeed(await environment.up()).operations).toEqual(['update Stack wordpress']);
    expect(await wordpressTasks()).toEqual(['wordpress_db on node1', 'wordpress_wordpress on node1']);
    await site.publish('The second winter');
    const posts = ['The second winter', 'The first winter'];
    expect(await site.read()).toEqual({ title: 'Five boards and a swarm', posts, pictures: [1, 1] });
  });

  it('keep users logged in to WordPress when its container is replaced', async () => {
    await machines.run(1, 'docker service update --force --quiet wordpress_wordpress');
    expect(await site.uploadLimit()).toBe('64 MB');
  });

  it('are removed in the reverse order', async () => {
    const { done } = succeed(await environment.destroy());
    const stacks = done.filter((one) => /^delete Stack (web|registry)$/.test(one));
    expect(stacks).toEqual(['delete Stack web', 'delete Stack registry']);
  });
});
