import type { ServiceSpec } from '../../../../../core/docker/types';
import { fingerprintService } from '../../../../../core/swarm/releases/fingerprint';
import { allowsKeepalive, withKeepalive } from '../../../../../core/swarm/services/keepalive';
import { aService } from '../builders';

const SYSCTL = 'net.ipv4.tcp_keepalive_time';

function spec(network: string, Sysctls?: Record<string, string>): ServiceSpec {
  return {
    ...aService().Spec,
    TaskTemplate: { ContainerSpec: { Image: 'a', Sysctls }, Networks: [{ Target: network }] },
  };
}

const secondsOf = (given: ServiceSpec): string | undefined =>
  withKeepalive(given).TaskTemplate.ContainerSpec?.Sysctls?.[SYSCTL];

describe('the keepalive', () => {
  it('is set on overlay networks, unless the service has its own', () => {
    const specs = [spec('home_default'), spec('home_default', { [SYSCTL]: '60' }), spec('host')];
    expect(specs.map(secondsOf)).toEqual(['587', '60', undefined]);
  });

  it.each([undefined, { 'net.core.somaxconn': '9' }])('is no change of a service with the sysctls %j', (own) => {
    const before = spec('home_default', own);
    expect(fingerprintService(withKeepalive(before), {})).toEqual(fingerprintService(before, {}));
  });

  it('needs Linux 4.5', () => {
    const kernels = ['3.16.85+', '4.4.0-210-generic', '4.14.180-178', '6.1.0-13-arm64', ''];
    expect(kernels.map(allowsKeepalive)).toEqual([false, false, true, true, false]);
  });
});
