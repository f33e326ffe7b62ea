/** A unit test of a program with a swarm, with Pulumi's mocks: npx jest */
'use strict';
const pulumi = require('@pulumi/pulumi');
const { Environment } = require('pulumi-swarm');

/** The outputs that the provider would add to the inputs, as far as the program uses them. */
const OUTPUTS = {
  'swarm:index:HostKey': { hostKey: 'ssh-ed25519 AAAA' },
  'swarm:index:Cluster': { clusterId: 'the-swarm' },
  'swarm:index:Node': { nodeId: 'a-node' },
};

test('the database node joins as a worker with the label that its service needs', async () => {
  const joined = new Map();
  await pulumi.runtime.setMocks({
    newResource: ({ type, name, inputs }) => {
      if (type === 'swarm:index:Node') joined.set(inputs.name, inputs);
      return { id: name, state: { ...inputs, ...OUTPUTS[type] } };
    },
    call: () => ({}),
  });

  const { nodes } = new Environment('shop', {
    machines: { kind: 'existing' },
    ssh: { privateKey: pulumi.secret('the key') },
    nodes: [
      { name: 'front', role: 'manager', address: '192.0.2.1' },
      { name: 'data', role: 'worker', address: pulumi.output('192.0.2.2'), labels: { disk: 'ssd' } },
    ],
  }).outputs;
  await new Promise((resolve) => pulumi.output(nodes).apply(resolve));

  expect(joined.get('data')).toMatchObject({ role: 'worker', address: '192.0.2.2', labels: { disk: 'ssd' } });
});
