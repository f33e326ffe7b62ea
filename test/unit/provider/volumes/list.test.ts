/** The last backups in the list of volumes, on a simulated swarm. */
import { Agreements } from '../../../../core/agreements';
import { type Snapshot } from '../../../../operations/backup/snapshots';
import { lastBackupText, listVolumes } from '../../../../operations/volumes/list';
import { VolumeSwarm } from '../../../../operations/volumes/swarm';
import type * as simulatedTime from '../../../support/simulated-time';
import { database, on, VolumeScene } from '../../../support/simulation/volume-scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const time = (day: number): string => `2026-12-0${day}T03:00:00Z`;

function backup(hostname: string, day: number, replica = 1): Snapshot {
  const tags = ['volume:app_data', `live:app_db.${replica}`];
  return { id: `${hostname}${day}`, time: time(day), hostname, tags, paths: ['/data'] };
}

async function list(app: VolumeScene, snapshots: Snapshot[]) {
  const { run, context, swarm } = app.scene;
  const machines = [...run.checked.nodesSoFar].map(([address, machine]) => ({ ...machine, address }));
  const volumes = new VolumeSwarm(run.access, machines, swarm.managers, context, new Agreements('test'));
  return (await listVolumes(volumes, () => Promise.resolve(snapshots))).copies;
}

it.each<[string, Snapshot[], string]>([
  ['none', [], 'never'],
  ['its own', [backup('gone', 1), backup('n4', 2)], time(2)],
  ['that of a node that has left since the move', [backup('gone', 1)], `${time(1)} from gone`],
  ['not its own from before it moved away and back', [backup('n4', 1), backup('n5', 2)], `${time(2)} from n5`],
  ['unknown if it may be that of two nodes', [backup('gone', 1), backup('n5', 1, 2)], 'unknown'],
])('the last backup of a volume in use is %s', async (_, snapshots, expected) => {
  const app = await VolumeScene.start();
  app.services = { db: database(on('node.hostname == n4')) };
  await app.up();
  const copies = await list(app, snapshots);
  expect(copies.map(lastBackupText)).toEqual([expected]);
});

it('lists each folder that pins a service once, with the backup of a folder above it', async () => {
  const app = await VolumeScene.start();
  for (const folder of ['/srv/files', '/mnt/data']) app.scene.simulation.machine('n4').files.makeFolder(folder);
  app.services = { db: database({}, { volumes: ['data:/data', '/srv/files:/files'] }) };
  app.volumes = { data: { driver_opts: { type: 'none', o: 'bind', device: '/mnt/data' } } };
  await app.up();
  expect(await list(app, [{ ...backup('n4', 1), tags: ['folder:/srv'] }])).toMatchObject([
    { volume: '/srv/files', node: 'n4', state: 'pinned', lastBackup: time(1) },
    { volume: 'app_data', node: 'n4', state: 'pinned', lastBackup: 'never' },
  ]);
});
