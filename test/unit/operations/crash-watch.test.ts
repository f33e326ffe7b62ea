import { type ApiTask } from '../../../core/docker/types';
import { CrashWatch } from '../../../operations/health/workloads/crash-watch';
import { aNode, aService, aTask } from '../core/swarm/builders';

const BEGIN = Date.parse('2026-01-01T12:00:00Z');
const worker = aService({ name: 'shop_worker', mode: { Replicated: { Replicas: 1 } } });
const at = (seconds: number): string => new Date(BEGIN + seconds * 1000).toISOString();

const runningSince = (seconds: number): ApiTask =>
  aTask(worker, { id: `task-${seconds}`, slot: 1, node: 'n1', created: at(seconds) });

function crashed(from: number, to: number): ApiTask {
  const Status = { State: 'failed', Timestamp: at(to), Err: 'task: non-zero exit (1)' };
  return { ...runningSince(from), DesiredState: 'shutdown', Status };
}

/** Returns the verdict of each look. @param looks the time in seconds, and the tasks */
function watch(...looks: [number, ApiTask[]][]): (string | undefined)[] {
  const crashes = new CrashWatch(() => true);
  const nodes = [aNode({ name: 'n1' })];
  return looks.map(
    ([seconds, tasks]) =>
      crashes.judge({ nodes, services: [worker], tasks }, BEGIN + seconds * 1000).get('shop_worker')?.kind,
  );
}

it('crashes that a task has long outlasted cost no wait', () => {
  expect(watch([0, [crashed(-900, -880), crashed(-875, -855), runningSince(-850)]])).toEqual(['outlasted']);
});

it('a crash that was seen counts, and the end of its successor is the second', () => {
  const first = crashed(-19, 1);
  expect(
    watch([0, [runningSince(-19)]], [6, [first, runningSince(5)]], [31, [first, crashed(5, 25), runningSince(30)]]),
  ).toEqual(['none', 'waiting', 'repeated']);
});

it('a crash just before the watch has to be outlasted, but makes the next one no second one', () => {
  const first = crashed(-20, 0);
  const later = [first, crashed(5, 25), runningSince(30)];
  expect(watch([6, [first, runningSince(5)]], [31, later], [72, later])).toEqual(['waiting', 'waiting', 'outlasted']);
});

it('an old worker that has ended during the release costs ten seconds', () => {
  const tasks = [crashed(-600, 0), runningSince(5)];
  expect(watch([6, tasks], [15, tasks])).toEqual(['waiting', 'outlasted']);
});

it('a crash of last week does not make today’s a second one', () => {
  const tasks = [crashed(-700_000, -600_000), crashed(-599_990, 0), runningSince(5)];
  expect(watch([6, tasks], [126, tasks])).toEqual(['waiting', 'outlasted']);
});
