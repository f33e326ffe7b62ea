import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { type AddressInfo, createServer as createConnectionServer } from 'node:net';
import { type NetworkInterfaceInfo } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  isOnThisComputer,
  askEndpoints,
  askManagers,
  type Outputs,
  withoutSites,
} from '../../../../command/deploy/summary/endpoints';
import { renderSummary } from '../../../../command/deploy/summary/summary';

const outputs: Outputs = {
  nodes: [
    { name: 'manager1', role: 'manager', address: '10.77.0.11', nodeId: 'x1', labels: { disk: 'ssd', fast: '' } },
    { name: 'w1', role: 'worker', address: '10.77.0.14', nodeId: 'x4' },
  ],
  endpoints: {
    home: { httpd: ['http://127.77.0.11/', 'http://127.77.0.14/'], visualizer: ['http://127.77.0.11:8080/'] },
  },
  dockerHosts: ['ssh://root@127.77.0.11:22'],
};

describe('the summary', () => {
  const text = renderSummary('dev', outputs, new Map([['http://127.77.0.14/', 'ok']]), [], {
    services: [
      { name: 'home_httpd', tasks: '2/2' },
      { name: 'home_idle', tasks: '1/1' },
    ],
  });
  const lines = text.split('\n');

  test('says how much there is, services without a published port included', () => {
    expect(lines[0]).toBe('Environment dev: 2 nodes, 3 services');
    expect(lines).toContain('home_idle        1/1      no published port');
  });

  test('lists nodes in aligned columns, with their labels', () => {
    expect(lines).toContain('NODE      ROLE     ADDRESS     LABELS');
    expect(lines).toContain('manager1  manager  10.77.0.11  disk=ssd fast');
    expect(lines).toContain('w1        worker   10.77.0.14');
  });

  test('marks each address with what it said, and names a service once', () => {
    expect(lines).toContain('home_httpd       2/2      http://127.77.0.11/');
    expect(text).toContain('Not all URLs were tested');
    expect(lines).toContain('                          http://127.77.0.14/       ok');
  });

  test('ends with one address for each service, one that answers if there is any', () => {
    const end = text.slice(text.indexOf('Open in a browser'));
    expect(end).toBe(
      'Open in a browser:\n  home_httpd       http://127.77.0.14/\n  home_visualizer  http://127.77.0.11:8080/\n',
    );
  });

  test('names managers that take no connection, unless that holds for all: they may be behind another machine', () => {
    const manager = { role: 'manager', address: '', nodeId: '' };
    const nodes = [{ name: 'm1', ...manager }, ...outputs.nodes];
    const of = (...managers: boolean[]): string => renderSummary('dev', { nodes, endpoints: {} }, new Map(), managers);
    expect(of(true, false)).toContain(
      'No SSH connection to manager1: start these machines, then run: setup/command up dev --refresh',
    );
    expect(of(false, false) + of(true, true)).not.toContain('No SSH connection');
  });

  test('offers no address of a service that answers nowhere', () => {
    const answers = new Map([['http://127.77.0.11:8080/', 'no answer: connect ECONNREFUSED']]);
    expect(renderSummary('dev', outputs, answers)).toContain('No answer over HTTP from home_visualizer\n');
    expect(renderSummary('dev', outputs, answers).split('Open in a browser')[1]).not.toContain('visualizer');
  });

  test('lists the address of a database, and expects no page from it', () => {
    const endpoints = { shop: { db: ['tcp://127.77.0.11:5432'] } };
    const text = renderSummary('dev', { nodes: outputs.nodes, endpoints }, new Map());
    expect(text).toMatch(/^shop_db .* tcp:\/\/127.77.0.11:5432$/m);
    expect(text).not.toMatch(/browser|tested|No answer/);
  });

  test('names the command for Docker, which works with every login', () => {
    expect(lines).toContain('Docker on a manager:  setup/command docker dev -- service ls');
  });

  test('of an environment without stacks shows its nodes only', () => {
    const text = renderSummary('dev', { nodes: outputs.nodes, endpoints: {} }, new Map());
    expect(text).toContain('2 nodes, 0 services');
    expect(text).not.toContain('browser');
  });
});

const QUICK = { answer: 1000, connect: 0 };
const portOf = (server: Pick<Server, 'address'>): number => (server.address() as AddressInfo).port;

/** Returns a port on which nothing listens. */
async function closedPort(): Promise<number> {
  const server = createConnectionServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const port = portOf(server);
  await once(server.close(), 'close');
  return port;
}

describe('asking endpoints', () => {
  let server: Server;
  let origin: string;
  const endpoints = (...urls: string[]): Outputs => ({ nodes: [], endpoints: { home: { web: urls } } });

  beforeAll(async () => {
    server = createServer((request, response) => {
      if (request.url === '/slow') return;
      response.statusCode = request.url === '/broken' ? 503 : 200;
      response.end();
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    origin = `http://127.0.0.1:${portOf(server)}`;
  });
  afterAll(() => {
    server.closeAllConnections();
    server.close();
  });

  test('tells an answer from an error, from silence and from a closed port', async () => {
    const urls = ['/', '/broken', '/slow'].map((path) => origin + path);
    const answers = await askEndpoints(endpoints(...urls, `http://127.0.0.1:${await closedPort()}/`), QUICK);
    expect([...answers.values()]).toEqual([
      'ok',
      'answers with HTTP 503',
      'no answer: no answer within 1 s',
      expect.stringContaining('no answer: connect ECONNREFUSED'),
    ]);
  });

  test('waits for one that takes no connection yet', async () => {
    const late = createServer((_, response) => response.end());
    const port = await closedPort();
    const opened = sleep(300).then(() => late.listen(port, '127.0.0.1'));
    const answers = await askEndpoints(endpoints(`http://127.0.0.1:${port}/`), { ...QUICK, connect: 5000 });
    expect([...answers.values()]).toEqual(['ok']);
    (await opened).close();
  });

  test('does not wait for one that speaks another protocol', async () => {
    const database = createConnectionServer((socket) => socket.end('-ERR unknown command\r\n'));
    await new Promise<void>((resolve) => database.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${portOf(database)}/`;
    const answers = await askEndpoints(endpoints(url), { ...QUICK, connect: 60_000 });
    expect(answers.get(url)).toContain('no answer: ');
    database.close();
  });

  test('ends for one that resets every connection', async () => {
    const resetting = createConnectionServer((socket) => socket.resetAndDestroy());
    await new Promise<void>((resolve) => resetting.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${portOf(resetting)}/`;
    expect((await askEndpoints(endpoints(url), QUICK)).get(url)).toMatch(/^no answer: .*(ECONNRESET|hang up)/);
    resetting.close();
  });

  test('finds a manager that takes connections', async () => {
    const both = [await closedPort(), portOf(server)].map((port) => `ssh://root@127.0.0.1:${port}`);
    const managers = await askManagers(both);
    expect(managers).toEqual([false, true]);
  });

  test("counts VirtualBox's host-only network as this computer, but not its other networks", () => {
    const at = (address: string) => [{ address, cidr: `${address}/24` } as NetworkInterfaceInfo];
    const interfaces = { vboxnet0: at('192.168.56.1'), eth0: at('192.168.1.5') };
    const hosts = ['192.168.56.11:4000', '192.168.57.11', '192.168.1.11', 'localhost:80', '[::1]'];
    expect(hosts.map((host) => isOnThisComputer(`http://${host}/`, interfaces))).toEqual([
      true,
      false,
      false,
      true,
      true,
    ]);
  });

  test('leaves addresses on other computers alone', async () => {
    const elsewhere = ['http://192.0.2.1/', 'http://127.example.org/'];
    expect(await askEndpoints(endpoints(...elsewhere), QUICK)).toEqual(new Map());
  });
});

it('the URLs of sites are left to the check of HTTPS', () => {
  const endpoints = { shop: { web: ['http://127.0.0.1:8080/', 'https://shop.test/'], api: ['https://shop.test/api'] } };
  expect(withoutSites({ nodes: [], endpoints }).endpoints).toEqual({ shop: { web: ['http://127.0.0.1:8080/'] } });
});
