/**
 * Three proxies with a current Caddy, and Pebble as the ACME server, whose DNS points at only one of them. Each test goes
 * on from where the one before has left it.
 * @steps
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { changesOf } from '../../support/environment';
import type { Answer } from '../../support/https/browser';
import { CLIENT, HttpsSwarm, NODE1, NODE2, NODE3, stackOf, until } from '../../support/https/swarm';
import { labImage } from '../../support/labs/stack-trial';

const PASSWORD = 'a {env.PATH} $HOME "quoted" \\ pässword';

const swarm = new HttpsSwarm();
const { machines, stacks, https, own } = swarm;

beforeAll(() => swarm.begin());
afterAll(() => swarm.end());

describe('a site with certificates by ACME', () => {
  it('is served by all proxies within 60 s of its deployment, each with its own certificate', async () => {
    expect((await swarm.up()).text).toContain('route https://shop.test/: none => shop_web:8080');
    await swarm.untilServed('https://shop.test/');
    expect(new Set((await swarm.askEach('https://shop.test/')).map(({ serial }) => serial)).size).toBe(3);
    expect(swarm.acme.issued()).toBe(3);
    expect((await swarm.status()).match(/^shop\.test +node[123] +acme +valid +\d{4}-/gm)).toHaveLength(3);
  });

  it('redirects HTTP to HTTPS, and serves no other name', async () => {
    const moved = { status: 308, headers: { location: 'https://shop.test/cart?item=1' } };
    expect(await swarm.ask('http://shop.test/cart?item=1')).toMatchObject(moved);
    expect(await swarm.ask('http://other.test/')).toMatchObject({ status: 404 });
    expect(await swarm.ask('https://shop.test/', { headers: { host: 'other.test' } })).toMatchObject({ status: 404 });
  });

  it('tells its service the client’s address, whatever the client claims', async () => {
    const headers = { 'x-forwarded-for': '192.0.2.1', 'x-real-ip': '192.0.2.1' };
    const { text } = await swarm.ask('https://shop.test/cgi-bin/request', { headers });
    expect(text).toBe(`shop ${CLIENT} ${CLIENT} https shop.test /cgi-bin/request\n`);
  });

  it('loses no request to a single proxy while its service is rolled', async () => {
    stacks.shop = stackOf('shop', { REPLICAS: '2', VERSION: '2' });
    const answers = await swarm.withoutFailures('service rolled', () => swarm.up(), [NODE2]);
    expect(new Set(answers.map(({ text }) => text))).toEqual(new Set(['shop 1\n', 'shop 2\n']));
  });

  it('loses no request while the site of a new stack is added, which all proxies serve within 60 s', async () => {
    stacks.blog = stackOf('blog');
    https.sites['blog.test'] = 'blog_web:8080';
    const ordersBefore = swarm.acme.ordered();
    await swarm.withoutFailures('site added', async () => {
      expect(
        changesOf(await swarm.up())
          .filter((change) => change.includes(' Stack '))
          .sort(),
      ).toEqual(['create Stack blog', 'update Stack https']);
      await swarm.untilServed('https://blog.test/');
    });
    expect(swarm.acme.issued()).toBe(6);
    expect(swarm.acme.ordered() - ordersBefore).toBe(3);
  });

  it('can’t be reached from another stack behind the proxies', async () => {
    const [shop = ''] = await machines.run(1, 'docker ps -qf name=shop_web');
    const [address] = await machines.run(
      1,
      `docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' ${shop}`,
    );
    const reach = async (target: string): Promise<string[]> =>
      machines.run(
        1,
        `timeout 8 docker exec $(docker ps -qf name=blog_web) wget -qO- http://${target}:8080/ || echo no`,
      );
    expect(await Promise.all(['blog_web', 'shop_web', `${address}`].map(reach))).toEqual([['blog 1'], ['no'], ['no']]);
    const mounts =
      "docker inspect -f '{{range .Mounts}}{{println .Destination}}{{end}}' $(docker ps -qf name=https_tls-proxy) | sort | xargs";
    expect(await machines.run(1, mounts)).toEqual(['/data /gateways /routes']);
  });
});

describe('sites with options', () => {
  const inside = { service: 'blog_web:8080', issuer: 'internal' };

  it('are deployed without a failed request, and without their secrets in the state', async () => {
    const { certificateFile, privateKey } = own;
    Object.assign(https.sites, {
      'wiki.home.arpa': {
        ...inside,
        names: [NODE2],
        paths: { '/cgi-bin': 'shop_web:8080', '/cgi-bin/ws': 'shop_web:8081' },
      },
      'admin.home.arpa': { ...inside, users: { 'alice@example.org': PASSWORD }, allow: [`${CLIENT}/32`] },
      'closed.home.arpa': { ...inside, allow: ['192.0.2.0/24'] },
      '*.own.test': { service: 'blog_web:8080', certificateFile, privateKey },
    });
    await swarm.withoutFailures('four sites added', () => swarm.up());
    const exported = JSON.stringify(await swarm.environment.state());
    expect(exported).toContain('admin.home.arpa');
    expect(
      ['pässword', 'PRIVATE KEY', privateKey.split('\n')[1] ?? ''].filter((text) => exported.includes(text)),
    ).toEqual([]);
  });

  it('have certificates of one internal authority on all proxies, also for an address', async () => {
    expect((await swarm.ask('https://wiki.home.arpa/')).error).toMatch(/UNABLE_TO_GET_ISSUER/);
    const { access } = await swarm.environment.outputs<{ access: { https: { rootCertificate: string } } }>();
    swarm.browser.roots.push(access.https.rootCertificate);
    await swarm.untilServed('https://wiki.home.arpa/');
    await swarm.untilServed(`https://${NODE2}/`, [NODE2]);
  });

  it('have the user’s own certificate', async () => {
    await swarm.untilServed('https://any.own.test/');
  });

  it('send a path, and everything below it, to another service', async () => {
    expect((await swarm.ask('https://wiki.home.arpa/')).text).toBe('blog 1\n');
    expect((await swarm.ask('https://wiki.home.arpa/cgi-bin/request')).text).toMatch(/^shop .* \/cgi-bin\/request\n$/);
  });

  it('carry WebSockets', async () => {
    const headers = { connection: 'Upgrade', upgrade: 'websocket', 'sec-websocket-version': '13' };
    expect(await swarm.ask('https://wiki.home.arpa/cgi-bin/ws', { headers })).toMatchObject({
      status: 101,
      text: 'there and back\n',
    });
  });

  it('let in only their users, and only from their networks', async () => {
    const as = async (login: string): Promise<number | undefined> => {
      const headers = { authorization: `Basic ${Buffer.from(login).toString('base64')}` };
      return (await swarm.ask('https://admin.home.arpa/', { headers })).status;
    };
    expect((await swarm.ask('https://admin.home.arpa/')).status).toBe(401);
    expect([await as('alice@example.org:wrong'), await as(`alice@example.org:${PASSWORD}`)]).toEqual([401, 200]);
    expect((await swarm.ask('https://closed.home.arpa/', { headers: { 'x-forwarded-for': '192.0.2.1' } })).status).toBe(
      403,
    );
  });

  it('lose no request while each proxy restarts, and has 300 more certificates to load', async () => {
    const names = Array.from({ length: 300 }, (_, number) => `${number}.many.home.arpa`);
    https.sites['many.home.arpa'] = { ...inside, names };
    await swarm.up();
    await swarm.untilServed('https://99.many.home.arpa/');
    await swarm.withoutFailures('restart with 300 names', () =>
      swarm.environment.command('restart', 'https_tls-proxy'),
    );
    delete https.sites['many.home.arpa'];
  });

  it('lose no request while each proxy takes 40 s to listen, as on an overloaded node', async () => {
    const usual = https.image;
    https.image = await swarm.buildSlowImage(40);
    const answers = await swarm.withoutFailures('slow proxies', () => swarm.up());
    expect(Math.max(...answers.map(({ detours }) => detours))).toBe(1);
    https.image = usual;
    await swarm.up();
  });

  it('keep their proxies if Caddy can’t start with the next settings, also on a second try', async () => {
    const [before, { image }] = [await swarm.proxyTasks(), https];
    https.image = labImage('httpd:1');
    await swarm.withoutFailures(
      'rejected',
      async () => {
        for (const outcome of [await swarm.tryUp(), await swarm.tryUp()]) {
          expect(outcome.succeeded).toBe(false);
          expect(outcome.text).toMatch(/https_gateway-[^]*caddy: not found/);
        }
      },
      [NODE1],
    );
    expect(await swarm.status()).toMatch(/^shop\.test +node1 +acme +valid /m);
    https.image = image;
    await swarm.up();
    expect(await swarm.proxyTasks()).toEqual(before);
  });
});

describe('the certificates', () => {
  it('are not ordered again by ten deployments, nor by a restart of the proxies', async () => {
    https.sites = { 'shop.test': 'shop_web:8080' };
    const serials = async (): Promise<unknown[]> =>
      (await swarm.askEach('https://shop.test/')).map(({ serial }) => serial);
    const [before, tasks] = [await serials(), new Set<string>()];
    await swarm.withoutFailures('ten deployments', async () => {
      for (let round = 0; round < 10; round++) {
        stacks.blog = stackOf('blog', { VERSION: `round ${round}` });
        https.sites['blog.test'] = round < 5 ? 'blog_web:8080' : 'blog_web:8081';
        await swarm.up();
        if (round === 5) await swarm.environment.command('restart', 'https_tls-proxy');
        for (const task of await swarm.proxyTasks()) tasks.add(task);
      }
    });
    expect(tasks.size).toBe(6);
    expect(swarm.acme.issued()).toBe(6);
    expect(await serials()).toEqual(before);
  });

  it('are in the backup of each proxy’s node', async () => {
    await swarm.environment.command('backup');
    for (const number of [1, 2, 3]) {
      const files = await machines.run(number, 'swarm-backup restic ls latest --tag volume:https_data');
      expect(files.filter((file) => file.endsWith('/shop.test.key'))).toHaveLength(1);
    }
  });

  it('are renewed without a deployment, and without a failed request', async () => {
    await swarm.useNewAcmeServer(120);
    https.sites = { 'shop.test': 'shop_web:8080' };
    await swarm.up();
    await swarm.untilServed('https://shop.test/');
    const count = (answers: readonly Answer[]): number => new Set(answers.map(({ serial }) => serial)).size;
    await swarm.withoutFailures('renewal', (answers) => until('all have renewed', 150, () => count(answers) >= 6));
  });
});

it('a proxy whose Caddy crashes is replaced', async () => {
  const before = await swarm.proxyTasks();
  const proxy = '$(docker ps -qf name=https_tls-proxy)';
  await machines.run(1, `docker exec ${proxy} sh -c 'kill -9 $(cat /dev/shm/caddy.pid)' || true`);
  await swarm.untilServed('https://shop.test/');
  expect((await swarm.proxyTasks()).filter((task) => !before.includes(task))).toHaveLength(1);
});

describe('when a proxy’s node loses power', () => {
  it('the others answer', async () => {
    await machines.off(2);
    await swarm.withoutFailures('node2 without power', () => sleep(30_000));
  });

  it('the others get certificates for a new site, and status says what is missing and why', async () => {
    await swarm.pebble.point('elsewhere.test', CLIENT);
    Object.assign(https.sites, { 'news.test': 'blog_web:8080', 'elsewhere.test': 'blog_web:8080' });
    await swarm.up();
    await swarm.untilServed('https://news.test/', [NODE1, NODE3]);
    const text = await swarm.status();
    expect(text).toMatch(/^failed\n/);
    expect(text).toMatch(/^news\.test +node2 +acme +unknown +-$/m);
    expect(text).toMatch(/^elsewhere\.test on node1.*: no certificate: .*connection refused/m);
  });

  it('it serves the new site by itself when it is back', async () => {
    await machines.boot(2);
    await until(
      'node2 is back',
      240,
      async () => (await swarm.ask('https://news.test/', { addresses: [NODE2] })).status === 200,
    );
  });
});
