/**
 * The example of docs/teams.md, with the packed package: node1 is staging, and node2 is production. Each test goes on from
 * where the one before has left the swarms.
 * @steps
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo } from 'node:net';
import * as path from 'node:path';
import { parseDocument } from 'yaml';
import { dockerPlugin } from '../../support/docker-plugin/find';
import { LabMachines } from '../../support/existing';
import { createHttpServer } from '../../support/http-server';
import { Installation, type Result } from '../../support/installation';
import { labKeyFile } from '../../support/lab';
import { projectRoot } from '../../support/plugin';
import { readmeBlock } from '../../support/readme';

const [STAGING, PRODUCTION] = [1, 2];
const SETTINGS = ['config', 'swarm:environment'];
const plugin = dockerPlugin();

const example = (start: string): string => readmeBlock(start, 'docs/teams.md');

const COMPOSE = `services:
  web:
    build: .
    stop_grace_period: 1s
`;

const DOCKERFILE = `FROM registry.lab:5000/swarm/httpd:1
COPY page /www/page
RUN date >/www/built
`;

describe('production with build.from', () => {
  const machines = LabMachines.withDocker('promo', '10.91.7', '22', 640);
  const project = new Installation();

  /** Runs lines of the manual, but without npx, which takes another second. */
  const type = (lines: string, variables: Record<string, string> = {}): Promise<Result> =>
    project.run('sh', ['-ec', lines.replaceAll('npx ', 'node_modules/.bin/')], {
      ...plugin.environmentVariables,
      ...variables,
    });
  const succeed = async (lines: string): Promise<string> => {
    const { status, text } = await type(lines);
    if (status !== 0) throw new Error(`${lines} has failed:\n${text}`);
    return text;
  };
  const set = (file: string, keys: readonly string[], value: unknown): void => {
    const document = parseDocument(project.read(file));
    document.setIn(keys, value);
    project.write(file, document.toString());
  };
  const running = async (number: number): Promise<{ id: string; name: string; page: string }> => {
    const container = '"$(docker ps -q -f name=shop_web | head -n 1)"';
    const [id = '', name = '', page = ''] = await machines.run(
      number,
      `docker inspect --format '{{println .Image}}{{.Config.Image}}' ${container}; docker exec ${container} cat /www/page`,
    );
    return { id, name, page };
  };
  const commit = async (page: string): Promise<void> => {
    project.write('shop/page', page);
    await succeed(`git add --all && git -c user.name=Ada -c user.email=ada@localhost commit -qm 'Show ${page}'`);
  };
  /** Goes the manual's way, and expects the same image in both environments. @returns what the commands have printed */
  const promote = async (page: string): Promise<string> => {
    await commit(page);
    const text = await succeed(example('npx pulumi-swarm up staging'));
    const [tested, live] = await Promise.all([running(STAGING), running(PRODUCTION)]);
    expect(tested.id).toMatch(/^sha256:/);
    expect(live).toMatchObject({ id: tested.id, page });
    return text;
  };

  beforeAll(async () => {
    await machines.start();
    await Promise.all([machines.boot(STAGING, PRODUCTION), project.installWorkingTree()]);
    await succeed(`git init -q && npx pulumi-swarm init --managers ${machines.get(PRODUCTION).address}`);
    project.write('shared.yaml', example('# yaml-language-server'));
    set('shared.yaml', ['ssh'], { privateKeyFile: labKeyFile });
    set('shared.yaml', ['engine'], { daemon: { 'insecure-registries': ['registry.lab:5000'] } });
    project.write(
      'Pulumi.staging.yaml',
      example('config:\n  swarm:environment:\n    extends: shared.yaml\n    without'),
    );
    project.write(
      'Pulumi.production.yaml',
      example('config:\n  swarm:environment:\n    extends: shared.yaml\n    build'),
    );
    set('Pulumi.staging.yaml', [...SETTINGS, 'nodes'], [machines.node(STAGING, 'manager')]);
    set('Pulumi.production.yaml', [...SETTINGS, 'nodes'], [machines.node(PRODUCTION, 'manager')]);
    project.write('shop/compose.yaml', COMPOSE);
    project.write('shop/Dockerfile', DOCKERFILE);
    project.write('mail/compose.yaml', 'services: { mail: { image: "registry.lab:5000/swarm/httpd:1" } }');
  });

  afterAll(async () => {
    await machines.end();
    project.remove();
  });

  it('replaces the image that it has built itself by that of staging, and says where it came from', async () => {
    set('Pulumi.production.yaml', [...SETTINGS, 'build'], {});
    project.write('shop/page', 'one');
    await succeed('npx pulumi-swarm up production');
    const own = await running(PRODUCTION);
    set('Pulumi.production.yaml', [...SETTINGS, 'build'], { from: 'staging' });
    const text = await promote('one');
    expect(text).toMatch(
      /promote image shop-web.*\n +from staging, without a build\n +has passed release 1 of shop \(\w+ Show one\) on staging/,
    );
    expect(text).not.toContain('whole image');
    const live = await running(PRODUCTION);
    expect(live.name).toBe(`${own.name}-from-staging`);
    expect(live.id).not.toBe(own.id);
  });

  it('refuses a commit that staging lacks, which the manual’s recipe reports', async () => {
    const alerts: string[] = [];
    const server = createHttpServer((_request, body, response) => {
      alerts.push(body.toString());
      response.end();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const ALERT_URL = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    await commit('untested');
    const { status, text } = await type(example('npx pulumi-swarm up production ||'), { ALERT_URL, no_proxy: '*' });
    server.close();
    expect(text).toContain('staging has no image of these sources; its newest is that of release 1 of shop');
    expect([status, alerts]).toEqual([1, ['The release has failed']]);
    expect(await running(PRODUCTION)).toMatchObject({ page: 'one' });
  });

  it('is reviewed without a state', async () => {
    const sections = (await succeed('npx pulumi-swarm review HEAD~1')).split('### ');
    const production = sections.find((section) => section.startsWith('Environment `production`'));
    expect(production).toContain('**Images that are promoted**: `shop.web`');
    expect(production).not.toContain('are built');
  });

  it('gets the next commit from a node that can’t push single layers, and rolls back while staging is off', async () => {
    const first = await running(PRODUCTION);
    await machines.run(STAGING, 'mv /usr/bin/perl /usr/bin/perl.away');
    expect(await promote('two')).toContain('node2 gets the whole image');
    const left = "mv /usr/bin/perl.away /usr/bin/perl; docker image ls --format '{{.Tag}}' 'localhost:0/*'";
    expect(await machines.run(STAGING, `${left}; sync`)).toEqual([
      expect.stringMatching(/^\w+$/),
      expect.stringMatching(/^\w+$/),
    ]);
    await machines.off(STAGING);
    expect(await succeed('npx pulumi-swarm drift production')).not.toContain('!');
    await succeed('npx pulumi-swarm rollback production shop --yes');
    expect(await running(PRODUCTION)).toEqual(first);
    await machines.boot(STAGING);
  });

  it('pulls the digest that staging has pushed to a registry', async () => {
    const build = { registry: 'registry.lab:5000', platforms: { 'linux/amd64': 'node1' } };
    set('Pulumi.staging.yaml', [...SETTINGS, 'build'], build);
    await promote('three');
    const { name } = await running(STAGING);
    expect(name).toMatch(/^registry\.lab:5000\/shop-web:\w+@sha256:/);
    expect(await running(PRODUCTION)).toMatchObject({ name: name.replace('@', '-from-staging@') });
  });

  it('gets a copy from a registry that only staging’s nodes reach, also of an image with a tag of its own', async () => {
    project.write('registry.yaml', readFileSync(path.join(projectRoot, 'stacks/registry/compose.yaml'), 'utf8'));
    const registry = {
      compose: 'registry.yaml',
      variables: { REGISTRY_IMAGE: 'registry.lab:5000/swarm/registry:1', REGISTRY_PLACEMENT: 'node.role == manager' },
    };
    set('Pulumi.staging.yaml', [...SETTINGS, 'stacks', 'registry'], registry);
    set('Pulumi.staging.yaml', [...SETTINGS, 'build', 'registry'], '127.0.0.1:5000');
    set('shop/compose.yaml', ['services', 'web', 'image'], 'acme/web:1');
    await promote('four');
    expect((await running(STAGING)).name).toMatch(/^127\.0\.0\.1:5000\/acme\/web:1@sha256:/);
    expect((await running(PRODUCTION)).name).toMatch(/^localhost:0\/acme\/web:\w+-from-staging$/);
  });
});
