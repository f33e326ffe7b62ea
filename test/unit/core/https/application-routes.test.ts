/** The generated stack with the routes of an application. */
import * as fc from 'fast-check';
import type { StackModel } from '../../../../core/compose/model';
import { parseCompose } from '../../../../core/compose/parse';
import { proxyCompose, routesCompose } from '../../../../core/https/compose';
import { gatewayName, gatewaySocket } from '../../../../core/https/gateway';
import { routeLabels, routesAmong } from '../../../../core/https/route-labels';
import { HTTPS_STACK, type Proxies, routesStackName, type Site } from '../../../../core/https/sites';
import type { ApiService } from '../../../../core/docker/types';
import { aService } from '../swarm/builders';

function siteOf(stack: string, more: Partial<Site> = {}): Site {
  const routes = [{ path: '/', service: `${stack}_web`, port: 80, network: `${stack}_default` }];
  const options = { compress: false, headers: {}, redirects: [], users: [], allow: [] };
  return { names: [`${stack}.org`], routes, issuer: 'internal', ...options, ...more };
}

function modelOf(text: string): StackModel {
  const { model, warnings } = parseCompose({ text, file: '' });
  expect(warnings).toEqual([]);
  return model ?? ({} as StackModel);
}

function proxiesWith(more: Partial<Proxies>): StackModel {
  const settings = { image: 'caddy', hasAuthority: false, areSeveral: true, http: true, trustedProxies: [] };
  return modelOf(proxyCompose({ ...settings, sites: [], acme: { directory: 'https://acme.test/' }, ...more }));
}

const applicationWith = (...sites: Site[]): StackModel =>
  modelOf(routesCompose('https--shop', { image: 'caddy', sites }));

it('runs beside the proxies, and creates their volumes in the same way', () => {
  const [proxies, { services, volumes }] = [proxiesWith({}), applicationWith(siteOf('shop'))];
  expect(Object.keys(services)).toEqual(['gateway-shop_default', 'routes']);
  for (const { deploy } of Object.values(services))
    expect(deploy.placement).toEqual(proxies.services['tls-proxy']?.deploy.placement);
  expect(volumes).toEqual({
    routes: { ...proxies.volumes.routes, name: 'https_routes' },
    gateways: { ...proxies.volumes.gateways, name: 'https_gateways' },
  });
});

it('has its own passwords and keys, while only the proxies have the authority', () => {
  const sites = [siteOf('shop', { users: ['ann'] }), siteOf('blog', { issuer: 'own', chain: 'PEM' })];
  expect(Object.keys(applicationWith(...sites).secrets).sort()).toEqual(['password-1', 'site-blog.org.key']);
  expect(Object.keys(proxiesWith({ hasAuthority: true }).secrets)).toEqual(['root.crt', 'root.key']);
  expect(proxiesWith({}).secrets).toEqual({});
});

it('has a name that swarm takes for the gateway of any network, and a socket of its own', async () => {
  const stack = fc.oneof(fc.constant(HTTPS_STACK), fc.string({ maxLength: 60, size: 'max' }).map(routesStackName));
  const network = fc.stringMatching(/^[a-zA-Z\d][\w.-]{0,80}$/, { size: 'max' });
  const property = fc.property(
    stack,
    stack,
    fc.oneof(network, fc.stringMatching(/^[a-z]{10,50}$/)),
    (one, other, name) => {
      expect(`${one}_${gatewayName(one, name)}`).toMatch(/^(?=.{1,63}$)[a-z\d]+([_-]+[a-z\d]+)*$/);
      expect(`${gatewaySocket(one, name)}.XXXXXX`.length).toBeLessThanOrEqual(107);
      expect(gatewaySocket(one, name) === gatewaySocket(other, name)).toBe(one === other);
    },
  );
  await fc.assert(property, { seed: 46 });
});

it('has its routes read with those of the environment, also from proxies of 0.5.0', () => {
  const labelled = (name: string, stack: string): ApiService => {
    const service = aService({ name });
    service.Spec.TaskTemplate.ContainerSpec = { Image: 'caddy', Labels: routeLabels([siteOf(stack)]) };
    return service;
  };
  const others = [labelled('https--shop_routes', 'shop'), labelled('https-tools_routes', 'tools')];
  for (const own of ['https_routes', 'https_tls-proxy'])
    expect(routesAmong([...others, labelled(own, 'blog')]).map(({ name }) => name)).toEqual(['blog.org', 'shop.org']);
});

it('has no service that failing health checks would end, nor have the proxies', () => {
  const stacks = [proxiesWith({ sites: [siteOf('blog')] }), applicationWith(siteOf('shop'))];
  const checks = stacks.flatMap(({ services }) => Object.values(services).map(({ healthcheck }) => healthcheck));
  expect(checks).toHaveLength(5);
  // At one failure a second, these last for 68 years.
  for (const check of checks) expect(check).toMatchObject({ interval: '1s', retries: 2 ** 31 - 1 });
});
