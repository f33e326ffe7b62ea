import { withoutMachines } from '../../../core/state/forget';

const urn = (type: string, name: string): string => `urn:pulumi:home::swarm::${type}::${name}`;
const KEY = { urn: urn('swarm:index:KeyPair', 'key'), type: 'swarm:index:KeyPair' };
const INSTANCE = {
  urn: urn('aws:ec2/instance:Instance', 'node1'),
  type: 'aws:ec2/instance:Instance',
  dependencies: [KEY.urn, urn('swarm:index:HostKey', 'node1')],
  propertyDependencies: { keyName: [KEY.urn], userData: [urn('swarm:index:HostKey', 'node1')], tags: null },
};
const HOST_KEY = { urn: urn('swarm:index:HostKey', 'node1'), type: 'swarm:index:HostKey' };
const NODE = {
  urn: urn('swarm:index:Node', 'node1'),
  type: 'swarm:index:Node',
  dependencies: [INSTANCE.urn],
  deletedWith: INSTANCE.urn,
};

describe('a state without its lost machines', () => {
  it('keeps the component Environment, which is the parent of what stays', () => {
    const component = { urn: urn('swarm:index:Environment', 'home'), type: 'swarm:index:Environment', custom: false };
    expect(withoutMachines([component, NODE])).toEqual([component]);
  });

  it('keeps the other resources, without references to removed ones', () => {
    expect(withoutMachines([KEY, HOST_KEY, INSTANCE, NODE])).toEqual([
      KEY,
      { ...INSTANCE, dependencies: [KEY.urn], propertyDependencies: { keyName: [KEY.urn], userData: [], tags: null } },
    ]);
  });
});
