/**
 * Warns of services that expect Docker's socket to show all containers, as it does under docker compose. In a swarm,
 * the socket only shows the containers of its own node. The usual case is Traefik, which finds its routes there.
 */
import { page } from '../../command-line';
import type { ServiceModel, StackModel } from '../model';
import type { Cursor } from '../yaml/cursor';
import type { ComposeProblem } from '../yaml/source';

const ONE_NODE = 'Docker’s socket only shows the containers of its own node';

/** @param nodes the number of nodes in the swarm */
export function socketWarnings({ model, root }: { model: StackModel; root: Cursor }, nodes: number): ComposeProblem[] {
  if (nodes < 2) return [];
  const warnings: ComposeProblem[] = [];
  for (const [name, service] of Object.entries(model.services)) {
    if (root.source.dependsOnUnknown(['services', name, 'deploy']) || hasChosenNode(service)) continue;
    const at = root.at('services').at(name);
    const messages = { volumes: socketWarning(service), labels: labelWarning(service) };
    for (const [key, message] of Object.entries(messages))
      if (message !== undefined) warnings.push(at.at(key).problem(message));
  }
  return warnings;
}

/**
 * True if a constraint selects nodes by id, host name or label. Such a service gets no warning, as the user may have
 * put the proxy and its services on the same node.
 */
function hasChosenNode({ deploy }: ServiceModel): boolean {
  return deploy.placement.constraints.some((constraint) => /^node\.(id|hostname|labels\.\S+?)\s*==/.test(constraint));
}

/**
 * Warns of a service that mounts the socket, if it is Traefik without its swarm mode, or if it may run on any node: it
 * is neither global nor constrained.
 */
function socketWarning({ volumes, deploy, command, environment }: ServiceModel): string | undefined {
  if (!volumes.some(({ type, source }) => type === 'bind' && source?.endsWith('/docker.sock'))) return undefined;
  const onManager = '`deploy: { placement: { constraints: [node.role == manager] } }`';
  const settings = [...(command ?? []), ...Object.keys(environment)].join(' ');
  const usesDockerProvider = /providers[._]docker/i.test(settings);
  // Traefik 2 has `providers.docker.swarmMode` instead of `providers.swarm`.
  const usesSwarmMode = /providers[._](docker[._])?swarm/i.test(settings);
  if (usesDockerProvider && !usesSwarmMode)
    return `${ONE_NODE}, so Traefik answers 404 for the others; write \`providers.swarm\` for \`providers.docker\`, and add ${onManager} (${recipe()})`;
  if (deploy.mode.startsWith('global') || deploy.placement.constraints.length > 0) return undefined;
  return `${ONE_NODE}; to run on each node, add \`deploy: { mode: global }\`, or if the program knows swarm, ${onManager}`;
}

/** Warns of Traefik routes that are only in the labels of the containers, unless the service runs on every node. */
function labelWarning({ labels, deploy }: ServiceModel): string | undefined {
  const hasRoute = (all: object): boolean => Object.keys(all).some((key) => /^traefik\.(http|tcp|udp)\./.test(key));
  if (!hasRoute(labels) || hasRoute(deploy.labels) || deploy.mode === 'global') return undefined;
  return `Traefik doesn’t see these labels from another node; move them to deploy.labels, with \`traefik.http.services.<name>.loadbalancer.server.port\` (${recipe()})`;
}

function recipe(): string {
  return page('https.md#traefik');
}
