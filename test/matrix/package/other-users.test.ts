/**
 * Volumes that somebody else uses or has left, on a real Docker, under plain Pulumi. Each test goes on from where the one
 * before has left the swarm.
 * @steps
 */
import { existingEnvironment, LabMachines } from '../../support/existing';
import { Installation } from '../../support/installation';
import { labKeyFile } from '../../support/lab';
import { labImage } from '../../support/labs/stack-trial';
import { failing, ProjectFolder, succeeding } from '../../support/projects';

const UP = 'up --yes --skip-preview';
const machines = LabMachines.withDocker('writers', '10.236.0', '22', 768);
const installation = new Installation();
const infra = new ProjectFolder(installation, 'infra');
const shop = new ProjectFolder(installation, 'shop');

function composeOf(volume: string, settings: object = {}): string {
  const redis = { image: labImage('redis:7'), volumes: [`${volume}:/data`] };
  return JSON.stringify({ services: { redis }, volumes: { [volume]: settings } });
}

beforeAll(async () => {
  await machines.start();
  await Promise.all([machines.boot(1), installation.installWorkingTree()]);
  infra.create().write('compose.yaml', composeOf('rows', { external: true, name: 'kv_rows' }));
  const stacks = { kv: { compose: 'compose.yaml' } };
  infra.configure('main', existingEnvironment([machines.node(1, 'manager')], { guests: true, stacks }));
  shop.create().configure('demo', {
    target: 'infra/main',
    ssh: { privateKeyFile: labKeyFile },
    temporary: true,
    stacks: { 'shop-{environment}': { compose: 'compose.yaml' } },
  });
  await succeeding(infra.pulumi('stack init main'));
  await succeeding(shop.pulumi('stack init demo'));
});

afterAll(async () => {
  await machines.end();
  installation.remove();
});

it('refuses to start beside a paused Redis with `restart: always`, and prints a fix that lasts', async () => {
  await machines.run(
    1,
    `docker run --detach --name kv-redis-1 --restart always --label com.docker.compose.project=kv \
      --volume kv_rows:/data ${labImage('redis:7')} && docker pause kv-redis-1`,
  );
  const text = await failing(infra.pulumi(UP));
  expect(text).toContain(
    'kv_redis would start on the volume kv_rows, which the container kv-redis-1 on node1 writes to',
  );
  const [, fix = ''] = /run as root on node1: `(.+?)`/.exec(text) ?? [];
  await machines.run(1, `${fix} && systemctl restart docker`);
  await succeeding(infra.pulumi(UP));
  expect(await machines.run(1, 'docker ps --filter volume=kv_rows --format "{{.Names}}"')).toEqual([
    expect.stringMatching(/^kv_redis\.1\./),
  ]);
});

it('refuses a preview the volume that a removed stack has left, and deletes only the preview’s own', async () => {
  const volumes = (): Promise<string[]> => machines.run(1, 'docker volume ls --quiet --filter name=shop-demo');
  await machines.run(1, 'docker volume create --label com.docker.stack.namespace=shop-demo shop-demo_data');
  shop.write('compose.yaml', composeOf('data'));
  expect(await failing(shop.pulumi(UP))).toContain('the volume shop-demo_data exists already on node1');
  shop.write('compose.yaml', composeOf('rows'));
  await succeeding(shop.pulumi(UP));
  expect(await volumes()).toEqual(['shop-demo_data', 'shop-demo_rows']);
  await succeeding(shop.pulumi('preview --refresh --expect-no-changes'));
  await succeeding(shop.pulumi('destroy --yes --skip-preview'));
  expect(await volumes()).toEqual(['shop-demo_data']);
});
