/** Whether the proxies, as they are deployed, reach the services of their sites. */
import type { StackModel } from '../../../core/compose/model';
import { parseCompose } from '../../../core/compose/parse';
import { serviceSpecs } from '../../../core/compose/swarm-spec';
import type { ApiService, ApiTask } from '../../../core/docker/types';
import { routesCompose } from '../../../core/https/compose';
import { mapValues } from '../../../core/records';
import type { ConnectedMachine } from '../../../operations/access/access';
import { findingText } from '../../../operations/health/findings';
import { maintenanceFindings } from '../../../operations/health/network/maintenance';
import { readRoutes, routeFindings, routeState } from '../../../operations/health/network/routes';
import { modelOf, read, shopWith } from '../../support/https/settings';
import { aNode, aService, aTask } from '../core/swarm/builders';

const LISTENS_ON_3000 = '   0: 00000000:0BB8 00000000:0000 0A 00000000:00000000\n';

function deployed(https: object): Record<string, ApiService> {
  return servicesOf(modelOf(read(https)), 'https');
}

function servicesOf(model: StackModel, stack: string): Record<string, ApiService> {
  const ids = { configs: mapValues(model.configs, () => ({ id: 'c', name: 'c' })), secrets: {} };
  return mapValues(serviceSpecs(model, stack, ids), (Spec) => ({ ...aService({ name: Spec.Name }), Spec }));
}

const https = deployed({});
const [proxy, gateway] = [https['tls-proxy'], https['gateway-shop_front']] as [ApiService, ApiService];
const web = aService({ name: 'shop_web' });
web.Spec.TaskTemplate.Networks = [{ Target: 'shop_front' }];

function taskOn(service: ApiService, node: string, state = 'running'): ApiTask {
  const task = aTask(service, { node, state });
  task.Status.ContainerStatus = { ContainerID: task.ID };
  task.NetworksAttachments = [{ Network: { ID: 'front' }, Addresses: ['10.0.1.5/24'] }];
  return task;
}

/** @param results what becomes of a connection, by the proxy's node; there is no login for the others */
async function routesWith(
  results: Record<string, string>,
  state = 'running',
  byName?: string,
  gateways = ['node1', 'node2'],
  otherTasks: ApiTask[] = [],
): Promise<(string | undefined)[]> {
  const nodes = [aNode({ name: 'node1' }), aNode({ name: 'node2' })];
  const tasks = [taskOn(proxy, 'node1'), taskOn(proxy, 'node2'), taskOn(web, 'node2', state)];
  tasks.push(...gateways.map((node) => taskOn(gateway, node)), ...otherTasks);
  const machine = (name: string): object => ({
    name,
    api: { container: () => Promise.resolve({ State: { Running: true, Pid: 7 }, NetworkSettings: { Networks: {} } }) },
    ssh: {
      run: (step: string) =>
        Promise.resolve(
          step.includes('proxy')
            ? `shop_web:8080 ${byName ?? results[name]}\n10.0.1.5:8080 ${results[name]}\n`
            : LISTENS_ON_3000,
        ),
    },
  });
  const routes = await readRoutes(
    { nodes, services: [...Object.values(https), web], tasks },
    {
      signal: new AbortController().signal,
      machineOf: ({ Description: { Hostname } }) =>
        Promise.resolve(results[Hostname] ? (machine(Hostname) as ConnectedMachine) : undefined),
    },
  );
  return [routeState(routes), ...routeFindings(routes).map(findingText)];
}

it('a site is well if all proxies reach its service', async () => {
  expect(await routesWith({ node1: 'ok', node2: 'ok' })).toEqual([undefined]);
});

it('a wrong port is reported once for all proxies', async () => {
  expect(await routesWith({ node1: 'refused', node2: 'refused' })).toEqual([
    '0 of 2 proxies reach the service',
    'the proxies on node1, node2 can’t reach shop_web:8080: it listens on port 3000, not on 8080\n  fix: write shop_web:3000 in https.sites',
  ]);
});

it('a node that is cut off is found, although the service’s name leads to another replica', async () => {
  const [, problem] = await routesWith({ node1: 'silent', node2: 'ok' }, 'running', 'ok');
  expect(problem).toMatch(/^the proxy on node1 can’t reach shop_web:8080/);
});

it('a service that takes connections and never answers is not well', async () => {
  expect(await routesWith({ node1: 'hangs', node2: 'hangs' })).toEqual([
    '0 of 2 proxies reach the service',
    expect.stringMatching(/shop_web:8080: it listens on port 8080, but gives no answer within 30 s\n  fix: /),
  ]);
});

it('a proxy that can’t be asked is not taken for one that works', async () => {
  expect(await routesWith({ node2: 'ok' })).toEqual([
    'the connection to the service was not tested',
    'warning: it is unknown whether the proxy on node1 can reach shop_web:8080: there is no login for node1',
  ]);
});

it('the network isn’t blamed for a service that is not healthy yet', async () => {
  const results = { node1: 'unknown-name', node2: 'unknown-name' };
  expect(await routesWith(results, 'starting')).toEqual(['the service has no running task']);
});

it('the old task of a release, which is being stopped, is not asked', async () => {
  const old = { ...taskOn(web, 'node2'), DesiredState: 'shutdown' };
  old.NetworksAttachments = [{ Network: { ID: 'front' }, Addresses: ['10.0.1.4/24'] }];
  expect(await routesWith({ node1: 'ok', node2: 'ok' }, 'running', undefined, undefined, [old])).toEqual([undefined]);
});

it('a proxy without its gateway reaches nothing', async () => {
  expect(await routesWith({ node1: 'ok', node2: 'ok' }, 'running', undefined, ['node2'])).toEqual([
    '1 of 2 proxies reach the service',
    expect.stringContaining(
      'the proxy on node1 can’t reach shop_web:8080: https_gateway-shop_front has no running task',
    ),
  ]);
});

it('a site in maintenance is on purpose', () => {
  const findingsOf = (settings: object): string[] =>
    maintenanceFindings({ services: Object.values(deployed(settings)) }).map(findingText);
  expect(findingsOf({})).toEqual([]);
  expect(findingsOf(shopWith({ maintenance: 'Back soon' }))).toEqual([
    expect.stringMatching(/^on purpose: shop\.example\.org: in maintenance; visitors get status 503/),
  ]);
});

it('an application’s site is tried from its own gateway, although another is on the same network', async () => {
  const routes = [{ path: '/', service: 'blog_web', port: 80, network: 'shop_front' }];
  const options = { compress: false, headers: {}, redirects: [], users: [], allow: [] };
  const text = routesCompose('https--blog', {
    image: 'caddy',
    sites: [{ names: ['blog.org'], issuer: 'acme', routes, ...options }],
  });
  const application = servicesOf(parseCompose({ text, file: '' }).model ?? ({} as StackModel), 'https--blog');
  const blog = aService({ name: 'blog_web' });
  blog.Spec.TaskTemplate.Networks = [{ Target: 'shop_front' }];
  const services = [...Object.values(https), ...Object.values(application), blog];
  const tasks = [proxy, gateway, blog].map((service) => taskOn(service, 'node1'));
  const access = { signal: new AbortController().signal, machineOf: () => Promise.resolve(undefined) };
  expect(await readRoutes({ nodes: [aNode({ name: 'node1' })], services, tasks }, access)).toMatchObject([
    { target: 'blog_web:80', state: 'broken', cause: 'https--blog_gateway-shop_front has no running task there' },
    { target: 'shop_web:8080', state: 'stopped' },
  ]);
});
