/** Which ports a node would leave open if it came back with its old rules. */
import { portsLeftOpen } from '../../../provider/resources/port-filter/outage';
import { type FilterState } from '../../../provider/run/checked-resources';

const filter = (policy: string, allow: object[], ...ports: object[]): FilterState =>
  ({
    rules: { policy, allow },
    ports: ports.map((port) => ({ published: 80, protocol: 'tcp', mode: 'ingress', ...port })),
  }) as unknown as FilterState;
const from = (...sources: string[]): object[] => [{ port: 80, from: sources }];
const [CLOSED, OPEN] = [filter('closed', []), filter('open', [])];
const LOOPBACK = { loopback: true };

it.each<[string, FilterState, FilterState]>([
  ['a new open port', CLOSED, filter('closed', [{ port: 80 }])],
  ['a port that moves', filter('closed', [{ port: 81 }]), filter('closed', [{ port: 80 }])],
  ['a new port that the policy closes', CLOSED, filter('closed', [], LOOPBACK)],
  ['a new port for some sources', CLOSED, filter('closed', from('members'), {})],
  ['another source', filter('open', from('members'), {}), filter('open', from('members', '10.0.0.1'), {})],
  ['a port that leaves 127.0.0.1', filter('open', [], LOOPBACK), filter('open', from('members'), {})],
])('%s can wait for the node', (_, applied, wanted) => {
  expect(portsLeftOpen(applied, wanted, false)).toEqual([]);
});

it.each<[string, FilterState, FilterState]>([
  ['a new port on 127.0.0.1 without a closed policy', OPEN, filter('open', [], LOOPBACK)],
  ['a port that loses its rule', filter('closed', [{ port: 80 }]), filter('closed', [], {})],
  ['a source less', filter('open', from('members', '10.0.0.1'), {}), filter('open', from('members'), {})],
  ['a new closed port in host mode, which takes IPv6', CLOSED, filter('closed', [], { mode: 'host' })],
])('%s can’t wait', (_, applied, wanted) => {
  expect(portsLeftOpen(applied, wanted, false)).toEqual(wanted.ports);
});

it('a new closed port can’t wait if Docker also publishes the routing mesh over IPv6, but a known one can', () => {
  const wanted = filter('closed', [], {});
  expect([portsLeftOpen(CLOSED, wanted, true), portsLeftOpen(wanted, wanted, true)]).toEqual([wanted.ports, []]);
});
