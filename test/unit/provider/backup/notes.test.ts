/** The notes that tell the nodes which volumes to back up, on a simulated swarm. */
import { Agreements } from '../../../../core/agreements';
import { requiredVolumes } from '../../../../core/swarm/data/backup-notes';
import { planHandover } from '../../../../core/swarm/data/volumes/handover';
import { readSwarm } from '../../../../operations/access/services';
import { readRecords } from '../../../../operations/data/record';
import { switchCopies } from '../../../../operations/volumes/handover';
import { VolumeSwarm } from '../../../../operations/volumes/swarm';
import { secureBeforeRemoval } from '../../../../provider/resources/stack/data/guard';
import type * as simulatedTime from '../../../support/simulated-time';
import { type Scene } from '../../../support/simulation/scene';
import { VolumeScene } from '../../../support/simulation/volume-scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const NOTE = '/var/lib/pulumi-swarm/stack-volumes/app';
const NFS = { driver_opts: { type: 'nfs', o: 'addr=nas', device: ':/srv' } };
const VOLUMES = {
  data: {},
  cache: {},
  slot: { name: '{{.Service.Name}}-{{.Task.Slot}}' },
  share: NFS,
  library: NFS,
  memory: { driver_opts: { type: 'tmpfs', device: 'tmpfs' } },
};

let scene: Scene;

const deploy = (services: object): Promise<object> =>
  scene.deploy(JSON.stringify({ services, volumes: VOLUMES }), {
    volumes: { default: 'pinned', app_cache: 'disposable' },
  });
const service = (node: string, volumes: string[], more: object = {}): object => ({
  image: 'web:1',
  volumes,
  deploy: { placement: { constraints: [`node.hostname == ${node}`] }, ...more },
});
const noteOn = (node: string): string[] | undefined => scene.simulation.machine(node).files.read(NOTE)?.split('\n');

beforeEach(async () => {
  ({ scene } = await VolumeScene.start());
});

it('a pinned volume is saved on its node, and any copy on another node is old', async () => {
  await deploy({ db: service('n4', ['data:/data']) });
  expect(noteOn('n4')).toEqual(['require app_data', 'save app_data']);
  expect(noteOn('n5')).toEqual(['old app_data', 'require app_data']);
});

it('a folder that pins a service is saved on its node, but no folder that pins nothing', async () => {
  for (const folder of ['/srv/old letters', '/srv/site', '/tmp'])
    scene.simulation.machine('n4').files.makeFolder(folder);
  await deploy({ web: service('n4', ['/srv/old letters/:/letters', '/srv/site:/site:ro', '/tmp:/tmp']) });
  expect(noteOn('n4')).toEqual(['require /srv/old%20letters', 'save /srv/old%20letters']);
  expect(noteOn('n5')).toEqual(['old /srv/old%20letters', 'require /srv/old%20letters']);
});

it('the nodes learn which volume has a well-known database', async () => {
  await deploy({ db: service('n4', ['data:/var/lib/clickhouse']) });
  expect(noteOn('n4')).toContain('database app_data');
});

it('a share, and the volumes of a template and of a stopped service, are saved', async () => {
  await deploy({
    web: service('n4', ['share:/share']),
    queue: service('n4', ['slot:/slot']),
    stopped: service('n4', ['data:/data'], { replicas: 0 }),
  });
  expect(noteOn('n4')).toEqual(expect.arrayContaining(['save app_share', 'save app_queue-*', 'save app_data']));
  expect(noteOn('n5')).toContain('save app_share');
  const { onManager } = scene.access;
  const [record] = (await readRecords(onManager, scene.context.signal)).values();
  expect(record && requiredVolumes(record, await readSwarm(onManager))).toEqual(['app_share']);
});

it('all nodes learn of volumes without data, also if the stack has no others', async () => {
  await deploy({ web: service('n4', ['cache:/cache', 'library:/library:ro']) });
  for (const node of ['n4', 'n5']) expect(noteOn(node)).toEqual(['skip app_cache', 'skip app_library']);
  await deploy({ web: service('n4', []) });
  expect(noteOn('n5')).toBeUndefined();
});

it('a volume in memory is neither saved nor missed', async () => {
  await deploy({ web: service('n4', ['memory:/memory']) });
  expect(noteOn('n4')).toEqual(['skip app_memory']);
});

it('a release writes only the notes that change', async () => {
  await deploy({ db: service('n4', ['data:/data']) });
  scene.simulation.machine('n5').files.write(NOTE, 'untouched');
  await deploy({ db: { ...service('n4', ['data:/data']), image: 'web:2' } });
  expect(noteOn('n5')).toEqual(['untouched']);
});

it('the volume of a job is saved on the node that a move has given it', async () => {
  await deploy({ report: { image: 'web:1', volumes: ['data:/data'], deploy: { mode: 'replicated-job' } } });
  const { run, context, swarm } = scene;
  const machines = [...run.checked.nodesSoFar].map(([address, machine]) => ({ ...machine, address }));
  const volumes = new VolumeSwarm(run.access, machines, swarm.managers, context, new Agreements('test', process.env));
  const snapshot = await volumes.snapshot();
  const to = noteOn('n4')?.includes('save app_data') ? 'n5' : 'n4';
  const target = volumes.nodeNamed(to, snapshot);
  expect(noteOn(to)).toContain('old app_data');
  await switchCopies(
    volumes,
    planHandover(snapshot, 'app_data', target, () => true),
    target,
  );
  expect(noteOn(to)).toContain('save app_data');
});

it('the notes are removed with their stack', async () => {
  await deploy({ db: service('n4', ['data:/data']) });
  await secureBeforeRemoval({ stack: 'app', entries: [] }, scene.access, false, scene.context);
  expect([noteOn('n4'), noteOn('n5')]).toEqual([undefined, undefined]);
});
