/**
 * Keeps idle connections to a service's name alive. They pass IPVS, which forgets them after 900 s, while Linux sends its
 * first keepalive after 7200 s (moby issue 31208). A container doesn't inherit the node's setting.
 */
import { isUserDefined } from '../../compose/swarm-spec';
import type { ServiceSpec } from '../../docker/types';

const SYSCTL = 'net.ipv4.tcp_keepalive_time';

/** An unusual number, to distinguish this default from a value that the user has set. */
const SECONDS = '587';

/** Before Linux 4.5, a network namespace lacks the setting, and a container that asks for it doesn't start. */
export function allowsKeepalive(kernelVersion: string): boolean {
  const [major = 0, minor = 0] = kernelVersion.split('.').map((part) => parseInt(part, 10));
  return major > 4 || (major === 4 && minor >= 5);
}

/** Fingerprints leave the setting out, so a running service only gets it with the next change of its tasks. */
export function withKeepalive(spec: ServiceSpec): ServiceSpec {
  const { ContainerSpec: container, Networks = [] } = spec.TaskTemplate;
  if (!container || !Networks.some(({ Target }) => isUserDefined(Target))) return spec;
  const ContainerSpec = { ...container, Sysctls: { [SYSCTL]: SECONDS, ...container.Sysctls } };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
}

export function withoutKeepalive(spec: ServiceSpec): ServiceSpec {
  const { ContainerSpec: container } = spec.TaskTemplate;
  if (container?.Sysctls?.[SYSCTL] !== SECONDS) return spec;
  const { [SYSCTL]: _, ...own } = container.Sysctls;
  const ContainerSpec = { ...container, Sysctls: Object.keys(own).length > 0 ? own : undefined };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
}
