/** What a run that isn't a refresh says of machines that have died since. */
import { warnAboutDownNodes } from '../../../../provider/run/outages/down-nodes';
import { Run } from '../../../../provider/run/run';
import { aNode } from '../../core/swarm/builders';

describe('machines that the swarm sees Down', () => {
  const addresses = { node1: '10.0.0.1', node2: '10.0.0.2', node3: '10.0.0.3' };
  const nodes = [
    aNode({ name: 'node1', address: addresses.node1, role: 'manager' }),
    aNode({ name: 'node2', address: addresses.node2, state: 'down' }),
    aNode({ name: 'node3', address: addresses.node3, state: 'down' }),
    aNode({ name: 'no longer declared', address: '10.0.0.4', state: 'down' }),
  ];
  const run = (): Run => {
    const declared = new Run();
    declared.environment.recordFindings(
      Object.fromEntries(
        Object.entries(addresses).map(([name, address]) => [name, { address, kernelVersion: '6.1.0' }]),
      ),
      [],
    );
    return declared;
  };
  const warningsOf = (of: Run, isRefresh = false): string[] => {
    const warnings: string[] = [];
    warnAboutDownNodes(of, nodes, {
      urn: 'urn:pulumi:test::swarm::swarm:index:Node::node1',
      isRefresh,
      warn: (line) => void warnings.push(line),
    });
    return warnings;
  };

  it('are reported in one line, once', () => {
    const one = run();
    expect(warningsOf(one)).toEqual([
      expect.stringMatching(/^down in the swarm: node2, node3; see why: setup\/command status test$/),
    ]);
    expect(warningsOf(one)).toEqual([]);
  });

  it('are not reported if the run checks them anyway', () => {
    const one = run();
    one.notices.markBusy('node2');
    expect(warningsOf(one)).toEqual([expect.stringContaining('down in the swarm: node3')]);
    expect(warningsOf(run(), true)).toEqual([]);
  });
});
