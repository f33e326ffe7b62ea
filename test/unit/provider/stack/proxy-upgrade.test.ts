import { caddyConfiguration } from '../../../../core/https/caddy';
import { HTTPS_STACK, PROXY_SERVICE, type Site } from '../../../../core/https/sites';
import type * as simulatedTime from '../../../support/simulated-time';
import { StackRun } from '../../../support/simulation/stack-run';
import { VolumeScene } from '../../../support/simulation/volume-scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

function configuration(name: string): string {
  const routes = [{ path: '/', service: 'shop_web', network: 'shop_default', port: 80 }];
  const site: Site = {
    names: [name],
    routes,
    issuer: 'internal',
    compress: true,
    headers: {},
    redirects: [],
    users: [],
    allow: [],
  };
  return JSON.stringify(
    caddyConfiguration({
      sites: [site],
      image: '',
      areSeveral: false,
      http: true,
      trustedProxies: [],
      acme: { directory: '' },
    }),
  );
}

function compose(content: string): string {
  return JSON.stringify({
    services: { [PROXY_SERVICE]: { image: 'proxy:1', configs: ['caddy'] } },
    configs: { caddy: { content } },
  });
}

it('proxies with the configuration of 0.4.0 are only replaced by a change of their sites', async () => {
  const proxies = new StackRun((await VolumeScene.start()).scene, HTTPS_STACK);
  const released = configuration('shop.test')
    .replace(',"X-Forwarded-Port"', '')
    .replace(/"match":\[\{"not".*?(?="handle")/, '');
  expect(released).not.toMatch(/Forwarded-Port|Range/);
  await proxies.up(compose(released));
  proxies.rewriteOutputs(({ format: _format, ...outputs }) => outputs);
  expect([proxies.preview(compose(configuration('shop.test'))), proxies.lines]).toEqual([
    ['format'],
    [expect.stringContaining('restarts no task')],
  ]);
  expect(proxies.preview(compose(configuration('store.test')))).toEqual(['model.configs.caddy.content', 'format']);
});
