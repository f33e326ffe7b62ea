/** What the crashes of a new version mean. Times are seconds since the start of the deployment. */
import * as fc from 'fast-check';
import type { ApiTask } from '../../../../../core/docker/types';
import {
  type Circumstances,
  type CrashVerdict,
  isCrash,
  judgeCrashes,
} from '../../../../../core/swarm/services/rollout/crashes';
import { aService, aTask, type TaskTraits } from '../builders';

const web = aService();
const db = aService({ name: 'home_db' });
const at = (second: number): string => new Date(second * 1000).toISOString();

/** A task that was created at `from`, and reached its state at `to`. */
function timed(from: number, to: number, traits: TaskTraits = {}, service = web): ApiTask {
  const task = aTask(service, { created: at(from), ...traits });
  const ContainerStatus = { ContainerID: 'container' };
  return { ...task, UpdatedAt: at(to), Status: { ...task.Status, Timestamp: at(to), ContainerStatus } };
}

const crashed = (from: number, to: number, error = 'task: non-zero exit (1)'): ApiTask =>
  timed(from, to, { state: 'failed', wanted: 'shutdown', error });
const judge = (tasks: ApiTask[], second: number, circumstances?: Circumstances): CrashVerdict =>
  judgeCrashes(new Map([['replica 1', tasks]]), second * 1000, circumstances);

describe('a crash', () => {
  it.each(['task: non-zero exit (137)', 'task: non-zero exit (255)', 'stopped as unhealthy'])('is: %s', (error) => {
    expect(isCrash(crashed(0, 20, error))).toBe(true);
  });

  it.each<[string, ApiTask]>([
    ['a clean end', timed(0, 20, { state: 'complete' })],
    ['a power cut', crashed(0, 600, 'task: non-zero exit (255)')],
    ['a lost container', crashed(0, 20, 'No such container: home_web.1')],
    ['a container that doesn’t start', crashed(0, 1, 'starting container failed: network sandbox join failed')],
    ['a start before the network', timed(0, 30, { state: 'rejected', error: 'node is missing network attachments' })],
    ['a failed task of a job', { ...crashed(0, 20), JobIteration: {} }],
  ])('is not %s', (_, task) => {
    expect(isCrash(task)).toBe(false);
    expect(judge([task, task, timed(700, 701)], 701)).toEqual({ kind: 'none' });
  });
});

describe('the successor of a crashed task', () => {
  it.each([
    [1, 10],
    [20, 40],
    [600, 120],
  ])('that lived for %d s has to run for %d s', (life, seconds) => {
    const tasks = [crashed(0, life), timed(life, life + 5)];
    expect(judge(tasks, life + 5)).toMatchObject({ kind: 'waiting', seconds });
    expect(judge(tasks, life + 4 + seconds)).toMatchObject({ kind: 'waiting', seconds: 1 });
    expect(judge(tasks, life + 5 + seconds)).toMatchObject({ kind: 'outlasted', crash: tasks[0] });
  });

  it('gains no time until it runs', () => {
    const tasks = [crashed(0, 20), timed(20, 25, { state: 'starting' })];
    expect(judge(tasks, 1000)).toMatchObject({ kind: 'waiting', seconds: 40 });
  });

  it('may end without an error', () => {
    const tasks = [crashed(0, 20), timed(20, 28, { state: 'complete' }), timed(28, 33)];
    expect(judge(tasks, 33).kind).toBe('outlasted');
  });

  it('is watched for 10 to 120 s of the caller’s clock, whatever the clock of its node says', async () => {
    const property = fc.property(fc.nat(1000), fc.integer({ min: -86_400, max: 86_400 }), (life, error) => {
      const tasks = [crashed(0, life), timed(life, life + 5, { id: 'next' })].map((task) => ({
        ...task,
        Status: { ...task.Status, Timestamp: at(Date.parse(task.UpdatedAt) / 1000 + error) },
      }));
      const runningSince = new Map([['next', 0]]);
      const least = Math.min(Math.max(2 * life, 10), 120);
      expect(judge(tasks, least - 1, { runningSince }).kind).toBe('waiting');
      expect(judge(tasks, 120, { runningSince }).kind).toBe('outlasted');
    });
    await fc.assert(property, { seed: 1 });
  });
});

describe('a second crash', () => {
  const twice = [crashed(0, 20), crashed(20, 45), timed(45, 50)];
  const job = (task: ApiTask): ApiTask => ({ ...task, JobIteration: {} });

  it.each<[string, ApiTask, string]>([
    ['is still pulled', timed(0, 1, { state: 'preparing' }, db), 'waiting'],
    ['has run for less than 30 s', timed(0, 16, {}, db), 'waiting'],
    ['is a running job', job(timed(0, 1, { wanted: 'complete' }, db)), 'waiting'],
    ['has run for 30 s', timed(0, 15, {}, db), 'repeated'],
    ['is a job that ended long before', job(timed(0, 1, { state: 'complete', wanted: 'complete' }, db)), 'repeated'],
    ['waits for its scheduled restart', timed(0, 1, { state: 'ready', wanted: 'ready' }, db), 'repeated'],
  ])('while another service %s', (_, other, kind) => {
    expect(judge(twice, 50, { tasks: [...twice, other] }).kind).toBe(kind);
  });

  it('is final by itself, and a third one always, in any order and beside any other replicas', async () => {
    const counts = fc.array(fc.nat(4), { minLength: 1, maxLength: 4 });
    const property = fc.property(counts, fc.boolean(), fc.boolean(), (crashes, isStarting, isReversed) => {
      const places = crashes.map((count, slot): [string, ApiTask[]] => {
        const tasks = [...Array.from({ length: count }, (_, n) => crashed(n * 6, n * 6 + 1)), timed(30, 31)];
        return [`replica ${slot}`, isReversed ? tasks.toReversed() : tasks];
      });
      const tasks = isStarting ? [timed(0, 1, { state: 'starting' }, db)] : [];
      const most = Math.max(...crashes);
      const kind = most >= (isStarting ? 3 : 2) ? 'repeated' : most > 0 ? 'waiting' : 'none';
      expect(judgeCrashes(new Map(places), 31_000, { tasks }).kind).toBe(kind);
    });
    await fc.assert(property, { seed: 1 });
  });
});

it('a task that waits for a node, as that of a scheduled job does, is no service that is starting', () => {
  const waiting = timed(
    0,
    1,
    { state: 'pending', error: 'no suitable node (scheduling constraints not satisfied)' },
    db,
  );
  expect(judge([crashed(0, 20), crashed(25, 45), timed(45, 50)], 50, { tasks: [waiting] }).kind).toBe('repeated');
});
