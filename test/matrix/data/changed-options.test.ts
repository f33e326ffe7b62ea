/**
 * A network and an NFS volume get new options while a site runs on them. node1 is the manager, the proxy and the NFS
 * server, and the site's service runs on the worker node2.
 * @steps
 */
import { LabMachines } from '../../support/existing';
import { PLAIN_UP, PostgresProject, UP } from '../../support/labs/postgres-project';
import { labImage } from '../../support/labs/stack-trial';

const SUBNET = '10.124.0';
const SITE = '127.167.0.11';
const DRIFT = 'npx pulumi-swarm drift';

const machines = LabMachines.withDocker('options', SUBNET, '22 443', 768);
const project = new PostgresProject(machines);
const { succeed, fail } = project;

const share = (folder: string): Record<string, string> => ({
  type: 'nfs',
  o: `addr=${SUBNET}.11,nfsvers=4`,
  device: `:/srv/pages/${folder}`,
});

function setShop(folder: string, network: object = {}): void {
  const deploy = { placement: { constraints: ['node.role == worker'] } };
  const web = { image: labImage('httpd:1'), volumes: ['pages:/www'], stop_grace_period: '1s', deploy };
  const volumes = { pages: { driver_opts: share(folder) } };
  project.write('shop.yaml', JSON.stringify({ services: { web }, volumes, networks: { default: network } }));
}

async function page(): Promise<string> {
  const options = ['--fail', '--silent', '--insecure', '--noproxy', '*'];
  return (await project.run('curl', [...options, `https://${SITE}/`])).text.trim();
}

beforeAll(async () => {
  await project.create();
  await machines.run(1, 'for one in old new; do mkdir -p /srv/pages/$one; echo $one >/srv/pages/$one/index.html; done');
  project.setAvailability('active', 'active');
  const exports = [{ path: '/srv/pages', options: ['rw', 'sync', 'no_subtree_check', 'no_root_squash'] }];
  project.set(['hosts'], { nfs: { server: 'node1', exports } });
  project.set(['stacks', 'shop', 'compose'], 'shop.yaml');
  project.set(['https'], {
    issuer: 'internal',
    image: labImage('caddy:1'),
    nodes: ['node1'],
    sites: { [SITE]: 'shop_web:80' },
  });
  setShop('old');
  await succeed(UP);
});

afterAll(async () => {
  await machines.end();
  project.remove();
});

it('a network with a gateway and a share get their new options in one run', async () => {
  setShop('new', { internal: true, ipam: { config: [{ subnet: '10.99.0.0/24' }] } });
  expect(await succeed(PLAIN_UP)).toContain('pausing https_gateway-shop');
  const format = '{{.Internal}} {{(index .IPAM.Config 0).Subnet}}';
  expect(await machines.run(1, `docker network inspect --format '${format}' shop_default`)).toEqual([
    'true 10.99.0.0/24',
  ]);
  expect(await page()).toBe('new');
  expect(await succeed(DRIFT)).toContain('nothing was changed by hand');
});

it('a share that can’t be mounted gets its former options back', async () => {
  setShop('typo', { internal: true, ipam: { config: [{ subnet: '10.99.0.0/24' }] } });
  expect(await fail(PLAIN_UP)).toMatch(/failed to mount local volume[^]*have their former settings again/);
  expect(await page()).toBe('new');
});

it('drift finds a volume with other options on the worker', async () => {
  await machines.run(1, 'docker service scale --detach shop_web=0');
  const options = Object.entries(share('old')).map(([key, value]) => `--opt ${key}=${value}`);
  await machines.run(2, 'until docker container prune --force; docker volume rm shop_pages; do sleep 1; done');
  await machines.run(2, `docker volume create ${options.join(' ')} shop_pages`);
  await machines.run(1, 'docker service scale --detach shop_web=1');
  expect(await fail(DRIFT)).toContain('with the volume pages, which differs from the compose file');
});
