import { StepError } from '../../../../core/errors';
import { type Access, type ConnectedMachine } from '../../../../operations/access/access';
import { waitForMembership } from '../../../../provider/resources/node/join';
import { type NodeInputs } from '../../../../provider/resources/node/properties';
import { cleanUpAfterFailedJoin } from '../../../../provider/resources/node/stale-entries';
import { Run } from '../../../../provider/run/run';
import { operation } from '../../../support/provider/operation';
import { certificateOf } from '../../../support/simulation/docker/certificate';

jest.mock('node:timers/promises', () => ({ setTimeout: () => Promise.resolve() }));

/** An engine that is at it until it is told to leave, or has got in. */
function engineThatTries({ certificate = '', getsInAfter = Infinity } = {}): {
  machine: ConnectedMachine;
  left: () => boolean;
} {
  let looks = 0;
  let hasLeft = false;
  const info = (): Promise<object> => {
    const state = hasLeft ? 'inactive' : ++looks > getsInAfter ? 'active' : 'pending';
    return Promise.resolve({ DockerRootDir: '/var/lib/docker', Swarm: { LocalNodeState: state, Error: 'no route' } });
  };
  const swarmLeave = (): Promise<void> => {
    hasLeft = true;
    return Promise.resolve();
  };
  const ssh = { run: () => Promise.resolve(certificate) };
  const machine = { name: 'node5', api: { info, swarmLeave }, ssh } as unknown as ConnectedMachine;
  return { machine, left: () => hasLeft };
}

describe('an engine whose join was interrupted', () => {
  beforeEach(() => {
    let now = 0;
    jest.spyOn(Date, 'now').mockImplementation(() => (now += 1000));
  });

  it('gets time to complete the join by itself', async () => {
    const { machine, left } = engineThatTries({ getsInAfter: 5 });
    expect(await waitForMembership(machine, 40, operation('swarm:index:Node'))).toMatchObject({
      LocalNodeState: 'active',
    });
    expect(left()).toBe(false);
  });

  it('is made to leave if the join never completes', async () => {
    const { machine, left } = engineThatTries();
    expect(await waitForMembership(machine, 40, operation('swarm:index:Node'))).toMatchObject({
      LocalNodeState: 'inactive',
    });
    expect(left()).toBe(true);
  });

  it('is not made to leave after a single failed request, if it is in no swarm', async () => {
    const Swarm = { LocalNodeState: 'inactive' };
    const info = jest.fn().mockResolvedValue({ Swarm });
    info.mockRejectedValueOnce(new StepError({ subject: 'node5', step: 'reading its state', cause: 'no answer' }));
    const ssh = { run: () => Promise.resolve('') };
    const machine = { name: 'node5', api: { info }, ssh } as unknown as ConnectedMachine;
    expect(await waitForMembership(machine, 40, operation('swarm:index:Node'))).toEqual(Swarm);
  });

  it('is left alone if it has been in a swarm before', async () => {
    const { machine, left } = engineThatTries({
      certificate: certificateOf('3tuk03w6qhu7hoxpicz9z2bc5', 'n5sihbkpuz953dbduw9qkemfg'),
    });
    const error: unknown = await waitForMembership(machine, 40, operation('swarm:index:Node')).catch(
      (reason: unknown) => reason,
    );
    expect(error).toBeInstanceOf(StepError);
    expect((error as StepError).message).toMatch(/timed out after 40 s; last state: no route/);
    expect(left()).toBe(false);
  });
});

describe('the stale entries of a join that failed here while the engine went on', () => {
  const entry = (ID: string, State: string, secondsAgo: number, Hostname?: string): object => ({
    ...{ ID, Status: { State }, Description: { Hostname } },
    CreatedAt: new Date(Date.now() - secondsAgo * 1000).toISOString(),
  });
  const removedWhile = async (isJoining: boolean): Promise<string[]> => {
    const removed: string[] = [];
    const nodes = [
      entry('own', 'ready', 60, 'node5'),
      entry('lost', 'down', 60, 'node4'),
      entry('stale', 'down', 60),
      entry('not yet down', 'unknown', 60),
      entry('joining by hand', 'unknown', 2),
    ];
    const nodeRemove = (id: string): Promise<void> => Promise.resolve(void removed.push(id));
    const api = { nodes: () => Promise.resolve(nodes), nodeRemove };
    const access = {
      onManager: (_swarm: object, _context: object, work: (manager: object) => unknown) => work({ api }),
    };
    const context = operation('swarm:index:Node');
    const run = new Run(access as unknown as Access);
    jest.spyOn(run.membership, 'isJoining').mockReturnValue(isJoining);
    await cleanUpAfterFailedJoin(run, { name: 'node5' } as NodeInputs, context);
    return removed;
  };

  it('are removed', async () => {
    expect(await removedWhile(false)).toEqual(['stale', 'not yet down']);
  });

  it('are only removed once they are Down while other machines join', async () => {
    expect(await removedWhile(true)).toEqual(['stale']);
  });
});
