/** Services that come to an end by themselves, deployed on a simulated swarm. */
import type * as simulatedTime from '../../support/simulated-time';
import { refusalOf, Scene } from '../../support/simulation/scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../support/simulated-time').simulatedTimers(),
);

const job = (mode: string, image = 'migrate:1'): string =>
  `services: {job: {image: "${image}", deploy: {mode: ${mode}}}, web: {image: "web:1", depends_on: [job]}}`;

describe('jobs', () => {
  let scene: Scene;
  beforeEach(async () => {
    scene = await Scene.start();
  });
  /** How often which image has done its work. */
  const completed = (): Record<string, number> => {
    const images = scene.simulation.swarm.workload
      .list()
      .filter(({ Status }) => Status.State === 'complete')
      .map(({ Spec }) => Spec.ContainerSpec?.Image ?? '');
    return Object.fromEntries(images.map((image) => [image, images.filter((other) => other === image).length]));
  };

  it.each([
    ['replicated-job, replicas: 2', 2],
    ['global-job', 5],
  ])('have completed before their dependents are started: %s', async (mode, times) => {
    const before: object[] = [];
    scene.simulation.faults.add({
      request: 'POST /services/create',
      times: 2,
      happens: () => void before.push(completed()),
    });
    await scene.deploy(job(mode));
    expect(before).toEqual([{}, { 'migrate:1': times }]);
  });

  it('are the default mode of a service whose completion another waits for', async () => {
    const web = '{image: "web:1", depends_on: {job: {condition: service_completed_successfully}}}';
    const text = `services: {job: {image: "migrate:1", restart: "no"}, web: ${web}}`;
    await scene.deploy(text);
    await scene.deploy(text.replace('web:1', 'web:2'));
    expect(completed()).toEqual({ 'migrate:1': 1 });
  });

  it('that ran on every node stay done when nodes come and go', async () => {
    const { swarm } = scene.simulation;
    const set = (name: string, Availability: 'active' | 'drain'): void => {
      for (const member of swarm.members.filter(({ hostname }) => hostname === name)) {
        swarm.change(member, { ...member.spec, Availability });
      }
    };
    set('n4', 'drain');
    await scene.deploy(job('global-job'));
    set('n4', 'active');
    await scene.deploy(job('global-job').replace('web:1', 'web:2'));
    set('n5', 'drain');
    await scene.deploy(job('global-job').replace('web:1', 'web:3'));
    expect(completed()).toEqual({ 'migrate:1': 4 });
  });

  it('that fail after a change are not run again as they were before', async () => {
    await scene.deploy(job('replicated-job'));
    scene.simulation.swarm.workload.crashes.set('migrate:2', 100);
    expect(await refusalOf(scene.deploy(job('replicated-job', 'migrate:2')))).not.toContain('rolled back');
    expect(scene.service('app_job').Spec.TaskTemplate.ContainerSpec?.Image).toBe('migrate:2');
    expect(completed()).toEqual({ 'migrate:1': 1 });
  });
});
