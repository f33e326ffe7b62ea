/** Failed releases of a service with the proxies' health check, in the stack `https` of a simulated swarm. */
import { routesCompose } from '../../../../core/https/compose';
import { HTTPS_STACK, PROXY_SERVICE, ROUTES_SERVICE } from '../../../../core/https/sites';
import type * as simulatedTime from '../../../support/simulated-time';
import { DataScene } from '../../../support/simulation/data/scene';
import { outcomeOf } from '../../../support/simulation/data/set-up-scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

it('a proxy that never gets ready fails with its cause, and goes back although it has written to its volume', async () => {
  const { scene } = (await DataScene.start()).app;
  const { workload } = scene.simulation.swarm;
  const generated = JSON.parse(routesCompose('https--shop', { image: 'caddy', sites: [] })) as {
    services: Record<string, { healthcheck: object }>;
  };
  const deploy = (image: string): Promise<unknown> => {
    const proxy = { image, healthcheck: generated.services[ROUTES_SERVICE]?.healthcheck, volumes: ['data:/data'] };
    const compose = { services: { [PROXY_SERVICE]: proxy }, volumes: { data: {} } };
    return scene.deploy(JSON.stringify(compose), { name: HTTPS_STACK, limitSeconds: 300 });
  };
  workload.programs = {
    restartDelay: 1000,
    start: () => ({}),
    started: (task) => task.container?.write('/data/started'),
  };
  await deploy('caddy:1');
  workload.setUpTimes.set('caddy:2', Infinity);
  const start = Date.now();
  expect(await outcomeOf(deploy('caddy:2'))).toMatch(/its health check fails: not ready.*rolled back to the previous/);
  expect(Date.now() - start).toBeLessThan(330_000);
});
