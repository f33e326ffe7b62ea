/** Stacks on a simulated swarm of three managers and two workers. */
import type * as simulatedTime from '../../../support/simulated-time';
import { Refusal } from '../../../support/simulation/docker/refusal';
import { refusalOf, Scene, WEB } from '../../../support/simulation/scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const CREATE = 'POST /services/create';

describe('a stack', () => {
  let scene: Scene;
  beforeEach(async () => {
    scene = await Scene.start();
  });

  it('runs with its networks, configs and secrets when the deployment is over', async () => {
    const text = `
      services: {web: {image: web, networks: [front], configs: [site], secrets: [key]}}
      networks: {front: {}}
      configs: {site: {content: hello}}
      secrets: {key: {}}`;
    expect(await scene.deploy(text, { secrets: { key: 'hunter2' } })).toMatchObject({
      web: { image: 'web:latest', deploy: { replicas: '1' }, networks: { app_front: ['web'] } },
      'network app_front': { driver: 'overlay' },
    });
    expect(scene.simulation.swarm.workload.list().map(({ Status }) => Status.State)).toEqual(['running']);
  });

  it('is left alone where nothing has changed, and changed only where something has', async () => {
    const two = (image: string): string => `services: {web: {image: "${image}"}, db: {image: db}}`;
    await scene.deploy(two('web:1'));
    const before = scene.services.map(({ Version }) => Version);
    await scene.deploy(two('web:1'));
    expect(scene.services.map(({ Version }) => Version)).toEqual(before);
    await scene.deploy(two('web:2'));
    expect(scene.service('app_db').Version).toEqual(before[0]);
    expect(scene.service('app_web').Spec.TaskTemplate.ContainerSpec?.Image).toBe('web:2');
  });

  it('keeps a config that was made by hand, until its content changes', async () => {
    scene.simulation.swarm.objects.createFile('configs', { Name: 'app_site', Data: btoa('one') });
    const text = (config: string): string =>
      `services: {web: {image: web, configs: [site]}}\nconfigs: {site: ${config}}`;
    await scene.deploy(text('{external: true, name: app_site}'));
    const { Version } = scene.service('app_web');
    await scene.deploy(text('{}'), { configs: { site: 'one' } });
    expect([scene.service('app_web').Version, scene.configs.length]).toEqual([Version, 1]);
    await scene.deploy(text('{}'), { configs: { site: 'two' } });
    const [used] = scene.service('app_web').Spec.TaskTemplate.ContainerSpec?.Configs ?? [];
    expect([used?.ConfigName, scene.configs.length]).toEqual([expect.stringMatching(/^app_site-[\da-f]{12}$/), 2]);
  });

  it('moves to new contents of its configs, and keeps the old ones for a rollback', async () => {
    const text = 'services: {web: {image: web, configs: [site]}}\nconfigs: {site: {}}';
    await scene.deploy(text, { configs: { site: 'one' } });
    const [one] = scene.configs;
    await scene.deploy(text, { configs: { site: 'two' } });
    const [used] = scene.service('app_web').Spec.TaskTemplate.ContainerSpec?.Configs ?? [];
    expect(scene.configs).toEqual([one, used?.ConfigName]);
  });

  it('loses removed services only when the others run', async () => {
    await scene.deploy('services: {old: {image: web}}');
    scene.simulation.swarm.workload.brokenImages.add('broken:1');
    await expect(scene.deploy('services: {web: {image: "broken:1"}}')).rejects.toThrow('app_web');
    expect(scene.services.map(({ Spec }) => Spec.Name)).toContain('app_old');
    await scene.deploy(WEB);
    expect(scene.services.map(({ Spec }) => Spec.Name)).toEqual(['app_web']);
  });

  it('passes a port from a removed service to a new one', async () => {
    await scene.deploy('services: {old: {image: web, ports: ["80:80"]}}');
    await scene.deploy(WEB);
    expect(scene.services.map(({ Spec }) => Spec.Name)).toEqual(['app_web']);
  });

  it('passes a port from one service to another', async () => {
    const two = (one: string, other: string): string => `services: {a: {image: web${one}}, b: {image: web${other}}}`;
    await scene.deploy(two('', ', ports: ["80:80"]'));
    await scene.deploy(two(', ports: ["80:80"]', ''));
    expect(scene.service('app_a').Spec.EndpointSpec?.Ports).toMatchObject([{ PublishedPort: 80 }]);
  });

  it.each([
    ['has another name', 'postgres: {image: db, volumes: ["data:/d"]}'],
    ['has another mode', 'db: {image: db, volumes: ["data:/d"], deploy: {mode: global}}'],
  ])('never runs two services on one volume, where one %s', async (_what, next) => {
    const { workload } = scene.simulation.swarm;
    await scene.deploy('services: {db: {image: db, volumes: ["data:/d"]}}\nvolumes: {data: {}}');
    const running: number[] = [];
    scene.simulation.faults.add({
      request: 'POST /services/create',
      happens: () => void running.push(workload.list().filter(({ Status }) => Status.State === 'running').length),
    });
    await scene.deploy(`services: {${next}}\nvolumes: {data: {}}`);
    expect(running).toEqual([0]);
  });

  it('creates a service again whose mode has changed', async () => {
    await scene.deploy(WEB);
    const { ID } = scene.service('app_web');
    expect(await scene.deploy('services: {web: {image: "web:1", deploy: {mode: global}}}')).toMatchObject({
      web: { deploy: { mode: 'global' } },
    });
    expect(scene.service('app_web').ID).not.toBe(ID);
  });

  it('gets its registry login again in each deployment, without a restart', async () => {
    const text = 'services: {web: {image: "registry.lan/web:1"}}';
    const logins = { 'registry.lan': { username: 'me', password: 'a word' } };
    await scene.deploy(text, { logins });
    const [task] = scene.simulation.swarm.workload.list();
    const { Version } = scene.service('app_web');
    await scene.deploy(text, { logins });
    expect(scene.service('app_web').Version).not.toEqual(Version);
    expect(scene.simulation.swarm.workload.list().map(({ ID }) => ID)).toEqual([task?.ID]);
  });

  it.each([
    ['replicated', 'its restart policy does not restart it'],
    ['replicated-job', 'its restart policy does not restart it'],
    ['global-job', 'the task on n1 has failed'],
  ])('starts tasks again that had ended for good, though nothing has changed: %s', async (mode, reason) => {
    const text = `services: {web: {image: "web:1", deploy: {mode: ${mode}, restart_policy: {condition: none}}}}`;
    const { brokenImages } = scene.simulation.swarm.workload;
    brokenImages.add('web:1');
    await expect(scene.deploy(text)).rejects.toThrow(reason);
    brokenImages.clear();
    await scene.deploy(text, { limitSeconds: 10 });
  });

  it('is removed except for a network that others use, which is reported', async () => {
    await scene.deploy('services: {web: {image: web, networks: [front]}}\nnetworks: {front: {name: front}}');
    const other = 'services: {web: {image: web, networks: [front]}}\nnetworks: {front: {name: front, external: true}}';
    await scene.deploy(other, { name: 'other' });
    await scene.remove();
    expect(scene.services.map(({ Spec }) => Spec.Name)).toEqual(['other_web']);
    expect(scene.warnings).toEqual(['the network front is not removed, as the service other_web uses it']);
  });

  it('counts as removed once its services are gone, whatever is left', async () => {
    await scene.deploy(WEB);
    scene.simulation.faults.add({ request: /^DELETE .networks/, times: 1, refusal: new Refusal(400, 'it is stuck') });
    await scene.remove();
    expect(scene.services).toEqual([]);
    expect(scene.warnings.join()).toContain('it is stuck');
  });

  it('can be created again as soon as it is removed', async () => {
    const text = `services: {web: {image: web, configs: [site]}}\nconfigs: {site: {content: x}}`;
    await scene.deploy(text);
    await scene.remove();
    const { workload, objects } = scene.simulation.swarm;
    expect([workload.services.size, objects.networks.size, objects.configs.size]).toEqual([0, 0, 0]);
    expect(workload.list().filter(({ Status }) => Status.State === 'running')).toEqual([]);
    await scene.deploy(text);
  });
});

describe('services that depend on one another', () => {
  const text = (db: string): string => `
    services:
      web: {image: web, depends_on: [api]}
      api: {image: api, depends_on: {db: {condition: service_healthy}}}
      db: {image: "${db}"}`;

  it('are started when those before them run', async () => {
    const scene = await Scene.start();
    const running: string[][] = [];
    scene.simulation.faults.add({
      request: CREATE,
      times: 3,
      happens: () => {
        const tasks = scene.simulation.swarm.workload.list().filter(({ Status }) => Status.State === 'running');
        running.push(tasks.map(({ Spec }) => Spec.ContainerSpec?.Image ?? ''));
      },
    });
    await scene.deploy(text('db:1'));
    expect(running).toEqual([[], ['db:1'], ['db:1', 'api:latest']]);
  });

  it('are not started when one before them fails', async () => {
    const scene = await Scene.start();
    scene.simulation.swarm.workload.brokenImages.add('db:1');
    expect(await refusalOf(scene.deploy(text('db:1')))).toMatch(
      /stack app: waiting for its services failed: compose.yaml:5: services.db: app_db .*it does not start/,
    );
    expect(scene.services.map(({ Spec }) => Spec.Name)).toEqual(['app_db']);
  });
});
