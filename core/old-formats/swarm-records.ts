/**
 * Upgrades the records that earlier versions have stored in a swarm's configs. A label names the kind of a record, and
 * its value is the number of the format: `pulumi-swarm.set-ups=2`.
 */
import type { Place } from '../swarm/data/places';
import type { SetUp } from '../swarm/releases/history';
import { type UnfinishedDeployment, type UnfinishedStep } from '../swarm/releases/unfinished';

/**
 * Today's format of each kind of record. Each kind has its own number, as the checkouts of a team may have different
 * versions and read each other's records.
 */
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
    return { time, steps: steps.map(withFieldsFromText) };
  }
  return record;
}

/**
 * Derives `code` and `missingVolumes` of a failed step from its error text, which is all that versions up to 0.5.0
 * stored.
 */
function withFieldsFromText(step: UnfinishedStep): UnfinishedStep {
  const { error = '' } = step;
  if (error.includes('was left running')) return { ...step, code: 'left-running' };
  if (error.endsWith('see the error of another node’s image')) return { ...step, code: 'repeated' };
  const missingVolumes = error.match(/(?<=without its data: the volume )\S+/g);
  return missingVolumes ? { ...step, code: 'refused', missingVolumes: [...missingVolumes] } : step;
}

/**
 * A set-up, the first start of a service on empty volumes, as 0.4.0 has recorded it. Only databases have `folders`.
 * `places` are by the id of the node.
 */
interface SetUpOfFormat1 {
  service: string;
  folders?: Place[];
  places: Record<string, Place[]>;
  firstTasks?: { id: string; nodeId: string; isFinished?: boolean }[];
}

/** Keeps only the set-ups of databases that have an unfinished first task, each with the places on that task's node. */
function upgradeSetUps(setUps: readonly SetUpOfFormat1[]): SetUp[] {
  return setUps.flatMap(({ service, folders, places, firstTasks = [] }) => {
    const unfinishedTask = firstTasks.find(({ isFinished }) => !isFinished);
    if (!folders || !unfinishedTask) return [];
    return [{ service, folders, places: places[unfinishedTask.nodeId] ?? [], taskId: unfinishedTask.id }];
  });
}
