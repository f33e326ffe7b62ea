/** The formats of the records in a swarm's configs. A config has its number as the value of the label that names its kind. */
import type { Place } from '../swarm/data/places';
import type { SetUp } from '../swarm/releases/history';

/** Today's number of each kind. They count by themselves, as any checkout of a team may read what another has written. */
export const RECORD_FORMATS = {
  'pulumi-swarm.release': 1,
  'pulumi-swarm.data': 1,
  'pulumi-swarm.set-ups': 2,
};

export type RecordLabel = keyof typeof RECORD_FORMATS;

/** Returns a record in today's format. @param format at most today's */
export function upgradeRecord(label: RecordLabel, format: number, record: unknown): unknown {
  return label === 'pulumi-swarm.set-ups' && format === 1 ? upgradeSetUps(record as SetUpOfFormat1[]) : record;
}

/** As 0.4.0 has recorded it. Only databases have `folders`, and `places` are by the id of the node. */
interface SetUpOfFormat1 {
  service: string;
  folders?: Place[];
  places: Record<string, Place[]>;
  firstTasks?: { id: string; nodeId: string; isFinished?: boolean }[];
}

function upgradeSetUps(setUps: readonly SetUpOfFormat1[]): SetUp[] {
  return setUps.flatMap(({ service, folders, places, firstTasks = [] }) => {
    const first = firstTasks.find(({ isFinished }) => !isFinished);
    if (!folders || !first) return [];
    return [{ service, folders, places: places[first.nodeId] ?? [], taskId: first.id }];
  });
}
