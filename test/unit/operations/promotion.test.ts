/** A promotion while a manager is dead. The engine's states are those of Docker 26.1 on the lab. */
import { ApiError } from '../../../core/docker/engine-api';
import { setRole } from '../../../operations/access/roles';
import type * as simulatedTime from '../../support/simulated-time';
import { contextOf } from '../../support/provider/swarm';
import { aNode } from '../core/swarm/builders';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../support/simulated-time').simulatedTimers(),
);

const NO_ROUTE = "manager stopped: can't initialize raft node: dial tcp 10.0.0.1:2377: connect: no route to host";

/** @param deadPicks how often in a row the node turns to the dead manager */
function aWorker(deadPicks: number, autolock = true) {
  const steps: string[] = [];
  let [state, picks] = ['active', 0];
  const enterRaft = (step: string, failed: string): void => {
    steps.push(step);
    state = ++picks > deadPicks ? 'active' : failed;
  };
  const api = {
    swarmInspect: () => Promise.resolve({ Spec: { EncryptionConfig: { AutoLockManagers: autolock } } }),
    swarmUnlockKey: () => Promise.resolve('SWMKEY-1'),
    networks: () => Promise.resolve(steps.includes('restart') ? [] : [{ Driver: 'overlay' }]),
    info: () => Promise.resolve({ Swarm: { LocalNodeState: state, Error: state === 'error' ? NO_ROUTE : '' } }),
    node: () => Promise.resolve(aNode({ name: 'node4', role: picks > deadPicks ? 'manager' : 'worker' })),
    nodeUpdate: () => {
      enterRaft('promote', 'locked');
    },
    swarmUnlock: () => {
      enterRaft('unlock', 'error');
      if (state === 'error') throw new ApiError('node4', 'unlocking', 500, NO_ROUTE);
    },
  };
  const exec = () => {
    steps.push('restart');
    state = 'locked';
    return Promise.resolve({ code: 0 });
  };
  const machine = { name: 'node4', api, ssh: { exec } } as never;
  const promote = (connect = () => Promise.resolve(machine)) =>
    setRole((work) => work(machine), 'id', 'manager', { name: 'node4', connect }, contextOf('dev'));
  return { steps, promote };
}

const unreachable = () => Promise.reject(new Error('no answer'));

describe('a worker in a swarm with autolock', () => {
  it.each([
    [0, 'promote'],
    [1, 'promote restart unlock'],
    [3, 'promote restart unlock restart unlock restart unlock'],
  ])('becomes a manager after it has turned to a dead one %i times', async (deadPicks, expected) => {
    const { steps, promote } = aWorker(deadPicks);
    await promote();
    expect(steps.join(' ')).toBe(expected);
  });

  it('fails its promotion after six unlocks', async () => {
    const { steps, promote } = aWorker(Infinity);
    await expect(promote()).rejects.toThrow('node4: waiting for the swarm to report it as manager failed');
    expect(steps.filter((step) => step === 'unlock')).toHaveLength(6);
  });

  it('stays a worker if it couldn’t be unlocked', async () => {
    const { steps, promote } = aWorker(0);
    await expect(promote(unreachable)).rejects.toThrow('no answer');
    expect(steps).toEqual([]);
  });
});

it('a promotion without autolock needs no login to the worker', async () => {
  const { steps, promote } = aWorker(0, false);
  await promote(unreachable);
  expect(steps).toEqual(['promote']);
});
