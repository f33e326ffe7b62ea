/** Services that come to an end by themselves, deployed on a simulated swarm. */
import { setTimeout as sleep } from 'node:timers/promises';
import { readSwarm } from '../../../../operations/access/services';
import { healthOf } from '../../../support/provider/health';
import type * as simulatedTime from '../../../support/simulated-time';
import { refusalOf, Scene } from '../../../support/simulation/scene';
import { changeByHand } from '../../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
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

  describe('in a deployment that fails', () => {
    const migration = (more = ''): string =>
      `services: {job: {image: "migrate:1", ${more}}, web: {image: "web:1", depends_on: {job: {condition: service_completed_successfully}}}}`;
    /** Lets time pass. @returns how many tasks of the job have started so far */
    const runs = async (): Promise<number> => {
      const { swarm } = scene.simulation;
      for (let second = 0; second < 10; second++) {
        await sleep(1000);
        swarm.settle();
      }
      return swarm.workload.list().filter(({ Spec, NodeID }) => NodeID && Spec.ContainerSpec?.Image === 'migrate:1')
        .length;
    };
    const problems = async (): Promise<string[]> => {
      const look = await readSwarm((work) => scene.run.access.onManager(scene.swarm, scene.context, work));
      return healthOf(look).services.flatMap((service) => service.problems);
    };
    /** Earlier releases left the restart policy to swarm. */
    const asReleased = (): void => {
      changeByHand(scene, 'app_job', (spec) => {
        spec.TaskTemplate.RestartPolicy = undefined;
        spec.TaskTemplate.Placement = {};
      });
    };

    it.each([
      ['', 1],
      ['deploy: {mode: replicated-job}', 1],
      ['deploy: {mode: global-job}', 5],
    ])('run once, show in status, and run again with the next deployment: %s', async (more, times) => {
      const { crashes } = scene.simulation.swarm.workload;
      crashes.set('migrate:1', 0);
      expect(await refusalOf(scene.deploy(migration(more)))).toContain('non-zero exit');
      expect(await runs()).toBe(times);
      expect(await problems()).toEqual([expect.stringContaining('stopped after'), 'task: non-zero exit (1)']);
      crashes.clear();
      await scene.deploy(migration(more));
      expect([completed(), await problems()]).toEqual([{ 'migrate:1': times }, []]);
    });

    it('are stopped if their restart policy would repeat them for ever', async () => {
      scene.simulation.swarm.workload.crashes.set('migrate:1', 0);
      expect(await refusalOf(scene.deploy(migration('restart: on-failure')))).toMatch(/failed \d+ times/);
      expect(await runs()).toBe(await runs());
    });

    it('don’t start later if they have found no node in time', async () => {
      scene.simulation.swarm.workload.crowdedOut.add('migrate:1');
      expect(await refusalOf(scene.deploy(migration(), { limitSeconds: 5 }))).toContain('no progress');
      expect(await problems()).toEqual([expect.stringContaining('stopped after')]);
    });

    it('go on with a warning if they are at work, and are awaited by the next deployment', async () => {
      scene.simulation.swarm.workload.jobTimes.set('migrate:1', 60_000);
      expect(await refusalOf(scene.deploy(migration(), { limitSeconds: 5 }))).toContain('no progress');
      expect(scene.warnings).toEqual([expect.stringContaining('the job app_job is still running; see ')]);
      await scene.deploy(migration());
      expect(await runs()).toBe(1);
    });

    describe('while another of their tasks is at work', () => {
      const failOneOfTwo = async (otherMs: number): Promise<void> => {
        const { crashes, jobTimes } = scene.simulation.swarm.workload;
        crashes.set('migrate:1 0', 0);
        jobTimes.set('migrate:1', otherMs);
        expect(await refusalOf(scene.deploy(job('replicated-job, replicas: 2')))).toContain('replica 0 has failed');
      };

      it('are stopped once that has ended', async () => {
        await failOneOfTwo(20_000);
        expect([completed(), scene.warnings]).toEqual([{ 'migrate:1': 1 }, []]);
        expect(await problems()).toContainEqual(expect.stringContaining('stopped after'));
      });

      it('go on with a warning if that takes long', async () => {
        await failOneOfTwo(300_000);
        expect(scene.warnings).toEqual([expect.stringContaining('still running, and swarm repeats its failed tasks')]);
      });
    });

    it('are named if the run is cancelled', async () => {
      scene.simulation.swarm.workload.jobTimes.set('migrate:1', 60_000);
      const cancellation = new AbortController();
      scene.context.signal = cancellation.signal;
      void sleep(5000).then(() => {
        cancellation.abort(new Error('cancelled'));
      });
      await expect(scene.deploy(migration())).rejects.toThrow('cancelled');
      expect(scene.warnings).toEqual([expect.stringContaining('jobs may still be running: app_job')]);
    });

    it('don’t run again for the default restart policy if they have completed without it', async () => {
      await scene.deploy(migration());
      asReleased();
      const before = await runs();
      await scene.deploy(migration().replace('web:1', 'web:2'));
      expect(await runs()).toBe(before);
    });

    it('run one more time if swarm has been repeating them without that default', async () => {
      scene.simulation.swarm.workload.crashes.set('migrate:1', 0);
      await refusalOf(scene.deploy(migration()));
      asReleased();
      await runs();
      expect(await refusalOf(scene.deploy(migration()))).toContain('its restart policy does not restart it');
      expect(await runs()).toBe(await runs());
    });
  });
});
