/** No service starts on files that somebody else's container writes to, on a simulated swarm. */
import { setTimeout } from 'node:timers/promises';
import { STACK_LABEL } from '../../../../core/compose/objects';
import type { ApiMount } from '../../../../core/docker/types';
import { messageOf } from '../../../../core/errors';
import { FRESH_LABEL } from '../../../../core/swarm/exec/fresh';
import { GUEST_LABEL } from '../../../../core/swarm/guests';
import { readDataFindings } from '../../../../operations/health/workloads/data';
import { moveVolume } from '../../../../operations/volumes/move';
import type * as simulatedTime from '../../../support/simulated-time';
import { ComposeContainer } from '../../../support/simulation/data/compose-container';
import { changeByHand, StackRun } from '../../../support/simulation/stack-run';
import { database, on, VolumeScene } from '../../../support/simulation/volume-scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const ON_N4 = on('node.hostname == n4');
const REFUSED = 'app_db would start on the volume app_data, which the container kv-redis-1 on n4 writes to';

let app: VolumeScene;

const volume = (Source: string): ApiMount => ({ Type: 'volume', Source, Target: '/data' });
const folder = (Source: string): ApiMount => ({ Type: 'bind', Source, Target: '/data' });

function startCompose(mount = volume('app_data'), node = 'n4', name = 'kv-redis-1'): ComposeContainer {
  const other = new ComposeContainer(app.scene.simulation.machine(node), name, [mount]);
  if (!mount.ReadOnly) other.container.write('/data/rows', 'rows');
  return other;
}

/** Returns the message of a refusal, after a check that it has changed nothing. */
async function refusal(work: () => Promise<unknown>): Promise<string> {
  const before = app.scene.everything;
  const message = await work().then(() => 'it was not refused', messageOf);
  expect(app.scene.everything).toEqual(before);
  return message;
}

/** Creates a service on n4 that writes to `app_data`, as `docker stack deploy` or `docker service create` would. */
async function createByHand(Name: string, Labels: Record<string, string>): Promise<void> {
  const ContainerSpec = { Image: 'db:1', Labels, Mounts: [volume('app_data')] };
  const TaskTemplate = { ContainerSpec, Placement: { Constraints: ['node.hostname == n4'] } };
  await app.onManager(({ api }) =>
    api.serviceCreate({ Name, Labels, TaskTemplate, Mode: { Replicated: { Replicas: 1 } } }),
  );
  await setTimeout(5000);
  app.scene.simulation.swarm.settle();
  expect(app.scene.simulation.containerOf(Name).state).toBe('running');
}

beforeEach(async () => {
  app = await VolumeScene.start();
  app.services = { db: database(ON_N4) };
});

describe('a new service', () => {
  it.each([{ external: true }, {}])('is refused on the volume %j of docker compose, until the fix', async (more) => {
    const other = startCompose(volume('kv_rows'), 'n5');
    app.volumes = { data: { name: 'kv_rows', ...more } };
    app.services = { db: database() };
    const message = await refusal(() => app.up());
    expect(message).toContain(
      'app_db would start on the volume kv_rows, which the container kv-redis-1 on n5 writes to',
    );
    other.follow(message);
    await app.up();
    expect(app.scene.simulation.containerOf('app_db').read('/data/rows')).toBe('rows');
    other.afterDockerStart();
    expect(other.state).toBe('exited');
  });

  it.each(['paused', 'restarting'] as const)('is refused beside a %s container', async (state) => {
    startCompose().state = state;
    expect(await refusal(() => app.up())).toContain(REFUSED);
  });

  it('starts beside a container that only reads, and beside a monitor of the whole machine', async () => {
    startCompose({ ...volume('app_data'), ReadOnly: true });
    for (const path of ['/', '/var/lib', '/var/lib/docker']) startCompose(folder(path), 'n4', `monitor${path.length}`);
    await app.up();
    expect(app.runsOn()).toEqual(['n4']);
  });

  it('starts if it only reads', async () => {
    startCompose();
    app.services = { db: database(ON_N4, { volumes: ['data:/data:ro'] }) };
    await app.up();
    expect(app.runsOn()).toEqual(['n4']);
  });

  it('starts if its constraint keeps it away from the other writer’s folder', async () => {
    startCompose(folder('/srv/db'), 'n5');
    app.scene.simulation.machine('n4').files.write('/srv/db/rows');
    app.services = { db: database(ON_N4, { volumes: ['/srv/db:/data'] }) };
    await app.up();
    expect(app.runsOn()).toEqual(['n4']);
  });

  it('is refused on a disposable volume too', async () => {
    startCompose();
    expect(await refusal(() => app.up({ default: 'disposable' }))).toContain(REFUSED);
  });

  it('is not refused without replicas', async () => {
    startCompose();
    app.services = { db: database({ ...ON_N4, replicas: 0 }) };
    await app.up();
    expect(app.runsOn()).toEqual([]);
  });
});

describe('a service that runs', () => {
  const release = (): Promise<unknown> => {
    app.services = { db: database(ON_N4, { environment: { V: 'next' } }) };
    return app.up();
  };

  beforeEach(async () => {
    await app.up();
    app.services = { db: database(ON_N4, { environment: { V: '2' } }) };
    await app.up();
  });

  it.each([
    ['a release', release],
    ['a restart', () => app.scene.restart('app_db')],
    ['a rollback', () => app.scene.rollBack(1)],
  ])('gets no new task by %s, until the fix', async (_, work) => {
    const other = startCompose();
    const [before] = app.tasks();
    const message = await refusal(work);
    expect(message).toContain(REFUSED);
    other.follow(message);
    await work();
    expect(app.tasks().map(({ ID }) => ID === before?.ID)).toEqual([false]);
  });

  it('stays stopped in the `up --refresh` of `on`', async () => {
    changeByHand(app.scene, 'app_db', ({ Mode }) => Object.assign(Mode, { Replicated: { Replicas: 0 } }));
    startCompose();
    await app.run.refresh();
    expect(await refusal(() => app.up())).toContain(REFUSED);
  });

  it('is not moved to a node on which the volume has another writer', async () => {
    app.services = { db: database() };
    await app.up();
    startCompose(volume('app_data'), 'n5');
    const move = () => moveVolume(app.volumeSwarm, { volume: 'app_data', from: 'n5', to: 'n5' });
    expect(await refusal(move)).toContain('the container kv-redis-1 on n5 writes to');
  });

  it('is drained, but its node takes no tasks again until the fix', async () => {
    const other = startCompose();
    expect(await app.setWorkers({ n4: { availability: 'drain' }, n5: {} })).toBe('');
    const message = await app.setWorkers({ n4: {}, n5: {} });
    expect(message).toContain(REFUSED);
    other.follow(message);
    expect(await app.setWorkers({ n4: {}, n5: {} })).toBe('');
  });

  it('keeps no other service of its stack from a release', async () => {
    startCompose();
    app.services.web = { image: 'web:1' };
    await app.up();
    expect(app.runsOn('web')).toHaveLength(1);
  });

  it('is released while an old copy on another node has a writer', async () => {
    startCompose(volume('app_data'), 'n5');
    app.services = { db: database({}, { environment: { V: '3' } }) };
    await app.up();
    expect(app.runsOn()).toEqual(['n4']);
  });
});

describe('sharing on purpose', () => {
  it.each([{}, { mode: 'global' }])('one refusal has the whole line for a service with %j', async (deploy) => {
    const { files } = app.scene.simulation.machine('n4');
    files.write('/srv/sync/photos/1.jpg');
    app.services = { db: database({ ...ON_N4, ...deploy }, { volumes: ['/srv/sync/photos:/photos', 'data:/data'] }) };
    await app.up();
    startCompose(folder('/srv/sync'), 'n4', 'sync-syncthing-1');
    startCompose();
    expect(await refusal(() => app.scene.restart('app_db'))).toContain(
      'set `volumes: { /srv/sync/photos: shared, app_data: shared }`, and run up',
    );
    const before = app.tasks().map(({ ID }) => ID);
    await app.up({ '/srv/sync/photos': 'shared', app_data: 'shared' });
    expect(app.tasks().map(({ ID }) => ID)).toEqual(before);
    await app.scene.restart('app_db');
    expect(app.tasks().map(({ ID }) => ID)).not.toEqual(before);
  });

  it('a restart knows of the shared folder of a global service, which is in no entry of the record', async () => {
    startCompose(folder('/srv/sync'));
    app.services = { db: database({ ...ON_N4, mode: 'global' }, { volumes: ['/srv/sync:/data'] }) };
    await app.up({ '/srv/sync': 'shared' });
    expect(await app.scene.restart('app_db')).toMatchObject({ converged: true });
  });

  it('a shared volume pins its service', async () => {
    startCompose(volume('app_data'), 'n5');
    app.services = { db: database() };
    await app.up({ default: 'disposable', app_data: 'shared' });
    expect(app.scene.service('app_db').Spec.Labels).toMatchObject({ 'pulumi-swarm.pinned-to': 'n5' });
  });

  it('two services, and two stacks, of the user’s files share a volume', async () => {
    app.services.worker = database(ON_N4);
    await app.up();
    const compose = { services: { db: database(ON_N4) }, volumes: { data: { external: true, name: 'app_data' } } };
    await new StackRun(app.scene, 'tools').up(JSON.stringify(compose));
    expect(await app.scene.restart('app_db')).toMatchObject({ converged: true });
  });

  it('a stack of the same run counts before its first release', async () => {
    await createByHand('tools_db', { [STACK_LABEL]: 'tools' });
    const compose = { services: { db: database(ON_N4) }, volumes: { data: { name: 'app_data' } } };
    await new StackRun(app.scene, 'tools').checkInPreview(JSON.stringify(compose));
    await app.up();
    expect(app.runsOn()).toEqual(['n4']);
  });

  it('the container of `exec --fresh` is the user’s own', async () => {
    await app.up();
    await createByHand('app_db-fresh', { [FRESH_LABEL]: 'app' });
    expect(await app.scene.restart('app_db')).toMatchObject({ converged: true });
  });
});

describe('a writer that starts beside a running service', () => {
  const findings = async (): Promise<string[][]> => {
    const { access, context } = app.scene;
    const declared = { stacks: [{ name: 'app' }], recordCopies: () => undefined };
    const found = await readDataFindings(declared, await app.look(), { ...access, logins: {}, signal: context.signal });
    return found.filter(({ severity }) => severity !== 'advice').map(({ severity, cause }) => [severity, cause]);
  };

  it('gets a warning in `status`, as a container of docker compose does after a reboot', async () => {
    await app.up();
    expect(await findings()).toEqual([]);
    startCompose();
    expect(await findings()).toEqual([['warning', REFUSED.replace('would start on', 'runs on')]]);
  });

  it('is a problem, and refuses a restart, if it is an ended task that `docker restart` has started again', async () => {
    await app.up();
    const old = app.scene.simulation.containerOf('app_db');
    await app.scene.restart('app_db');
    expect(await findings()).toEqual([]);
    old.request.state = () => 'running';
    app.scene.simulation.machine('n4').containersById.set(old.id, old);
    expect(await findings()).toEqual([['problem', expect.stringContaining(`the container ${old.request.name} on n4`)]]);
    expect(await refusal(() => app.scene.restart('app_db'))).toContain(`docker stop ${old.request.name}`);
  });
});

describe('a service of somebody else', () => {
  it('that was deployed by hand is named with the command that stops it', async () => {
    await createByHand('old_db', { [STACK_LABEL]: 'old' });
    expect(await refusal(() => app.up())).toMatch(
      /the container old_db\.1\.\w+ on n4 writes to\s+fix: to stop old_db, .*`docker service scale old_db=0`/,
    );
  });

  it('that belongs to a guest counts although its stack has releases', async () => {
    const compose = { services: { db: database(ON_N4) }, volumes: { data: { name: 'app_data' } } };
    await new StackRun(app.scene, 'blog').up(JSON.stringify(compose));
    changeByHand(app.scene, 'blog_db', ({ Labels = {} }) => Object.assign(Labels, { [GUEST_LABEL]: 'blog/live' }));
    expect(await refusal(() => app.up())).toContain('of the guest blog/live on n4 writes to');
  });
});
