import { type ApiNode } from '../../../../core/docker/types';
import { type ServicePort } from '../../../../core/hosts/published-ports';
import { assertFiltered } from '../../../../provider/resources/stack/ports';
import { type FilterState } from '../../../../provider/run/checked-resources';
import { Run } from '../../../../provider/run/run';

describe('a port of the routing mesh on 127.0.0.1', () => {
  const port = { published: 3306, protocol: 'tcp', mode: 'ingress', loopback: true } as const;
  const deploy =
    (EngineVersion: string, listed: object[], Hostname = 'n1', Addr = '10.0.0.1') =>
    (): void => {
      const run = new Run();
      run.checked.addPortFilter('n1', {
        rules: { policy: 'closed', allow: [] },
        ports: listed,
      } as unknown as FilterState);
      run.checked.addNode('10.0.0.1', { name: 'n1', connection: { host: '10.0.0.1' } });
      const node = { Description: { Hostname, Engine: { EngineVersion } }, Status: { Addr } } as ApiNode;
      assertFiltered('shop', [{ ...port, service: 'shop_db' } as ServicePort], [node], run);
    };

  it('is closed by a declared node whose host name has changed, but not by an undeclared node', () => {
    expect(deploy('29.7.1', [], 'localhost')).not.toThrow();
    expect(deploy('29.7.1', [], 'stranger', '10.0.0.2')).toThrow('stranger would not close it');
  });

  it('has to be known to the rules by its number from Docker 29.8, which also publishes it over IPv6', () => {
    expect(deploy('29.7.1', [])).not.toThrow();
    expect(deploy('29.8.0', [])).toThrow('the nodes have no firewall rule to close it');
    expect(deploy('29.8.0', [port])).not.toThrow();
  });
});
