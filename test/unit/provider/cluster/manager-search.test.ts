import { ApiError } from '../../../../core/docker/engine-api';
import { type ApiSwarm } from '../../../../core/docker/types';
import { type MachineEndpoint } from '../../../../core/swarm/endpoints';
import { Access, type ConnectedMachine, type SwarmTarget } from '../../../../operations/access/access';
import type * as simulatedTime from '../../../support/simulated-time';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

const context = { signal: new AbortController().signal, status: () => undefined };
const swarm = {
  managers: ['node1', 'node2', 'node3'].map((name) => ({ name, address: name, connection: { host: name } })),
};

/** Managers by what they answer when they are asked for the swarm, one time after the other. */
class Managers extends Access {
  constructor(private readonly answers: Record<string, (() => Promise<Partial<ApiSwarm>>)[]>) {
    super();
  }

  override connect({ name }: MachineEndpoint): Promise<ConnectedMachine> {
    const [next, ...later] = this.answers[name] ?? [];
    if (!next) return new Promise(() => undefined);
    if (later.length > 0) this.answers[name] = later;
    return Promise.resolve({ name, api: { swarmInspect: next } } as unknown as ConnectedMachine);
  }
}

const leaderless = (): Promise<never> => Promise.reject(new ApiError('node2', 'reading the swarm', 500, 'no leader'));
const working = (): Promise<Partial<ApiSwarm>> => Promise.resolve({ ID: 'swarm' });

describe('in the search for a working manager, one', () => {
  let now = 0;
  beforeEach(() => {
    now = Date.now();
    jest.spyOn(Date, 'now').mockImplementation(() => now);
  });

  it('that had no leader is asked again while a dead one hasn’t answered yet', async () => {
    const access = new Managers({ node2: [leaderless, working], node3: [leaderless] });
    expect(await access.onManager(swarm, context, ({ name }) => Promise.resolve(name))).toBe('node2');
  });

  it('that fails after the wait for quorum is over is followed by another one', async () => {
    const access = new Managers({ node1: [working, leaderless], node2: [working] });
    const work = ({ name }: ConnectedMachine): Promise<string> => {
      now += 30_000;
      return name === 'node1' ? leaderless() : Promise.resolve(name);
    };
    expect(await access.onManager({ ...swarm, limits: { quorumSeconds: 15 } }, context, work)).toBe('node2');
  });

  it('that answers at once is taken, whatever the others do', async () => {
    const access = new Managers({ node1: [working] });
    expect((await access.liveManager(swarm, context)).name).toBe('node1');
  });

  it('that has just answered is not probed again', async () => {
    let asked = 0;
    const counting = (): Promise<Partial<ApiSwarm>> => {
      asked += 1;
      return working();
    };
    const access = new Managers({ node1: [counting] });
    const work = ({ name }: ConnectedMachine): Promise<string> => Promise.resolve(name);
    const named = { ...swarm, clusterId: 'swarm' };
    expect(await access.onManager(named, context, work)).toBe('node1');
    expect(await access.onManager(named, context, work)).toBe('node1');
    expect(asked).toBe(1);
  });

  it.each<[string, Partial<SwarmTarget>, string, number]>([
    ['for a swarm whose id is not known', { clusterId: undefined }, '', 0],
    ['where it is no manager of the environment', { managers: swarm.managers.slice(1) }, '', 0],
    ['where it is about to leave', {}, 'node1', 0],
    ['a while later', {}, '', 1000],
  ])('that has just answered is probed again %s', async (_where, target, avoid, later) => {
    const asked = jest.fn(working);
    const access = new Managers({ node1: [asked], node2: [asked] });
    const named = { ...swarm, clusterId: 'swarm' };
    await access.onManager(named, context, () => Promise.resolve());
    now += later;
    await access.onManager({ ...named, ...target }, context, () => Promise.resolve(), avoid);
    expect(asked).toHaveBeenCalledTimes(2);
  });

  it('that has just answered, and then has no leader, is probed again at once with the others', async () => {
    const access = new Managers({ node1: [working, leaderless], node2: [working] });
    const named = { ...swarm, clusterId: 'swarm' };
    await access.onManager(named, context, () => Promise.resolve());
    const asked: string[] = [];
    await access.onManager(named, context, ({ name }) => {
      asked.push(name);
      return name === 'node1' ? leaderless() : Promise.resolve();
    });
    expect(asked).toEqual(['node1', 'node2']);
  });

  it('with a leader is waited for as long as the limits say', async () => {
    const access = new Managers({ node1: [leaderless], node2: [leaderless], node3: [leaderless] });
    let waits = 0;
    const status = (): void => {
      waits += 1;
      now += 4000;
    };
    const patient = { ...swarm, limits: { quorumSeconds: 5 } };
    await expect(access.onManager(patient, { ...context, status }, () => Promise.resolve())).rejects.toThrow(
      'no leader',
    );
    expect(waits).toBe(2);
  });

  it('is not found if none has a leader, and the error names the unreachable ones', async () => {
    const access = new Managers({ node2: [leaderless], node3: [leaderless] });
    await expect(access.liveManager(swarm, context)).rejects.toThrow(
      /node1: no answer yet; node2: no leader; node3: no leader/,
    );
  });
});
