/** The servers of a simulation outlive a client that is killed in the middle of a request, as in random histories. */
import { once } from 'node:events';
import { type IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { duplexPair } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { keeperVariables } from '../support/pulumi/secrets-keeper';
import { Simulation } from '../support/simulation/simulation';

const halfRequest = (route: string): string => `${route} HTTP/1.1\r\nHost: test\r\nContent-Length: 100\r\n\r\n{"half`;

it('an engine drops the request', async () => {
  const simulation = new Simulation();
  simulation.addMachines(1);
  const engine = simulation.engine(simulation.machine('n1'));
  const [client, channel] = duplexPair();
  engine.emit('connection', channel);
  client.write(halfRequest('POST /swarm/init'));
  const [request] = (await once(engine, 'request')) as [IncomingMessage];
  channel.destroy();
  expect(await once(request, 'error')).toMatchObject([{ code: 'ECONNRESET' }]);
  // Jest fails the test if that error is still unhandled by then.
  await nextTurn();
  expect(simulation.swarms).toEqual([]);
});

it('the keeper of secrets answers the next request', async () => {
  const url = new URL('/v1/transit/encrypt/tests', (await keeperVariables()).VAULT_SERVER_URL);
  const client = connect(Number(url.port), url.hostname).end(halfRequest(`PUT ${url.pathname}`));
  await once(client.resume(), 'close');
  const answer = await fetch(url, { method: 'PUT', headers: { Connection: 'close' }, body: '{"plaintext":"key"}' });
  expect(await answer.json()).toEqual({ data: { ciphertext: 'vault:v1:key' } });
});
