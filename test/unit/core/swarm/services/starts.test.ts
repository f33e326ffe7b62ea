import * as fc from 'fast-check';
import { serverFault } from '../../../../../core/swarm/releases/servers';
import { startOf, unmetReservations } from '../../../../../core/swarm/releases/starts';
import { parseListeners } from '../../../../../operations/tunnel/container-port';
import { aNode, aService } from '../builders';

it('reservations are refused exactly if placing the replicas one by one fails', async () => {
  const amount = fc.integer({ min: 1, max: 12 });
  await fc.assert(
    fc.property(fc.array(amount, { minLength: 1 }), amount, amount, (sizes, MemoryBytes, Replicas) => {
      const nodes = sizes.map((size, index) => {
        const node = aNode({ name: `node${index}` });
        return { ...node, Description: { ...node.Description, Resources: { MemoryBytes: size } } };
      });
      const { Spec } = aService({ mode: { Replicated: { Replicas } } });
      Spec.TaskTemplate.Resources = { Reservations: { MemoryBytes } };
      let left = Replicas;
      for (const size of sizes) for (let free = size; free >= MemoryBytes; free -= MemoryBytes) left--;
      const swarm = { nodes, services: [], tasks: [] };
      expect(unmetReservations(startOf(Spec, swarm, false), swarm, [])).toHaveLength(left > 0 ? 1 : 0);
    }),
    { seed: 1 },
  );
});

it.each([
  ['all addresses', '00000000:0050', undefined],
  ['all addresses of IPv6', `${'0'.repeat(32)}:0050`, undefined],
  ['its address in the mesh', '0500000A:0050', undefined],
  ['its second port', '00000000:01BB', undefined],
  ['another network', '0501000A:0050', 'but not on all of its addresses'],
  ['loopback', '0100007F:0050', 'but only on loopback'],
  ['another port', '00000000:0BB8', 'not on 80'],
])('a published server that listens on %s', (_, socket, cause) => {
  const service = { ...aService({}), Endpoint: undefined };
  service.Spec.EndpointSpec = {
    Ports: [80, 443].map((port) => ({ TargetPort: port, PublishedPort: port, Protocol: 'tcp' })),
  };
  const listeners = parseListeners(`0: ${socket} 00000000:0000 0A 0:0`);
  const reading = { node: 'node1', meshAddress: '10.0.0.5', listeners, answers: new Map() };
  expect(serverFault(service, [], reading, new Set())?.cause.split(', ')[1]).toBe(cause);
});
