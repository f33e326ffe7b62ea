/** Waiting for what the managers see of a node. */
import type { EngineApi } from '../../../../core/docker/engine-api';
import type { RunOnManager, ConnectedMachine } from '../../../../operations/access/access';
import { waitDown } from '../../../../operations/access/nodes';
import type * as simulatedTime from '../../../support/simulated-time';
import { aNode } from '../../core/swarm/builders';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

/** A swarm that sees a node Down once it has missed three heartbeats. */
function swarmOf(heartbeatSeconds: number): RunOnManager {
  const goneAt = Date.now();
  const api = {
    swarmInspect: () => Promise.resolve({ Spec: { Dispatcher: { HeartbeatPeriod: heartbeatSeconds * 1e9 } } }),
    node: () => {
      const isDown = Date.now() - goneAt > 3000 * heartbeatSeconds;
      return Promise.resolve(aNode({ name: 'node4', state: isDown ? 'down' : 'ready' }));
    },
  } as unknown as EngineApi;
  return (work) => work({ name: 'node1', api } as ConnectedMachine);
}

describe('a node that has left', () => {
  const context = { signal: new AbortController().signal, status: () => undefined };

  it.each([5, 45, 600])('is waited for until it is Down, with a heartbeat every %i s', async (seconds) => {
    await expect(waitDown(swarmOf(seconds), 'id-node4', 'node4', context, 90)).resolves.toBeUndefined();
  });
});
