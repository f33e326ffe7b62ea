/** The formats of the records in a swarm's configs. A config has its number as the value of the label that names its kind. */
import type { Place } from '../swarm/data/places';
import type { SetUp } from '../swarm/releases/history';
import { type UnfinishedDeployment, type UnfinishedStep } from '../swarm/releases/unfinished';

/** Today's number of each kind. They count by themselves, as any checkout of a team may read what another has written. */
export const RECORD_FORMATS = {
  'pulumi-swarm.release': 1,
  'pulumi-swarm.data': 1,
  'pulumi-swarm.set-ups': 2,
  'pulumi-swarm.unfinished': 2,
  'pulumi-swarm.application': 1,
};

export type RecordLabel = keyof typeof RECORD_FORMATS;

/** Returns a record in today's format. @param format at most today's */
export function upgradeRecord(label: RecordLabel, format: number, record: unknown): unknown {
  if (label === 'pulumi-swarm.set-ups' && format === 1) return upgradeSetUps(record as SetUpOfFormat1[]);
  if (label === 'pulumi-swarm.unfinished' && format === 1) {
    const { time, steps } = record as UnfinishedDeployment;
    return { time, steps: steps.map(withFacts) };
  }
  return record;
}

/** Up to 0.5.0, a step had only the text of its error. */
function withFacts(step: UnfinishedStep): UnfinishedStep {
  const { error = '' } = step;
  if (error.includes('was left running')) return { ...step, code: 'left-running' };
  if (error.endsWith('see the error of another node’s image')) return { ...step, code: 'repeated' };
  const missingVolumes = error.match(/(?<=without its data: the volume )\S+/g);
  return missingVolumes ? { ...step, code: 'refused', missingVolumes: [...missingVolumes] } : step;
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
