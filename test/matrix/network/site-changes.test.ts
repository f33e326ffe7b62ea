/**
 * Changes of sites beside a site that has clients, with one proxy and with three.
 * @steps
 */
import { PATIENT } from '../../support/https/browser';
import { ALL, HttpsSwarm, NODE2, NODE3, stackOf, until } from '../../support/https/swarm';

const swarm = new HttpsSwarm();
const { machines, stacks, https, own } = swarm;

beforeAll(() => swarm.begin());
afterAll(() => swarm.end());

describe.each([
  ['one proxy', ['node3'], [NODE3]],
  ['three proxies', ['node1', 'node2', 'node3'], ALL],
])('with %s', (_, nodes, addresses) => {
  const statuses = async (url: string): Promise<unknown[]> =>
    (await Promise.all(addresses.map((address) => swarm.ask(url, { addresses: [address], ...PATIENT })))).map(
      ({ status }) => status,
    );

  /** Deploys another site `blog.test`, and expects this status of its front page from all proxies. */
  async function change(blog: object, status: number): Promise<void> {
    https.sites['blog.test'] = { service: 'blog_web:8080', ...blog };
    await swarm.up();
    await until(`blog.test answers ${status}`, 60, async () =>
      (await statuses('https://blog.test/')).every((one) => one === status),
    );
  }

  it('ten changes of sites cost another site no request, WebSocket or download, and restart no proxy', async () => {
    https.nodes = nodes;
    https.sites['shop.test'] = { service: 'shop_web:8080', paths: { '/socket': 'shop_web:8081' } };
    await swarm.up();
    await swarm.untilServed('https://shop.test/', addresses);
    const proxies = await swarm.proxyTasks();
    expect(proxies).toHaveLength(nodes.length);
    const paths = { socket: '/socket', download: '/cgi-bin/download' };
    await swarm.browser.expectUnnoticed({ url: 'https://shop.test/', addresses }, paths, async () => {
      stacks.blog = stackOf('blog');
      await change({}, 200);
      await change({ users: { ann: 'a password' } }, 401);
      await change({ allow: ['192.0.2.0/24'] }, 403);
      await change({ maintenance: 'Back <soon>' }, 503);
      stacks.blog = stackOf('blog', { REPLICAS: '0' });
      await change({ maintenance: 'Back <at noon>' }, 503);
      expect((await swarm.ask('https://blog.test/', { addresses, ...PATIENT })).text).toContain(
        'Back &#60;at noon&#62;',
      );
      stacks.blog = stackOf('blog');
      await change({}, 200);
      await change({ service: 'shop_web:8080', compress: true }, 200);

      const { certificateFile, privateKey } = own;
      https.sites['*.own.test'] = { service: 'blog_web:8080', certificateFile, privateKey };
      await swarm.up();
      await swarm.untilServed('https://any.own.test/', addresses);
      delete https.sites['blog.test'];
      await swarm.up();
      delete https.sites['*.own.test'];
      delete stacks.blog;
      await swarm.up();
    });
    expect(await swarm.proxyTasks()).toEqual(proxies);
    expect(await machines.run(1, 'docker network ls -qf name=blog; docker service ls -qf name=blog')).toEqual([]);
  }, 1_800_000);
});

it('one run puts a site into maintenance and stops its service, and status calls that intended', async () => {
  https.sites['shop.test'] = { service: 'shop_web:8080', maintenance: 'Closed' };
  stacks.shop = stackOf('shop', { REPLICAS: '0' });
  const answers = await swarm.browser.during({ url: 'https://shop.test/', addresses: ALL, ...PATIENT }, () =>
    swarm.up(),
  );
  expect(new Set(answers.map(({ status }) => status))).toEqual(new Set([200, 503]));
  expect((await swarm.askEach('https://shop.test/')).map(({ status }) => status)).toEqual([503, 503, 503]);
  expect(await swarm.status()).toMatch(/^e2e-https: healthy[^]*\non purpose: shop\.test: in maintenance/);
});

it('a proxy that was off during a change starts with the current routes', async () => {
  await machines.off(2);
  https.sites['shop.test'] = 'shop_web:8080';
  stacks.shop = stackOf('shop');
  await until('node2 is down', 120, async () => (await swarm.proxyTasks()).length === 2);
  await swarm.up();
  await machines.boot(2);
  const seen = new Set<number | undefined>();
  await until('node2 answers', 240, async () => {
    seen.add((await swarm.ask('https://shop.test/', { addresses: [NODE2] })).status);
    return seen.has(200);
  });
  expect(seen).not.toContain(503);
});
