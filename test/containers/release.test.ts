/**
 * A swarm of three containers and a release, for `make test` on a computer that can't run the lab. The nodes pull BusyBox
 * from Docker Hub.
 * @steps
 */
import { Environment } from '../support/environment';
import { fetchText } from '../support/lab';
import { needs } from '../support/needs';
import { Load } from '../support/probes/load';

needs('docker engine');

/** The application's port 8081, with an offset that `make up` and `init` don't take. */
const SHOP = 'http://127.0.0.1:21081/';

const withVersion = (VERSION: string): object => ({
  machines: { kind: 'containers', portOffset: 13_000 },
  nodes: [
    { name: 'manager1', role: 'manager' },
    { name: 'worker1', role: 'worker' },
    { name: 'worker2', role: 'worker' },
  ],
  startFirst: true,
  images: { httpd: { context: 'stacks/home/httpd' } },
  stacks: { shop: { compose: 'test/e2e/release.compose.yaml', images: { IMAGE: 'httpd' }, variables: { VERSION } } },
});

let environment: Environment;

beforeAll(async () => {
  environment = await Environment.create('e2e-containers', withVersion('v1'));
});

afterAll(async () => {
  await environment.command('down');
  environment.forget();
});

it('makes the machines and the swarm, and builds and serves the application', async () => {
  const text = await environment.command('up');
  expect(text.match(/^(manager|worker)\d +(manager|worker) /gm)).toHaveLength(3);
  expect(text).toMatch(/^e2e-containers: healthy \(/m);
  expect(await fetchText(SHOP)).toBe('v1');
});

it('makes a release without a failed request', async () => {
  environment.configure(withVersion('v2'));
  const load = new Load([SHOP], 100);
  const text = await environment.commandOrFail('up');
  const { requests, failures } = await load.stop();
  expect(text).toContain('shop: release 2');
  expect(failures).toEqual([]);
  expect(requests).toBeGreaterThan(20);
  expect(await fetchText(SHOP)).toBe('v2');
});

it('returns to the first release', async () => {
  await environment.command('rollback', 'shop');
  expect(await fetchText(SHOP)).toBe('v1');
});
