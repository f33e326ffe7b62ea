/** What can't start stops nothing. Each simulated node has 954M of memory and two CPUs. */
import { ImageApi } from '../../../../core/docker/image-api';
import { startOf } from '../../../../core/swarm/releases/starts';
import { provideImages } from '../../../../operations/release/images';
import { refusalOf } from '../../../support/simulation/scene';
import { database, on, VolumeScene } from '../../../support/simulation/volume-scene';
import type * as simulatedTime from '../../../support/simulated-time';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let app: VolumeScene;

beforeEach(async () => {
  app = await VolumeScene.start();
});

const reserving = (memory: string, more = {}) => ({ resources: { reservations: { memory } }, ...more });

function up(services: Record<string, object>): Promise<string[]> {
  app.services = services;
  return app.up();
}

async function refusal(services: Record<string, object>): Promise<string> {
  const before = structuredClone(app.scene.services);
  const message = await refusalOf(up(services));
  expect(app.scene.services).toEqual(before);
  return message;
}

it('a refused release creates none of its configs and networks', async () => {
  await up({ db: database() });
  const objects = (): Promise<unknown> =>
    app.scene.access.onManager(async ({ api }) =>
      [await api.configs({}), await api.networks({})].map(({ length }) => length),
    );
  const before = await objects();
  const services = { db: { ...database(reserving('4G')), configs: ['settings'], networks: ['back'] } };
  const file = { services, volumes: { data: {} }, configs: { settings: { content: 'x' } }, networks: { back: {} } };
  expect(await refusalOf(app.run.up(JSON.stringify(file)))).toContain('reserves 4096M');
  expect(await objects()).toEqual(before);
});

describe('a reservation', () => {
  beforeEach(() => up({ db: database(reserving('600M')) }));

  it('that no node can meet is refused', async () => {
    expect(await refusal({ db: database(reserving('4G')) })).toContain(
      'app_db can’t start: it reserves 4096M of memory, but there is only room for 954M of memory on n4',
    );
    expect(await refusal({ db: database({ resources: { reservations: { cpus: '3' } } }) })).toContain(
      'reserves 3 CPUs',
    );
  });

  it('may use the room of the task that it replaces, but not that of a neighbour', async () => {
    const web = { image: 'web:1', deploy: reserving('200M', on('node.hostname == n4')) };
    await up({ db: database(reserving('700M')), web });
    expect(await refusal({ db: database(reserving('800M')), web })).toContain('only room for 754M of memory on n4');
  });

  it('has to fit all replicas', async () => {
    const services = (replicas: number) => ({
      db: database(reserving('600M')),
      web: { image: 'web:1', deploy: reserving('500M', { replicas }) },
    });
    await up(services(4));
    expect(await refusal(services(5))).toContain('for each of 5 replicas');
  });
});

describe('a folder of a node', () => {
  const web = (deploy = {}) => ({
    image: 'web:1',
    volumes: ['/srv/site/www:/www:ro'],
    deploy: { ...on('node.role == worker'), ...deploy },
  });

  beforeEach(async () => {
    for (const machine of app.scene.simulation.machines) machine.assumesFiles = false;
    await up({ web: { ...web(), volumes: [] } });
  });

  it('has to be on each node that may get a service which stops first', async () => {
    expect(await refusal({ web: web() })).toContain('it mounts /srv/site/www, which does not exist on n4');
    app.scene.simulation.machine('n4').files.makeFolder('/srv/site/www');
    expect(await refusal({ web: web() })).toContain('does not exist on n5\n');
    await up({ web: web(on('node.hostname == n4')) });
  });

  it('may be left to another service that writes to the folder above', async () => {
    for (const { files } of app.scene.simulation.machines) files.makeFolder('/srv/site');
    await up({ web: web(), prepare: { image: 'job:1', volumes: ['/srv/site:/site'], deploy: { mode: 'global-job' } } });
    expect(app.tasks('web')[0]?.Spec.ContainerSpec?.Mounts).toHaveLength(1);
  });
});

describe('an image', () => {
  const web = (image: string, order = 'stop-first') => ({
    image,
    deploy: { ...on('node.role == worker'), update_config: { order } },
  });

  beforeEach(() => up({ db: database(), web: web('web:1') }));

  it.each(['stop-first', 'start-first'])(
    'that the registry lacks is refused before the database stops (%s)',
    async (order) => {
      app.scene.simulation.swarm.workload.missingImages.add('web:88');
      expect(await refusal({ db: database({}, { image: 'db:2' }), web: web('web:88', order) })).toMatch(
        /app_web can’t start: cannot pull web:88.*manifest unknown\n {2}fix: push web:88/,
      );
    },
  );

  it('may exist only on the nodes', async () => {
    app.scene.simulation.swarm.workload.missingImages.add('web:2');
    for (const { images } of app.scene.simulation.machines) images.add('web:2');
    await up({ db: database(), web: web('web:2') });
    expect(app.tasks('web')[0]?.Spec.ContainerSpec?.Image).toBe('web:2');
  });

  it('that only one of two nodes can get is refused, unless the service runs it already', async () => {
    const { simulation } = app.scene;
    simulation.swarm.workload.missingImages.add('web:2');
    simulation.machine(app.runsOn('web').join()).images.add('web:2');
    expect(await refusal({ db: database(), web: web('web:2') })).toContain('cannot pull web:2');
    const swarm = await app.look();
    simulation.swarm.workload.missingImages.add('web:1');
    for (const { name, pulledImages } of simulation.machines)
      if (!app.runsOn('web').includes(name)) pulledImages.clear();
    const needs = { swarm, starts: startOf(app.scene.service('app_web').Spec, swarm, false) };
    expect(await provideImages(needs, { logins: {} }, app.scene.access, app.scene.context)).toEqual([]);
    expect(app.scene.warnings).toEqual([expect.stringContaining('not all of its nodes can pull its image')]);
  });

  it('has the user’s time limit for its pull', async () => {
    const pull = jest.spyOn(ImageApi.prototype, 'imagePull');
    app.services = { db: database(), web: web('web:2') };
    await app.up(undefined, { limits: { installSeconds: 3000 } });
    expect(pull.mock.calls.map(([, , options]) => options?.timeoutSeconds)).toEqual([3000, 3000]);
    pull.mockRestore();
  });

  it('is on the nodes of a service before that stops', async () => {
    const { faults, machines } = app.scene.simulation;
    let holders: string[] = [];
    const happens = () => {
      holders = machines.filter(({ pulledImages }) => pulledImages.has('web:2')).map(({ name }) => name);
    };
    faults.add({ request: /^POST \/services\/.*\/update/, when: 'before', times: 1, happens });
    await up({ db: database(), web: web('web:2') });
    expect(holders).toEqual(['n4', 'n5']);
  });
});
