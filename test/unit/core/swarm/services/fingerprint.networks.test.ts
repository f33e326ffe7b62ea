import { driftLines } from '../../../../../core/compose/diff/describe';
import type { ApiNetwork } from '../../../../../core/docker/types';
import { fingerprintNetwork } from '../../../../../core/swarm/releases/fingerprint';

describe('the fingerprint of a network', () => {
  const network: ApiNetwork = {
    ...{ Id: 'n1', Name: 'home_front', Driver: 'overlay', Scope: 'swarm', Attachable: false, Ingress: false },
    Labels: { 'com.docker.stack.namespace': 'home' },
    Options: { encrypted: '', 'com.docker.network.driver.overlay.vxlanid_list': '4097' },
    IPAM: { Config: [{ Subnet: '10.0.1.0/24' }] },
  };
  const drift = (change: Partial<ApiNetwork>, subnets = false): string[] => {
    const after = { ...network, ...change };
    return driftLines(
      { networks: { front: fingerprintNetwork(network, subnets) } },
      { networks: { front: fingerprintNetwork(after, subnets) } },
      [],
      [],
    );
  };

  it('covers every setting that a compose file can give it', () => {
    expect(drift({ Attachable: true, Internal: true, Options: {} })).toEqual([
      'networks.front.attachable: true => none (was changed by hand)',
      'networks.front.driver_opts.encrypted: none => "" (was changed by hand)',
      'networks.front.internal: true => none (was changed by hand)',
    ]);
  });

  it('covers subnets that were declared, but none that swarm has chosen', () => {
    const other = {
      Options: { encrypted: '', 'com.docker.network.driver.overlay.vxlanid_list': '4098' },
      IPAM: { Config: [{ Subnet: '10.0.9.0/24' }] },
    };
    expect(drift(other)).toEqual([]);
    expect(drift(other, true)).toEqual([
      'networks.front.subnets: added 10.0.1.0/24; removed 10.0.9.0/24 (was changed by hand)',
    ]);
  });
});
