/** How long a login waits for a machine that doesn't answer. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Access } from '../../../operations/access/access';
import { DownNodes } from '../../../operations/access/down-nodes';
import type * as simulatedTime from '../../support/simulated-time';
import { aNode } from '../core/swarm/builders';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../support/simulated-time').simulatedTimers(),
);

/** Logs in to a machine that answers after some seconds. @returns the result, its seconds, and the lists of nodes read */
async function logIn(answersAfter: number, downAfter: number): Promise<[string, number, number]> {
  const begin = Date.now();
  const seconds = (): number => Math.round((Date.now() - begin) / 1000);
  const nodes = jest.fn(() => [aNode({ name: 'n2', state: seconds() >= downAfter ? 'down' : 'ready' })]);
  const access = {
    ssh: (_: unknown, { signal }: { signal: AbortSignal }) => sleep(answersAfter * 1000, 'logged in', { signal }),
    checkOwner: () => Promise.resolve({ api: { nodes } }),
  };
  const context = { signal: new AbortController().signal, status: () => undefined };
  const login = new DownNodes(access as unknown as Access).logIn({ name: 'n2', connection: { host: 'n2' } }, context);
  return [await login.then(String, String), seconds(), nodes.mock.calls.length];
}

it('a quick login doesn’t ask the swarm, and reaches a node that is Down because its Docker is stopped', async () => {
  expect(await logIn(1, 0)).toEqual(['logged in', 1, 0]);
});

it('a slow login goes on while the node is Ready', async () => {
  expect(await logIn(42, Infinity)).toEqual(['logged in', 42, 8]);
});

it.each([
  [0, 5],
  [13, 15],
])('a node that is Down after %i s is given up after %i s', async (downAfter, seconds) => {
  const [result, waited] = await logIn(100, downAfter);
  expect([result, waited]).toEqual([expect.stringContaining('the swarm reports the node as Down'), seconds]);
});
