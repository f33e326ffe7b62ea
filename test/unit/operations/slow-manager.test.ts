/** Questions that can do without an answer still wait for a manager that is only busy. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Agreements } from '../../../core/agreements';
import { ApiError, EngineApi } from '../../../core/docker/engine-api';
import { ConnectionPool } from '../../../core/ssh/pool';
import { withMark } from '../../../core/swarm/owner';
import { Access } from '../../../operations/access/access';
import { ForeignSwarm } from '../../../operations/access/ownership';
import { survey } from '../../../operations/access/survey';
import type * as simulatedTime from '../../support/simulated-time';
import { contextOf } from '../../support/provider/swarm';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../support/simulated-time').simulatedTimers(),
);

const managers = [{ name: 'node1', address: '10.0.0.1', connection: { host: 'node1' } }];
const access = new Access({
  owner: { project: 'shop', environment: 'staging' },
  agreements: new Agreements('staging'),
});

const after = (seconds: number, answer: object) => () => sleep(seconds * 1000, answer as never);

describe('a manager that takes 10 s for the login, and 12 s for an answer', () => {
  beforeEach(() => {
    jest.spyOn(ConnectionPool.prototype, 'get').mockImplementation(after(10, { machine: 'node1' }));
  });

  it('is read without a warning', async () => {
    const [context, swarm] = [contextOf('staging'), { LocalNodeState: 'active' }];
    jest.spyOn(EngineApi.prototype, 'info').mockImplementation(after(12, { Swarm: swarm }));
    expect(await survey(access, managers, context)).toEqual([{ name: 'node1', swarm }]);
    expect(context.said).toEqual([]);
  });

  it('is refused if its swarm belongs to another environment', async () => {
    const Spec = withMark({}, { project: 'shop', environment: 'production' });
    jest.spyOn(EngineApi.prototype, 'swarmInspect').mockImplementation(after(12, { Spec }));
    await expect(access.checkOwner(managers, contextOf('staging'))).rejects.toThrow(ForeignSwarm);
  });
});

it('a manager that is off delays the work by 15 s', async () => {
  jest.spyOn(ConnectionPool.prototype, 'get').mockReturnValue(new Promise(() => undefined));
  const [context, begin] = [contextOf('staging'), Date.now()];
  const answers = await Promise.all([survey(access, managers, context), access.checkOwner(managers, context)]);
  expect(answers).toEqual([[{ name: 'node1' }], undefined]);
  expect(context.said).toEqual(['can’t read the swarm state of node1: not finished within 15 s']);
  expect(Date.now() - begin).toBe(15_000);
});

it('a manager that is off doesn’t delay the question whether a swarm in an election has ended', async () => {
  const off = { name: 'node2', address: '10.0.0.2', connection: { host: 'node2' } };
  jest
    .spyOn(ConnectionPool.prototype, 'get')
    .mockImplementation((machine) => after(machine === off.name ? 60 : 0, { machine })());
  jest.spyOn(EngineApi.prototype, 'swarmInspect').mockRejectedValue(new ApiError('node1', 'reading', 503, 'no leader'));
  jest.spyOn(EngineApi.prototype, 'info').mockImplementation(after(0, { Swarm: { LocalNodeState: 'active' } }));
  const begin = Date.now();
  expect(await access.hasEnded({ managers: [...managers, off] }, contextOf('staging'))).toBe(false);
  expect(Date.now() - begin).toBeLessThan(2000);
});
