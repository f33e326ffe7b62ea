/** What is done to the swarm around a change of an engine. */
import { AVAILABILITY_LABEL } from '../../../../core/swarm/membership/labels';
import { type NodeTraits } from '../../core/swarm/builders';
import { FakeSwarm, pass } from './engine-swarm';
import type * as simulatedTime from '../../../support/simulated-time';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const manager = (name: string, more: Partial<NodeTraits> = {}): NodeTraits => ({ name, role: 'manager', ...more });
const worker = (name: string, more: Partial<NodeTraits> = {}): NodeTraits => ({ name, ...more });

describe('a change of an engine', () => {
  it('is prepared, then made on a drained node, which gets its availability back', async () => {
    const swarm = new FakeSwarm([manager('node1'), worker('node2', { availability: 'pause' })], 'node1', 'node2');
    await swarm.change('node2');
    expect(swarm.steps).toEqual(['prepare', 'node2 drain', 'change', 'node2 pause']);
    expect(swarm.specOf('node2').Labels).toEqual({});
  });

  it('restarts Docker once more if the node stays Down although its engine is back', async () => {
    const swarm = new FakeSwarm([manager('node1'), worker('node2')], 'node1', 'node2');
    const change = (): Promise<void> => {
      swarm.setState('node2', 'down');
      return Promise.resolve();
    };
    await swarm.change('node2', { change }, { readySeconds: 1 });
    expect(swarm.steps).toEqual(['prepare', 'node2 drain', 'node2 restarted', 'node2 active']);
    expect(swarm.warnings).toEqual([expect.stringContaining('the node is Down in the swarm')]);
  });

  it('is made without a drain if the engine is in no swarm', async () => {
    const swarm = new FakeSwarm([manager('node1')]);
    swarm.state = 'inactive';
    await swarm.change('node2');
    expect(swarm.steps).toEqual(['prepare', 'change']);
  });

  it('is not begun when it would cost quorum', async () => {
    const down = manager('node3', { state: 'down' });
    const swarm = new FakeSwarm([manager('node1'), manager('node2'), down]);
    await expect(swarm.change('node2')).rejects.toThrow(
      'node2: stopping its engine for a change failed: this would lose quorum: ' +
        '3 managers, 1 reachable after this step, 2 needed',
    );
    expect(swarm.steps).toEqual(['prepare']);
  });

  it('first promotes managers again that somebody has demoted, if quorum needs them', async () => {
    const swarm = new FakeSwarm([manager('node1'), manager('node2'), worker('node3'), worker('node4')]);
    const managers = ['node1', 'node2', 'node3'].map((name, index) => {
      return { name, address: `10.0.1.${index}`, connection: { host: name } };
    });
    await swarm.change('node2', { managers });
    expect(swarm.steps).toEqual(['prepare', 'node3 promoted', 'node2 drain', 'change', 'node2 active']);
    await swarm.change('node1', { managers });
    expect(swarm.steps.slice(5)).toEqual(['prepare', 'node1 drain', 'change', 'node1 active']);
  });

  describe('while managers are demoted', () => {
    const three = [manager('node1'), manager('node2'), manager('node3')];
    /** Changes an engine; the demotion of node3 begins with its preparation and outlasts it, or ends within its change. */
    const changeDuring = async (swarm: FakeSwarm, name: string, begin: 'prepare' | 'change'): Promise<void> => {
      let demotion: Promise<void> | undefined;
      const both = async (): Promise<void> => {
        swarm.steps.push(begin);
        demotion = swarm.demote('node3', begin === 'prepare' ? 2000 : 500);
        if (begin === 'change') await pass(1000);
      };
      await swarm.change(name, { [begin]: both }).finally(() => demotion);
    };

    it('keeps the demotions waiting until the restarted manager is back', async () => {
      const swarm = new FakeSwarm(three);
      await changeDuring(swarm, 'node2', 'change');
      expect(swarm.steps).toEqual(['prepare', 'node2 drain', 'change', 'node2 active', 'node3 demoted']);
    });

    it('is not begun on a manager that the remaining ones need for quorum', async () => {
      const swarm = new FakeSwarm(three);
      await expect(changeDuring(swarm, 'node2', 'prepare')).rejects.toThrow(
        'this would lose quorum: 2 managers, 1 reachable after this step, 2 needed',
      );
      expect(swarm.steps).toEqual(['prepare', 'node3 demoted']);
    });

    it('runs on a worker in parallel with the demotions', async () => {
      const swarm = new FakeSwarm([...three, worker('node4')]);
      await changeDuring(swarm, 'node4', 'change');
      expect(swarm.steps).toEqual(['prepare', 'node4 drain', 'change', 'node3 demoted', 'node4 active']);
    });
  });

  it('leaves the node untouched if it can’t be prepared', async () => {
    const swarm = new FakeSwarm([manager('node1'), worker('node2')]);
    const prepare = (): Promise<void> => Promise.reject(new Error('no space'));
    await expect(swarm.change('node2', { prepare })).rejects.toThrow('no space');
    expect(swarm.steps).toEqual([]);
  });

  it('leaves the node drained and marked if it fails, and the next run reactivates it', async () => {
    const swarm = new FakeSwarm([manager('node1'), worker('node2')], 'node1', 'node2');
    const change = (): Promise<void> => Promise.reject(new Error('no space'));
    await expect(swarm.change('node2', { change })).rejects.toThrow('no space');
    expect(swarm.specOf('node2')).toMatchObject({
      Availability: 'drain',
      Labels: { [AVAILABILITY_LABEL]: 'active' },
    });
    const next = new FakeSwarm([]);
    next.nodes.push(...swarm.nodes);
    await next.change('node2');
    expect(next.specOf('node2')).toMatchObject({ Availability: 'active', Labels: {} });
  });

  it('on the only node says so, and doesn’t wait for tasks to move', async () => {
    const swarm = new FakeSwarm([manager('node1')], 'node1', 'node1');
    await swarm.change('node1');
    expect(swarm.warnings).toEqual(['node1 is the only node: its services are down while its engine restarts']);
    expect(swarm.steps).toEqual(['prepare', 'node1 drain', 'change', 'node1 active']);
  });

  it('on the only manager of several nodes says that the swarm is unmanaged meanwhile', async () => {
    const swarm = new FakeSwarm([manager('node1'), worker('node2')], 'node1', 'node2');
    await swarm.change('node1');
    expect(swarm.warnings).toEqual([expect.stringMatching(/^node1 is the only manager: while its engine restarts/)]);
  });

  it('says which services pause, as all their replicas are there', async () => {
    const swarm = new FakeSwarm([manager('node1'), worker('node2')], 'node2', 'node2');
    await swarm.change('node2');
    expect(swarm.warnings).toEqual([expect.stringContaining('all replicas of web run on this node')]);
  });

  it('unlocks a manager that comes back locked', async () => {
    const swarm = new FakeSwarm([manager('node1'), manager('node2'), manager('node3')]);
    swarm.autolock = true;
    const change = (): Promise<void> => Promise.resolve(void (swarm.state = 'locked'));
    await swarm.change('node2', { change });
    expect(swarm.steps).toEqual(['prepare', 'node2 drain', 'unlock with the key', 'node2 active']);
  });

  it('fails if the machine has lost its membership, so that no other node is lost in the same way', async () => {
    const swarm = new FakeSwarm([manager('node1'), worker('node2')]);
    const change = (): Promise<void> => Promise.resolve(void (swarm.state = 'inactive'));
    await expect(swarm.change('node2', { change })).rejects.toThrow(
      /^node2: changing its engine failed: since the restart of Docker it is no longer a node of the swarm[^]* up \S+ --refresh$/,
    );
  });

  it('succeeds if a machine that only has a node’s name turns out not to be a member', async () => {
    const swarm = new FakeSwarm([manager('node1'), worker('node2')]);
    swarm.state = 'locked';
    await swarm.change('node2', { change: () => Promise.resolve(void (swarm.state = 'inactive')) });
    expect(swarm.steps).toEqual(['prepare', 'node2 drain']);
  });

  it('starts an engine that is down without draining its node', async () => {
    const swarm = new FakeSwarm([manager('node1'), worker('node2')], 'node1', 'node1');
    await swarm.change('node2', { isRunning: false });
    expect(swarm.steps).toEqual(['prepare', 'change']);
  });

  it('starts an engine while the managers that are up have no leader, as they may need it for a majority', async () => {
    const swarm = new FakeSwarm([manager('node1'), manager('node2')]);
    swarm.hasLeader = false;
    await swarm.change('node2', { isRunning: false });
    expect(swarm.steps).toEqual(['prepare', 'change']);
  });

  it('has failed when a service doesn’t get its replicas back, and names it', async () => {
    const swarm = new FakeSwarm([manager('node1'), worker('node2')], 'node1', 'node2');
    const change = (): Promise<void> => Promise.resolve(void swarm.tasks.pop());
    await expect(swarm.change('node2', { change }, { readySeconds: 1 })).rejects.toThrow(
      /node2: waiting for services to have as many replicas as before failed: .*web 1\/2 running/,
    );
  });

  it('ignores a service that lacked replicas before', async () => {
    const swarm = new FakeSwarm([manager('node1'), worker('node2')], 'node1');
    await swarm.change('node2');
    expect(swarm.steps).toContain('node2 active');
  });
});
