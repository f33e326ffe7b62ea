/** The order in which engines are updated, although Pulumi starts with all of them at once. */
import { SETTLE_SECONDS, type UpdateRank } from '../../../../core/swarm/membership/rolling-update';
import { RollingUpdate, type NodeUpdate } from '../../../../operations/update/rolling-update';

/** The update of a node in a test. */
interface Node {
  name: string;
  rank: UpdateRank;
  prepare?: () => Promise<void>;
  work?: () => Promise<void>;
  limitSeconds?: number;
}

/** Waits by the clock of the test. */
const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
/** Lets a minute pass. */
const pass = (): Promise<void> => jest.advanceTimersByTimeAsync(60_000);

describe('a rolling update', () => {
  beforeEach(() => {
    jest.useFakeTimers();
  });
  afterEach(() => {
    jest.useRealTimers();
  });

  /** Returns the results of the work after a minute. */
  const outcomesOf = async (work: Promise<void>[]): Promise<PromiseSettledResult<void>[]> => {
    const all = Promise.allSettled(work);
    await pass();
    return all;
  };
  const start = (): {
    updates: RollingUpdate;
    order: string[];
    lines: string[];
    update: (node: Node, leader?: () => string) => Promise<void>;
  } => {
    const updates = new RollingUpdate();
    const order: string[] = [];
    const lines: string[] = [];
    const update = async ({ name, rank, ...node }: Node, leader = (): string => 'nobody'): Promise<void> => {
      const nodeUpdate: NodeUpdate<void> = {
        machine: name,
        rank,
        step: 'changing its engine',
        limitSeconds: node.limitSeconds ?? 600,
        prepare: async () => {
          await node.prepare?.();
          return { rank, nodeId: `id-${name}` };
        },
        work: async () => {
          order.push(name);
          await node.work?.();
        },
        findLeader: () => Promise.resolve(`id-${leader()}`),
      };
      const status = (message: string): void => void lines.push(`${name}: ${message}`);
      return updates.run(nodeUpdate, { signal: new AbortController().signal, status });
    };
    return { updates, order, lines, update };
  };

  it('updates workers, then managers, and the leader last, in whatever order they arrive', async () => {
    const { order, update } = start();
    const leader = (): string => 'node1';
    const nodes: Node[] = [
      { name: 'node1', rank: 'manager' },
      { name: 'node2', rank: 'manager' },
      { name: 'node3', rank: 'worker' },
    ];
    await outcomesOf(nodes.map((node) => update(node, leader)));
    expect(order).toEqual(['node3', 'node2', 'node1']);
  });

  it('looks for the leader when a manager is next, as it may have changed', async () => {
    const { order, update } = start();
    let leader = 'node2';
    const move = (): Promise<void> => Promise.resolve(void (leader = 'node1'));
    const nodes: Node[] = [
      { name: 'node1', rank: 'manager' },
      { name: 'node2', rank: 'manager' },
      { name: 'node3', rank: 'worker', work: move },
    ];
    await outcomesOf(nodes.map((node) => update(node, () => leader)));
    expect(order).toEqual(['node3', 'node2', 'node1']);
  });

  it('waits for a worker that is announced, but not for one that is withdrawn', async () => {
    const { updates, order, update } = start();
    updates.announce('node1', 'manager');
    updates.announce('node2', 'worker');
    updates.announce('node3', 'worker');
    const manager = update({ name: 'node1', rank: 'manager' });
    await jest.advanceTimersByTimeAsync(SETTLE_SECONDS * 1000 + 200);
    expect(order).toEqual([]);
    updates.withdraw('node3');
    await outcomesOf([manager, update({ name: 'node2', rank: 'worker' })]);
    expect(order).toEqual(['node2', 'node1']);
  });

  it('shows which node is being changed and how many come before', async () => {
    const { lines, update } = start();
    const names = ['node1', 'node2', 'node3'];
    const work = (): Promise<void> => sleep(50);
    await outcomesOf(names.map((name) => update({ name, rank: 'worker', work })));
    expect(lines).toContain('node3: restart scheduled: node1 is being changed; nodes before this one: 1');
    expect(lines).toContain('node3: restart scheduled: node2 is being changed; nodes before this one: 0');
  });

  it('stops at a failure: nodes that wait or arrive later are not changed', async () => {
    const { order, update } = start();
    const work = (): Promise<void> => Promise.reject(new Error('no space'));
    const [failed, untouched] = await outcomesOf([
      update({ name: 'node1', rank: 'worker', work }),
      update({ name: 'node2', rank: 'manager' }),
    ]);
    expect(failed).toMatchObject({ reason: { message: 'no space' } });
    const notStarted =
      'changing its engine failed: not started: the rolling update stopped at node1\n' +
      '  fix: fix the error of node1, then run it again: it continues from there';
    expect(untouched).toMatchObject({ reason: { message: `node2: ${notStarted}` } });
    await expect(update({ name: 'node3', rank: 'worker' })).rejects.toThrow(`node3: ${notStarted}`);
    expect(order).toEqual(['node1']);
  });

  it('does not start if a node can’t be prepared', async () => {
    const { order, update } = start();
    const prepare = async (): Promise<void> => {
      await sleep(20);
      throw new Error('dockerd rejects the file');
    };
    const all = [update({ name: 'node1', rank: 'worker' }), update({ name: 'node2', rank: 'manager', prepare })];
    const outcomes = await outcomesOf(all);
    expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
    expect(order).toEqual([]);
  });

  it('runs work that interrupts no service at once, and updates no node before it is done', async () => {
    const { updates, order, update } = start();
    const begin = (name: string): Promise<void> =>
      updates.runImmediately(name, async () => {
        order.push(`${name} starts`);
        await sleep(5000);
        order.push(`${name} runs`);
      });
    await outcomesOf([update({ name: 'node3', rank: 'worker' }), begin('node1'), begin('node2')]);
    expect(order).toEqual(['node1 starts', 'node2 starts', 'node1 runs', 'node2 runs', 'node3']);
  });

  it('updates no node if such work fails, but lets other work of this kind finish', async () => {
    const { updates, order, update } = start();
    const outcomes = await outcomesOf([
      update({ name: 'node3', rank: 'worker' }),
      updates.runImmediately('node1', () => Promise.reject(new Error('no space'))),
      updates.runImmediately('node2', () => sleep(1000)),
    ]);
    expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'rejected', 'fulfilled']);
    expect(order).toEqual([]);
  });

  it('ends the wait with an error if another node takes too long', async () => {
    const { update } = start();
    const slow = update({ name: 'node1', rank: 'unfinished', work: () => sleep(1000) });
    const impatient = update({ name: 'node2', rank: 'worker', limitSeconds: SETTLE_SECONDS + 0.5 });
    const [, outcome] = await outcomesOf([slow, impatient]);
    expect(outcome).toMatchObject({
      reason: {
        message: expect.stringMatching(
          /^node2: waiting for other nodes before changing its engine .* node1 is being changed\n\s+fix: /,
        ) as string,
      },
    });
  });

  it('continues without a node whose wait is cancelled', async () => {
    const { updates, order, update } = start();
    const abort = new AbortController();
    const work = (): Promise<void> => Promise.resolve(void order.push('never'));
    const turn = { machine: 'node1', rank: 'worker', step: 'changing its engine', limitSeconds: 60 } as const;
    const prepare = (): Promise<{ rank: UpdateRank }> => Promise.resolve({ rank: 'worker' });
    const context = { signal: abort.signal, status: () => undefined };
    const leaver = updates.run({ ...turn, prepare, work, findLeader: () => Promise.resolve(undefined) }, context);
    const stayer = update({ name: 'node2', rank: 'worker' });
    setTimeout(() => {
      abort.abort(new Error('cancelled'));
    }, 20);
    expect((await outcomesOf([leaver, stayer])).map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
    expect(order).toEqual(['node2']);
  });
});
