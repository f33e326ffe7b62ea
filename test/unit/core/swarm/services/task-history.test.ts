import type { ApiTask } from '../../../../../core/docker/types';
import { TaskHistory } from '../../../../../core/swarm/services/rollout/task-history';
import { aService, aTask } from '../builders';
import { judge } from '../judge';

/** What a look shows while one replica crashes again and again, and swarm keeps `limit` tasks of it. */
function crashing(limit: number, crashes: number): ApiTask[][] {
  const web = aService({ mode: { Replicated: { Replicas: 1 } } });
  const begun = Array.from({ length: crashes + 1 }, (_, index) => ({ slot: 1, node: 'node2', id: `task-${index}` }));
  return begun.map((_, last) =>
    begun
      .slice(0, last + 1)
      .map((task, index) => aTask(web, index < last ? { ...task, state: 'failed', wanted: 'shutdown' } : task))
      .slice(-Math.max(1, limit)),
  );
}

describe('a crash loop', () => {
  it.each([0, 1, 2, 3, 5])('is recognised where swarm keeps %i tasks of a replica', (limit) => {
    const history = new TaskHistory();
    const web = aService({ mode: { Replicated: { Replicas: 1 } } });
    const verdicts = crashing(limit, 3).map((listed) => judge(web, history.add(listed)).failed);
    expect(verdicts).toEqual([false, false, false, true]);
  });

  it('is not assumed for tasks that swarm has shut down on purpose', () => {
    const history = new TaskHistory();
    const web = aService({ mode: { Replicated: { Replicas: 1 } } });
    const stopping = [1, 2, 3].map((count) =>
      aTask(web, { slot: 1, node: 'node2', wanted: 'shutdown', id: `t${count}` }),
    );
    for (const task of stopping) history.add([task]);
    expect(judge(web, history.add([aTask(web, { slot: 1, node: 'node2' })]))).toMatchObject({ failed: false });
  });
});
