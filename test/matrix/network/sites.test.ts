/**
 * One proxy with a current Caddy, and its services on another node: whether it reaches them, and the options of a site.
 * @steps
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Environment } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { type Answer, Browser, type Request } from '../../support/https/browser';
import { pushCurrentCaddy } from '../../support/https/swarm';

const SUBNET = '10.212.0';
const KEEPALIVE = 'net.ipv4.tcp_keepalive_time';

/** IPVS forgets a connection after 900 s, and collects it up to a minute later. */
const IDLE_SECONDS = 990;

const machines = LabMachines.withDocker('sites', SUBNET, '22', 640);
const variables = { LISTEN: '127.0.0.1' };
const https = {
  issuer: 'internal',
  image: '',
  nodes: ['node1'],
  trustedProxies: [`${SUBNET}.1/32`],
  sites: {
    'shop.test': {
      service: 'shop_web:8080',
      paths: { '/drop': 'shop_web:8081' },
      redirects: ['www.shop.test'],
      compress: true,
      headers: {
        'Strict-Transport-Security': 'max-age=60',
        'X-Frame-Options': 'DENY',
        'X-Powered-By': '',
        NEL: '{"a":{env.PATH}} $HOME',
      },
    },
    'admin.test': { service: 'shop_web:8080', allow: ['192.0.2.0/24'] },
    'wrong.test': 'shop_web:80',
    'local.test': 'shop_local:8080',
  },
};
let environment: Environment;
let browser: Browser;
let idleSince: number;

function config(): object {
  const shop = { compose: 'test/matrix/network/sites.compose.yaml', variables };
  return existingEnvironment([machines.node(1, 'manager'), machines.node(2, 'worker')], { stacks: { shop }, https });
}

function command(...words: Parameters<Environment['command']>): Promise<string> {
  environment.configure(config());
  return environment.commandOrFail(...words);
}

const ask = (url: string, more: Partial<Request> = {}): Promise<Answer> =>
  browser.ask({ url, addresses: [`${SUBNET}.11`], ...more });

const container = (service: string): string => `$(docker ps -qf name=${service})`;

/** Opens a connection to the name of shop_echo from its own container, with the keepalive that this has. */
async function connectAndIdle(): Promise<void> {
  const [address] = await machines.run(
    1,
    "docker service inspect shop_echo -f '{{(index .Endpoint.VirtualIPs 0).Addr}}'",
  );
  const client = `use Socket; $| = 1; socket S, AF_INET, SOCK_STREAM, 0; setsockopt S, SOL_SOCKET, SO_KEEPALIVE, 1;
    connect S, pack_sockaddr_in 7000, inet_aton "${address?.split('/')[0]}" or die $!;
    for (1, 2) { syswrite S, "$_\\n"; print scalar <S>; sleep ${IDLE_SECONDS} }`;
  const pid = `$(docker inspect -f '{{.State.Pid}}' ${container('shop_echo')})`;
  await machines.run(2, `setsid nsenter -t ${pid} -n perl -e '${client}' >/root/idle 2>&1 </dev/null &`);
  idleSince = Date.now();
}

beforeAll(async () => {
  await machines.start();
  await machines.boot(1, 2);
  https.image = await pushCurrentCaddy(machines);
  browser = new Browser('sites');
  environment = await Environment.create('e2e-sites', config());
});

afterAll(async () => {
  await machines.end();
  browser.close();
  environment.forget();
});

describe('a site whose service the proxy doesn’t reach', () => {
  it('fails up and status, with the wrong port or the listener on loopback', async () => {
    const text = await command('up');
    await connectAndIdle();
    expect(text).toMatch(/^failed\n/);
    expect(text).toContain('no answer from shop_web:80: it listens on port 8080 and 8081, not on 80');
    expect(text).toContain('no answer from shop_local:8080: it listens on port 8080, but only on loopback');
    expect(await command('status')).toMatch(/^failed\n[^]*stack shop: its last deployment has failed/);
  });

  it('works with the fixes', async () => {
    https.sites['wrong.test'] = 'shop_web:8080';
    variables.LISTEN = '0.0.0.0';
    expect((await command('up')).match(/^ +https:.* ok$/gm)).toHaveLength(5);
    const { access } = await environment.outputs<{ access: { https: { rootCertificate: string } } }>();
    browser.roots.push(access.https.rootCertificate);
    for (const name of ['wrong', 'local']) expect((await ask(`https://${name}.test/`)).status).toBe(200);
  });

  it('fails status while overlay traffic doesn’t pass between the nodes', async () => {
    const rule = 'INPUT -p udp --dport 4789 -j DROP';
    await machines.run(2, `iptables -w -I ${rule}`);
    const text = await command('status').finally(() => machines.run(2, `iptables -w -D ${rule}`));
    expect(text).toMatch(/^failed\n[^]*on node2, but the overlay network doesn’t carry traffic there\n.*UDP port 4789/);
    expect(await command('status')).toContain(': healthy;');
  });
});

describe('a site', () => {
  it('redirects its further names, with path and query', async () => {
    const moved = { status: 308, headers: { location: 'https://shop.test/cart?item=1' } };
    expect(await ask('https://www.shop.test/cart?item=1')).toMatchObject(moved);
  });

  it('compresses for clients that accept it', async () => {
    const encodingFor = async (accepted: string): Promise<string | undefined> =>
      (await ask('https://shop.test/', { headers: { 'accept-encoding': accepted } })).headers?.['content-encoding'];
    expect(await Promise.all(['gzip', 'gzip, zstd', 'identity'].map(encodingFor))).toEqual(['gzip', 'zstd', undefined]);
  });

  it('sets, replaces and removes headers, whose text stays text', async () => {
    const { headers } = await ask('https://shop.test/cgi-bin/request');
    const set = { 'strict-transport-security': 'max-age=60', 'x-frame-options': 'DENY', nel: '{"a":{env.PATH}} $HOME' };
    expect(headers).toMatchObject(set);
    expect(headers).not.toHaveProperty('x-powered-by');
  });

  it('takes the client’s address from a trusted proxy, but not what the client has claimed to that', async () => {
    const from = (addresses: string): Promise<Answer> =>
      ask('https://admin.test/cgi-bin/request', { headers: { 'x-forwarded-for': addresses } });
    expect((await from('198.51.100.1, 192.0.2.7')).text).toBe('192.0.2.7 \n');
    expect((await from('192.0.2.7, 198.51.100.1')).status).toBe(403);
  });

  it('doesn’t repeat a request that its service has taken and dropped', async () => {
    // `up` and `status` have sent requests of their own.
    await machines.run(2, `docker exec ${container('shop_web')} sh -c ': >/tmp/taken'`);
    expect((await ask('https://shop.test/drop')).status).toBe(502);
    expect(await machines.run(2, `docker exec ${container('shop_web')} cat /tmp/taken`)).toHaveLength(1);
  });

  it('lets a POST wait until its service is back', async () => {
    const inWeb = (command: string): Promise<string[]> =>
      machines.run(2, `docker exec ${container('shop_web')} ${command}`);
    await inWeb('busybox killall httpd');
    const answer = ask('https://shop.test/cgi-bin/request', { method: 'POST', body: 'an order' });
    await sleep(3000);
    await inWeb('httpd -p 8080 -h /tmp/www');
    expect(await answer).toMatchObject({ status: 200, text: `${SUBNET}.1 an order\n` });
  });
});

describe('the keepalive', () => {
  it('is no reason to restart a service that lacks it', async () => {
    await machines.run(1, `docker service update --quiet --sysctl-rm ${KEEPALIVE} shop_local`);
    const tasks = (): Promise<string[]> => machines.run(1, 'docker service ps -q shop_local');
    const before = await tasks();
    Object.assign(variables, { VERSION: '2' });
    expect(await command('up', '--refresh')).not.toMatch(/^failed\n/);
    expect(await tasks()).toEqual(before);
    const read = (service: string): string => `docker exec ${container(service)} busybox sysctl -n ${KEEPALIVE}`;
    expect(await machines.run(2, `${read('shop_local')}; ${read('shop_web')}`)).toEqual(['7200', '587']);
  });

  it('keeps an idle connection to a service’s name', async () => {
    await sleep(Math.max(0, idleSince + (IDLE_SECONDS + 10) * 1000 - Date.now()));
    expect(await machines.run(2, 'cat /root/idle')).toEqual(['1', '2']);
  }, 1_200_000);
});
