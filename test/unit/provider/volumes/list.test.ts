/** The last backups in the list of volumes, on a simulated swarm. */
import { type Snapshot } from '../../../../operations/backup/snapshots';
import { lastBackupText, listVolumes } from '../../../../operations/volumes/list';
import { VolumeSwarm } from '../../../../operations/volumes/swarm';
import type * as simulatedTime from '../../../support/simulated-time';
import { database, on, PINNED, VolumeScene } from '../../../support/simulation/volume-scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const time = (day: number): string => `2026-12-0${day}T03:00:00Z`;

function backup(hostname: string, day: number, replica = 1): Snapshot {
  const tags = ['volume:app_data', `live:app_db.${replica}`];
  return { id: `${hostname}${day}`, time: time(day), hostname, tags, paths: ['/data'] };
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
  await app.up(PINNED);
  const { run, context, swarm } = app.scene;
  const machines = [...run.checked.nodesSoFar].map(([address, machine]) => ({ ...machine, address }));
  const volumes = new VolumeSwarm(run.access, machines, swarm.managers, context, 'test');
  const { copies } = await listVolumes(volumes, () => Promise.resolve(snapshots));
  expect(copies.map(lastBackupText)).toEqual([expected]);
});
