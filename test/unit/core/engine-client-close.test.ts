import { duplexPair } from 'node:stream';
import { EngineClient } from '../../../core/docker/engine-client';

it('calls to an engine that hangs end when their connection is closed, and not at their time limit', async () => {
  const closing = new AbortController();
  const openUnixSocket = () => Promise.resolve(duplexPair()[0]);
  const client = new EngineClient({ machine: 'n1', openUnixSocket, closed: closing.signal });
  const calls = [1, 2].map(() => client.json({ step: 'listing', path: '/nodes', shared: true }));
  closing.abort(new Error('it was closed'));
  const failure = { status: 'rejected', reason: { code: 'dropped' } };
  expect(await Promise.allSettled(calls)).toMatchObject([failure, failure]);
});
