/** What somebody does to a stack by hand, on a simulated swarm: a refresh sees it, and the next deployment puts it right. */
import { withoutTimeToStart } from '../../../../core/swarm/services/health-checks';
import type * as simulatedTime from '../../../support/simulated-time';
import { type ServiceSpec } from '../../../../core/docker/types';
import { Scene } from '../../../support/simulation/scene';
import { changeByHand, StackRun } from '../../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const FILE = `
  services:
    web:
      image: web:1
      command: [run]
      environment: {A: "1"}
      networks: {front: {aliases: [www]}}
      volumes: ["data:/d:ro"]
      configs: [site]
      healthcheck: {test: [CMD, "true"]}
      deploy: {replicas: 2}
    db: {image: db, networks: [front]}
  networks: {front: {}}
  volumes: {data: {}}
  configs: {site: {content: hello}}`;

const STACK_LABEL = { 'com.docker.stack.namespace': 'app' };

describe('drift of a stack', () => {
  let scene: Scene;
  let run: StackRun;
  // One for all tests, as each of them has put right what was done.
  beforeAll(async () => {
    scene = await Scene.start();
    run = new StackRun(scene);
    await run.up(FILE);
  });

  /** Refreshes, deploys what is declared, and does both once more, which has to find nothing. */
  async function putRight(): Promise<string[]> {
    await run.refresh();
    const changes = await run.up(FILE);
    await run.refresh();
    expect(await run.up(FILE)).toEqual([]);
    return changes;
  }
  const container = ({ TaskTemplate }: ServiceSpec): Record<string, unknown> => {
    if (!TaskTemplate.ContainerSpec) throw new Error('no container');
    return TaskTemplate.ContainerSpec;
  };

  it('is empty if nothing was changed by hand', async () => {
    expect(await putRight()).toEqual([]);
  });

  it.each<[string, Record<string, (spec: ServiceSpec) => void>]>([
    [
      'what it runs',
      {
        image: (spec) => (container(spec).Image = 'web:2'),
        command: (spec) => (container(spec).Args = ['sleep']),
        'environment.A': (spec) => (container(spec).Env = ['A=2']),
        user: (spec) => (container(spec).User = 'nobody'),
        working_dir: (spec) => (container(spec).Dir = '/tmp'),
        'volumes["/d"]': (spec) => (container(spec).Mounts = []),
        configs: (spec) => (container(spec).Configs = []),
        'healthcheck.test': (spec) => (container(spec).Healthcheck = { Test: ['NONE'] }),
        'labels.who': (spec) => (container(spec).Labels = { ...STACK_LABEL, who: 'me' }),
        ports: (spec) => (spec.EndpointSpec = { Ports: [{ Protocol: 'tcp', TargetPort: 80, PublishedPort: 80 }] }),
        'networks.app_front': ({ TaskTemplate }) => (TaskTemplate.Networks = []),
      },
    ],
    [
      'how it is deployed',
      {
        'deploy.replicas': (spec) => (spec.Mode = { Replicated: { Replicas: 5 } }),
        'deploy.labels.who': (spec) => (spec.Labels = { ...spec.Labels, who: 'me' }),
        'deploy.placement.constraints': ({ TaskTemplate }) =>
          (TaskTemplate.Placement = { Constraints: ['node.role==manager'] }),
        'deploy.update_config.delay': (spec) => (spec.UpdateConfig = { Parallelism: 1, Delay: 10e9 }),
        'deploy.rollback_config.order': (spec) => (spec.RollbackConfig = { Parallelism: 1, Order: 'start-first' }),
        'deploy.restart_policy.condition': ({ TaskTemplate }) => (TaskTemplate.RestartPolicy = { Condition: 'none' }),
        'deploy.resources.limits.memory': ({ TaskTemplate }) =>
          (TaskTemplate.Resources = { Limits: { MemoryBytes: 67_108_864 } }),
        'deploy.endpoint_mode': (spec) => (spec.EndpointSpec = { Mode: 'dnsrr' }),
      },
    ],
    [
      'what is added to it, and what compose files have no key for',
      {
        image: (spec) => (container(spec).Image = `web:1@sha256:${'b'.repeat(64)}`),
        'environment.B': (spec) => (container(spec).Env = ['A=1', 'B=2']),
        'networks.app_front': ({ TaskTemplate }) =>
          (TaskTemplate.Networks = TaskTemplate.Networks?.map(({ Target }) => ({ Target }))),
        'other["TaskTemplate.ContainerSpec.Privileges.CredentialSpec.File"]': (spec) =>
          (container(spec).Privileges = { CredentialSpec: { File: 'a' } }),
      },
    ],
  ])('is found and repaired in a service: %s', async (_what, changes) => {
    const before = structuredClone(scene.service('app_web').Spec);
    const { Version } = scene.service('app_db');
    changeByHand(scene, 'app_web', (spec) => {
      for (const change of Object.values(changes)) change(spec);
    });
    const places = Object.keys(changes).map((place) => `observed.web.${place}`);
    expect((await putRight()).sort()).toEqual(places.sort());
    expect(withoutTimeToStart(scene.service('app_web').Spec)).toEqual(withoutTimeToStart(before));
    expect(scene.service('app_db').Version).toEqual(Version);
  });

  it('is found all at once', async () => {
    changeByHand(scene, 'app_web', (spec) => {
      spec.Mode = { Replicated: { Replicas: 1 } };
      container(spec).Env = ['B=2'];
    });
    scene.simulation.swarm.workload.remove(scene.service('app_db').ID);
    expect(await putRight()).toEqual([
      'observed.db',
      'observed.web.deploy.replicas',
      'observed.web.environment.A',
      'observed.web.environment.B',
    ]);
    expect(scene.services.map(({ Spec }) => Spec.Name).sort()).toEqual(['app_db', 'app_web']);
  });

  it.each(['app_more', 'web', 'stranger'])(
    'includes a foreign service with the stack’s label, which is removed: %s',
    async (name) => {
      const { swarm } = scene.simulation;
      const { TaskTemplate, Mode } = scene.service('app_db').Spec;
      swarm.workload.deploy({ Name: name, Labels: STACK_LABEL, TaskTemplate, Mode }, swarm.nextVersion());
      const place = name === 'app_more' ? 'observed.more' : `observed["service ${name}"]`;
      expect(await putRight()).toEqual([place]);
      expect(scene.services.map(({ Spec }) => Spec.Name).sort()).toEqual(['app_db', 'app_web']);
    },
  );

  it('does not include tasks restarted by force, which other changes leave alone too', async () => {
    changeByHand(scene, 'app_web', ({ TaskTemplate }) => (TaskTemplate.ForceUpdate = 3));
    expect(await putRight()).toEqual([]);
    await run.up(FILE.replace('replicas: 2', 'replicas: 3'));
    expect(scene.service('app_web').Spec.TaskTemplate.ForceUpdate).toBe(3);
    await run.up(FILE);
  });

  describe('in its networks', () => {
    const detach = (name: string) => {
      changeByHand(scene, name, ({ TaskTemplate }) => (TaskTemplate.Networks = []));
    };
    const network = () => {
      const found = [...scene.simulation.swarm.objects.networks.values()].find(({ Name }) => Name === 'app_front');
      if (!found) throw new Error('there is no such network');
      return found;
    };

    it('is found and repaired if one was removed', async () => {
      detach('app_web');
      detach('app_db');
      scene.simulation.swarm.objects.networks.delete(network().Id);
      expect(await putRight()).toEqual([
        'observed.db.networks.app_front',
        'observed["network app_front"]',
        'observed.web.networks.app_front',
      ]);
      expect(network()).toMatchObject({ Attachable: false, Labels: STACK_LABEL });
    });

    it('is found and repaired if one was created again with other settings', async () => {
      const { Id } = network();
      scene.simulation.swarm.objects.networks.set(Id, { ...network(), Attachable: true });
      expect(await putRight()).toEqual(['observed["network app_front"].attachable', 'unapplied']);
      expect(network()).toMatchObject({ Attachable: false });
      expect(network().Id).not.toBe(Id);
      expect(scene.services.map(({ Spec }) => Spec.TaskTemplate.Networks?.[0]?.Target)).toEqual([
        network().Id,
        network().Id,
      ]);
    });
  });
});
