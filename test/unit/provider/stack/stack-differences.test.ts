/** Which differences between a service and its release `status` reports, on a simulated swarm. */
import { type ServiceSpec } from '../../../../core/docker/types';
import { withReplicaLimit, withReplicasBeforeStop } from '../../../../core/swarm/data/volumes/marks';
import { detached } from '../../../../core/swarm/releases/detach';
import { stoppedJob } from '../../../../core/swarm/services/jobs';
import { stoppedForUpdate } from '../../../../core/swarm/services/stop-for-update';
import { stopped } from '../../../../operations/services/stop';
import type * as simulatedTime from '../../../support/simulated-time';
import { Scene } from '../../../support/simulation/scene';
import { changeByHand, StackRun } from '../../../support/simulation/stack-run';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const compose = (web = 'image: web:1, ports: ["8080:80"]'): string => `
  services:
    web: {${web}, configs: [site], networks: [front], volumes: ["/srv/www:/www:ro"], deploy: {replicas: 2}}
    db: {image: db, volumes: ["data:/data"], deploy: {placement: {constraints: [node.role == manager]}}}
    agent: {image: agent, deploy: {mode: global}}
    migrate: {image: migrate, deploy: {mode: replicated-job}}
    report: {image: report, deploy: {mode: replicated-job}}
  networks: {front: {}}
  volumes: {data: {}}
  configs: {site: {content: hello}}`;
const INPUTS = { overrides: { report: { schedule: '@daily' } } };

let scene: Scene;
let run: StackRun;
beforeEach(async () => {
  scene = await Scene.start();
  run = new StackRun(scene);
  await run.up(compose(), INPUTS);
});

function change(service: string, edit: (spec: ServiceSpec) => ServiceSpec): void {
  changeByHand(scene, `app_${service}`, (spec) => Object.assign(spec, edit(spec)));
}

const withTask = (parts: object) => (spec: ServiceSpec) => ({
  ...spec,
  TaskTemplate: { ...spec.TaskTemplate, ...parts },
});
const withContainer = (parts: object) => (spec: ServiceSpec) =>
  withTask({ ContainerSpec: { ...spec.TaskTemplate.ContainerSpec, ...parts } })(spec);

describe.each([
  ['its releases', false],
  ['only the state', true],
])('a stack that has %s', (_, areReleasesLost) => {
  beforeEach(() => {
    if (areReleasesLost) scene.simulation.swarm.objects.removeUnusedConfigs();
  });

  it('has each change by hand named, until a refresh and an up take it back', async () => {
    change('web', withContainer({ Configs: [], Mounts: [] }));
    change('web', withTask({ Networks: [], Placement: { Constraints: ['node.role==worker'] } }));
    // Only the pin is removed.
    change('db', withTask({ Placement: { Constraints: ['node.role == manager'] } }));
    change('agent', withContainer({ User: 'nobody' }));
    expect(await run.changedByHand()).toEqual({
      app_agent: ['user'],
      app_db: ['deploy.placement'],
      app_web: ['configs', 'deploy.placement', 'networks', 'volumes'],
    });
    await run.refresh();
    await run.up(compose(), INPUTS);
    expect(await run.changedByHand()).toEqual({});
  });

  it('has no change by hand after a restart', async () => {
    await scene.restart('app_db');
    expect(await run.changedByHand()).toEqual({});
  });

  it.each<[string, (spec: ServiceSpec) => ServiceSpec]>([
    ['off', stopped],
    ['a stop for an update', (spec) => stoppedForUpdate(spec)],
    ['a stop for a volume', (spec) => stopped(withReplicasBeforeStop(spec, 1))],
    ['a limit for a drain', (spec) => withReplicaLimit(spec, 1)],
  ])('has no change by hand after %s', async (_what, edit) => {
    for (const service of ['web', 'db', 'agent', 'report']) change(service, edit);
    change('migrate', stoppedJob);
    expect(await run.changedByHand()).toEqual({});
  });

  it('has no change by hand while its networks are replaced', async () => {
    change('web', (spec) => detached(spec, {}));
    expect(await run.changedByHand()).toEqual({});
  });
});

it('a change of a job is named, also of a scheduled one', async () => {
  for (const job of ['migrate', 'report']) change(job, withContainer({ Dir: '/tmp' }));
  expect(await run.changedByHand()).toEqual({ app_migrate: ['working_dir'], app_report: ['working_dir'] });
});

it('a port that a rollback has kept is no change by hand, but a removed config still is', async () => {
  await run.up(compose('image: web:2, ports: ["9090:80"]'), INPUTS);
  await scene.rollBack(1);
  expect(await run.changedByHand()).toEqual({});
  change('web', withContainer({ Configs: [] }));
  expect(await run.changedByHand()).toEqual({ app_web: ['configs'] });
});
