import * as pulumi from '@pulumi/pulumi';
import { ComposeStack, Environment, type EnvironmentArgs } from '../../../environment';
import { record } from '../../support/record';

const onAws = (port: number): EnvironmentArgs => ({
  machines: {
    kind: 'aws',
    region: 'us-east-1',
    zones: ['a'],
    sshFrom: ['11.0.0.7/32'],
    publish: [{ port }],
    loadBalancer: true,
  },
  nodes: [{ name: 'one', role: 'manager', zone: 'a' }],
  stacks: { app: { compose: { services: { web: { image: 'web:1', ports: [`${port}:80`] } } } } },
});

describe.each(['protect', 'retainOnDelete'] as const)('%s', (option) => {
  it('keeps the machines, the swarm and the stacks of an environment, and nothing that goes with a port', async () => {
    const before = await record(() => new Environment('shop', onAws(8081), { [option]: true }));
    const after = await record(() => new Environment('shop', onAws(8082), { [option]: true }));
    for (const id of ['ec2/instance:Instance shop-one', 'Cluster shop', 'Node shop-one', 'Stack shop-app'])
      expect(before.get(id)[option]).toBe(true);
    const deleted = before.registrations.filter(({ id }) => !after.ids.includes(id));
    // Two rules, a listener, a target group with its attachment, and a claim.
    expect(deleted.map((resource) => resource[option])).toEqual(Array(6).fill(undefined));
  });

  it('reaches the user’s own children of an environment, unless they opt out', async () => {
    const recording = await record(() => {
      const parent = new Environment('shop', onAws(8081), { [option]: true });
      const args = { ...parent.target, compose: { services: { web: { image: 'web:1' } } } };
      new ComposeStack('kept', args, { parent });
      new ComposeStack('trial', args, { parent, [option]: false });
      new pulumi.ComponentResource('my:index:Part', 'own', {}, { parent });
    });
    const options = ['Stack kept', 'Stack trial', 'Part own'].map((id) => recording.get(id)[option]);
    expect(options).toEqual([true, undefined, true]);
  });
});

it('a protected stack needs all that goes with its port, so that no destroy deletes it', async () => {
  const recording = await record(() => new Environment('shop', onAws(8081), { protect: true }));
  const needed = recording.registrations.filter(({ protect }) => protect).flatMap(({ dependsOn }) => dependsOn);
  const ofPort = recording.ids.filter((id) => id.includes('8081'));
  expect(ofPort).toHaveLength(6);
  expect(needed).toEqual(expect.arrayContaining(ofPort));
});
