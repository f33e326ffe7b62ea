/** What becomes of services that run when those that are to take their place fail, on a simulated swarm. */
import type * as simulatedTime from '../../../../support/simulated-time';
import { Refusal } from '../../../../support/simulation/docker/refusal';
import { refusalOf, Scene } from '../../../../support/simulation/scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../../support/simulated-time').simulatedTimers(),
);

const WEB = 'services: {web: {image: "web:1", ports: ["80:80"]}}';
const image = (scene: Scene, service: string): unknown => scene.service(service).Spec.TaskTemplate.ContainerSpec?.Image;

describe('a running stack', () => {
  let scene: Scene;
  beforeEach(async () => {
    scene = await Scene.start();
    scene.simulation.swarm.workload.brokenImages.add('broken:1');
    await scene.deploy(WEB);
  });
  /** Images of the tasks that run and are to go on. */
  const running = (): unknown[] =>
    scene.simulation.swarm.workload
      .list()
      .filter(({ Status, DesiredState }) => Status.State === 'running' && DesiredState === 'running')
      .map(({ Spec }) => Spec.ContainerSpec?.Image);

  it('is reported on the screen with the reason why its task waits', async () => {
    scene.simulation.swarm.workload.crowdedOut.add('web:2');
    const text = 'services: {web: {image: "web:2"}}';
    await expect(scene.deploy(text, { limitSeconds: 10 })).rejects.toHaveProperty(
      'parts.report',
      expect.arrayContaining([expect.stringContaining('no suitable node (insufficient resources on 5 nodes)')]),
    );
  });

  it('is rolled back if an update has stopped tasks and the new ones find no node', async () => {
    scene.simulation.swarm.workload.crowdedOut.add('web:2');
    const text = 'services: {web: {image: "web:2"}}';
    const refusal = await refusalOf(scene.deploy(text, { limitSeconds: 10 }));
    expect(refusal).toContain('app_web 0/1 running, 1 pending (no suitable node (insufficient resources on 5 nodes))');
    expect(refusal).toContain('no progress for 10 s (startTimeoutSeconds)');
    expect(refusal).toContain('rolled back to the previous version: app_web');
    expect(running()).toEqual(['web:1']);
  });

  it('is retried if its tasks started on a node before their network', async () => {
    scene.simulation.swarm.workload.earlyTasks.set('web:2', 3);
    await scene.deploy(WEB.replace('web:1', 'web:2'));
    expect(running()).toEqual(['web:2']);
  });

  it('is rolled back if the network has no address left for its tasks', async () => {
    scene.simulation.swarm.workload.earlyTasks.set('web:2', 100);
    const refusal = await refusalOf(scene.deploy(WEB.replace('web:1', 'web:2')));
    expect(refusal).toMatch(/ip addresses may be exhausted; rolled back to the previous version: app_web/);
    expect(running()).toEqual(['web:1']);
  });

  it.each([
    ['another name', 'services: {www: {image: "broken:1", ports: ["80:80"]}}'],
    ['another mode', 'services: {web: {image: "broken:1", ports: ["80:80"], deploy: {mode: global}}}'],
  ])('gets a service back that was removed for one of %s, which fails', async (_what, text) => {
    expect(await refusalOf(scene.deploy(text))).toContain('rolled back to the previous version: app_web');
    expect(scene.services.map(({ Spec }) => Spec.Name)).toEqual(['app_web']);
    expect(running()).toEqual(['web:1']);
    await scene.deploy(text.replace('broken:1', 'web:2'));
    expect(new Set(running())).toEqual(new Set(['web:2']));
  });

  describe('whose successor fails', () => {
    const refuseNext = (times: number, words: string): void => {
      const refusal = new Refusal(400, `rpc error: code = InvalidArgument desc = ${words}`);
      const request = 'POST /services/create';
      const happens = (): void => {
        scene.simulation.faults.add({ request, refusal, times });
      };
      scene.simulation.faults.add({ request, when: 'after', happens });
    };
    const text = 'services: {www: {image: "broken:1", ports: ["80:80"]}}';

    it('runs again once swarm has released its port', async () => {
      refuseNext(3, "port '80' is already in use by service 'app_www' (x) as an ingress port");
      expect(await refusalOf(scene.deploy(text))).toContain('rolled back to the previous version: app_web');
      expect(running()).toEqual(['web:1']);
    });

    it('reports the original cause and the failed rollback when swarm refuses the rollback', async () => {
      refuseNext(1, 'no such network');
      const refusal = await refusalOf(scene.deploy(text));
      expect(refusal).toMatch(/app_www.*; the rollback failed too: .*no such network/);
    });
  });

  it('keeps a service whose successor waits for another one, which fails', async () => {
    const { ID } = scene.service('app_web');
    const text = `services: {www: {image: "web:2", ports: ["80:80"], depends_on: [db]}, db: {image: "broken:1"}}`;
    expect(await refusalOf(scene.deploy(text))).toContain('app_db');
    expect(scene.service('app_web').ID).toBe(ID);
    expect(running()).toEqual(['web:1']);
  });

  it('gets a service back whose successor swarm refuses', async () => {
    const refusal = new Refusal(
      400,
      'rpc error: code = InvalidArgument desc = name must be valid as a DNS name component',
    );
    scene.simulation.faults.add({ request: 'POST /services/create', refusal });
    const text = WEB.replace('web:', `${'w'.repeat(64)}:`);
    expect(await refusalOf(scene.deploy(text))).toMatch(/valid as a DNS name component; rolled back to .*: app_web/);
    expect(running()).toEqual(['web:1']);
  });

  it('is not rolled back if its failure_action is pause', async () => {
    const stays = 'deploy: {mode: global, update_config: {failure_action: pause}}';
    expect(await refusalOf(scene.deploy(`services: {web: {image: "broken:1", ${stays}}}`))).not.toContain('rolled');
    expect(image(scene, 'app_web')).toBe('broken:1');
  });
});

it('a service with a port that swarm has chosen is not removed early for a successor with such a port', async () => {
  const scene = await Scene.start();
  scene.simulation.swarm.workload.brokenImages.add('broken:1');
  await scene.deploy('services: {web: {image: web, ports: ["80"]}}');
  const { ID } = scene.service('app_web');
  await refusalOf(scene.deploy('services: {www: {image: "broken:1", ports: ["81"]}}'));
  expect(scene.service('app_web').ID).toBe(ID);
});

it('a new service that crashes soon after its start fails the deployment', async () => {
  const scene = await Scene.start();
  scene.simulation.swarm.workload.crashes.set('web:1', 2000);
  expect(await refusalOf(scene.deploy(WEB))).toMatch(/replica 1 failed 2 times; n\d: task: non-zero exit \(1\)/);
});
