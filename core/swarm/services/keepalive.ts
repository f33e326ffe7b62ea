/**
 * Keeps idle connections to a service's name alive, by a sysctl in each container that lets TCP keepalives start after
 * 587 s. Such connections pass swarm's load balancer IPVS, which forgets them after 900 s, while Linux by default sends
 * its first keepalive after 7200 s (moby issue 31208). A container doesn't inherit the node's setting.
 */
import { isUserDefined } from '../../compose/swarm-spec';
import type { ServiceSpec } from '../../docker/types';

const SYSCTL = 'net.ipv4.tcp_keepalive_time';

/** An unusual number, to distinguish this default from a value that the user has set. */
const SECONDS = '587';

/** Before Linux 4.5, a network namespace lacks the setting, and a container that asks for it doesn't start. */
export function allowsKeepalive(kernelVersion: string): boolean {
  const [major = 0, minor = 0] = kernelVersion.split('.').map((number) => parseInt(number, 10));
  return major > 4 || (major === 4 && minor >= 5);
}

/**
 * Adds the sysctl to a service on a user-defined network, unless the user has set it. Fingerprints leave it out, so a
 * running service only gets it with the next change of its tasks.
 */
export function withKeepalive(spec: ServiceSpec): ServiceSpec {
  const { ContainerSpec: container, Networks = [] } = spec.TaskTemplate;
  if (!container || !Networks.some(({ Target }) => isUserDefined(Target))) return spec;
  const ContainerSpec = { ...container, Sysctls: { [SYSCTL]: SECONDS, ...container.Sysctls } };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
}

export function withoutKeepalive(spec: ServiceSpec): ServiceSpec {
  const { ContainerSpec: container } = spec.TaskTemplate;
  if (container?.Sysctls?.[SYSCTL] !== SECONDS) return spec;
  const { [SYSCTL]: _, ...userSysctls } = container.Sysctls;
  const ContainerSpec = { ...container, Sysctls: Object.keys(userSysctls).length > 0 ? userSysctls : undefined };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
}
