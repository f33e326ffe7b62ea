/**
 * Decides which old ports and services a stack keeps until the proxies serve its new sites, so that clients can reach
 * it all the time. The proxies are deployed after the stack, and a run may fail in between.
 *
 * For example, `web` gives up port 80 and gets a site. Its release keeps 80 as an "interim port", which the release of
 * the proxies then takes. Or `web` is renamed, and stays beside its successor as an "interim service" while the site
 * still leads to it.
 */
import type { StackModel } from '../compose/model';
import type { ApiPort, ApiService, ServiceSpec } from '../docker/types';
import { type LabelledRoute, targetOf } from './route-labels';
import { HTTPS_STACK } from './sites';

/**
 * On an interim service, this label has the value {@link WHOLE_SERVICE}. On a service with interim ports, it has the
 * {@link DeclaredFields} as JSON, from which the declared spec is restored.
 */
const INTERIM_LABEL = 'pulumi-swarm.interim';
const WHOLE_SERVICE = 'service';

/** The fields of a spec that interim ports change. */
type DeclaredFields = Pick<ServiceSpec, 'EndpointSpec' | 'UpdateConfig' | 'RollbackConfig'>;

export interface SiteChange {
  /** The routes of the proxies that run. */
  served: readonly LabelledRoute[];
  /** The routes that the proxies will have after this run. */
  declared: readonly LabelledRoute[];
  /** The declared stacks by name, including the proxies. */
  stacks: Readonly<Record<string, StackModel>>;
  /** The ports that weren't open to all in the stack's last release, such as `8080/tcp`. Default: unknown. */
  privatePorts?: readonly string[];
}

export interface InterimPlan {
  /** The declared services, with their interim ports. */
  specs: ServiceSpec[];
  /** Names of the services that stay although they are no longer declared, unless they are in the way of a new one. */
  services: string[];
}

/**
 * Plans the interim ports and services of one stack's release.
 * @param specs the declared services of the stack
 * @param running the services of the stack before its release
 */
export function planInterim(
  specs: readonly ServiceSpec[],
  running: readonly ServiceSpec[],
  { served, declared, stacks, privatePorts }: SiteChange,
): InterimPlan {
  // Routes that are new, or get another target.
  const pendingRoutes = declared.filter(
    (route) => !served.some((old) => isSameUrl(old, route) && targetOf(old) === targetOf(route)),
  );
  const getsSite = ({ Name }: ServiceSpec): boolean => pendingRoutes.some(({ service }) => service === Name);
  const stackGetsSite = specs.some(getsSite);
  /**
   * True if a running port stays. Only a TCP port that the stack gives up can stay.
   * @param awaitsSite true if the port's service gets a site; for a removed service, if any service of the stack does
   */
  const keepsPort = (port: ApiPort, awaitsSite: boolean): boolean => {
    if (port.Protocol !== 'tcp' || specs.some((spec) => publishes(spec, port))) return false;
    const [nextStack] = Object.entries(stacks).find(([, model]) => declares(model, port)) ?? [];
    // No stack takes the port: it stays until the site replaces it, unless swarm has chosen its number.
    if (nextStack === undefined) return awaitsSite && port.PublishedPort !== undefined;
    // A private port never stays, as it already has the firewall rule of the stack that takes it.
    if (privatePorts?.includes(`${port.PublishedPort}/tcp`)) return false;
    const isKnownPublic = privatePorts !== undefined;
    const isInMesh = port.PublishMode !== 'host';
    // Another of the user's stacks takes the port in its own release, and gives it back if that fails. Until then, a
    // port in the routing mesh stays for the site, unless it may have been private.
    if (nextStack !== HTTPS_STACK) return awaitsSite && isKnownPublic && isInMesh;
    // The proxies take the port. It only stays if they are deployed after this stack: they wait for the stacks of their
    // sites, and for a stack that has their port in the routing mesh.
    return pendingRoutes.length > 0 && (stackGetsSite || isInMesh);
  };
  const losesSite = ({ Name }: ServiceSpec): boolean =>
    served.some((old) => old.service === Name && pendingRoutes.some((route) => isSameUrl(old, route)));
  const dropped = running.filter(({ Name }) => !specs.some((spec) => spec.Name === Name));
  return {
    specs: specs.map((spec) => {
      const old = running.find(({ Name }) => Name === spec.Name);
      if (!old) return spec;
      const ports = portsOf(old).filter((port) => keepsPort(port, getsSite(spec)) && canPublish(spec, old, port));
      return ports.length > 0 ? withInterimPorts(spec, ports) : spec;
    }),
    services: dropped
      .filter((old) => losesSite(old) || portsOf(old).some((port) => keepsPort(port, stackGetsSite)))
      .map(({ Name }) => Name),
  };
}

/**
 * True if the new spec can still publish an old port. The routing mesh needs a virtual address, which `dnsrr` lacks. In
 * mode host, the service must not get more replicas, as they might find no node with a free port.
 */
function canPublish({ EndpointSpec, Mode }: ServiceSpec, old: ServiceSpec, { PublishMode }: ApiPort): boolean {
  if (PublishMode !== 'host') return EndpointSpec?.Mode !== 'dnsrr';
  return (Mode.Replicated?.Replicas ?? 1) <= (old.Mode.Replicated?.Replicas ?? 1);
}

function withInterimPorts(spec: ServiceSpec, ports: readonly ApiPort[]): ServiceSpec {
  const { EndpointSpec, UpdateConfig, RollbackConfig } = spec;
  const declared: DeclaredFields = { EndpointSpec, UpdateConfig, RollbackConfig };
  return {
    ...spec,
    Labels: { ...spec.Labels, [INTERIM_LABEL]: JSON.stringify(declared) },
    EndpointSpec: { ...EndpointSpec, Ports: [...portsOf(spec), ...ports] },
    // A new task can't start while the old one has the port of its node.
    ...(ports.some(({ PublishMode }) => PublishMode === 'host') && {
      UpdateConfig: UpdateConfig && { ...UpdateConfig, Order: 'stop-first' },
      RollbackConfig: RollbackConfig && { ...RollbackConfig, Order: 'stop-first' },
    }),
  };
}

/** Returns the spec as its stack declares it. */
export function withoutInterimPorts(spec: ServiceSpec): ServiceSpec {
  const { [INTERIM_LABEL]: declared = WHOLE_SERVICE, ...Labels } = spec.Labels ?? {};
  if (declared === WHOLE_SERVICE) return spec;
  const { EndpointSpec, UpdateConfig, RollbackConfig } = JSON.parse(declared) as DeclaredFields;
  return { ...spec, Labels, EndpointSpec, UpdateConfig, RollbackConfig };
}

/** Returns a running service without its interim ports. */
export function withDeclaredPorts(service: ApiService): ApiService {
  const Spec = withoutInterimPorts(service.Spec);
  return Spec === service.Spec ? service : { ...service, Spec, Endpoint: undefined };
}

/** Returns the spec with the interim ports that `former` had. */
export function withInterimPortsOf(former: ServiceSpec, spec: ServiceSpec): ServiceSpec {
  return withInterimPorts(withoutInterimPorts(spec), interimPorts(former));
}

export function asInterimService(spec: ServiceSpec): ServiceSpec {
  return { ...spec, Labels: { ...spec.Labels, [INTERIM_LABEL]: WHOLE_SERVICE } };
}

export function isInterimService({ Labels }: ServiceSpec): boolean {
  return Labels?.[INTERIM_LABEL] === WHOLE_SERVICE;
}

/** Lists the ports that a service publishes although its stack no longer declares them. */
export function interimPorts(spec: ServiceSpec): ApiPort[] {
  if (isInterimService(spec)) return portsOf(spec);
  const declared = withoutInterimPorts(spec);
  return portsOf(spec).filter((port) => !publishes(declared, port));
}

export function publishes(spec: ServiceSpec, { PublishedPort, Protocol }: ApiPort): boolean {
  return portsOf(spec).some((port) => port.PublishedPort === PublishedPort && port.Protocol === Protocol);
}

function declares({ services }: StackModel, { PublishedPort, Protocol }: ApiPort): boolean {
  return Object.values(services).some(({ ports }) =>
    ports.some(({ published, protocol }) => published === PublishedPort && protocol === Protocol),
  );
}

function portsOf({ EndpointSpec }: ServiceSpec): ApiPort[] {
  return EndpointSpec?.Ports ?? [];
}

function isSameUrl(one: LabelledRoute, other: LabelledRoute): boolean {
  return one.name === other.name && one.path === other.path;
}
