/** Finds services that expect Docker's socket to show all containers, as it does under docker compose. */
import { page } from '../../command-line';
import type { ServiceModel, StackModel } from '../model';
import type { Cursor } from '../yaml/cursor';
import type { ComposeProblem } from '../yaml/source';

const ONE_NODE = 'Docker’s socket only shows the containers of its own node';

/** @param nodes how many the swarm has */
export function socketWarnings({ model, root }: { model: StackModel; root: Cursor }, nodes: number): ComposeProblem[] {
  if (nodes < 2) return [];
  return Object.entries(model.services).flatMap(([name, service]) => {
    if (root.source.dependsOnUnknown(['services', name, 'deploy']) || hasChosenNode(service)) return [];
    const at = root.at('services').at(name);
    return Object.entries({ volumes: socketWarning(service), labels: labelWarning(service) }).flatMap(
      ([key, message]) => (message === undefined ? [] : at.at(key).problem(message)),
    );
  });
}

/** Whoever names a node can put the proxy and its services together. */
function hasChosenNode({ deploy }: ServiceModel): boolean {
  return deploy.placement.constraints.some((constraint) => /^node\.(id|hostname|labels\.\S+?)\s*==/.test(constraint));
}

function socketWarning({ volumes, deploy, command, environment }: ServiceModel): string | undefined {
  if (!volumes.some(({ type, source }) => type === 'bind' && source?.endsWith('/docker.sock'))) return undefined;
  const onManager = '`deploy: { placement: { constraints: [node.role == manager] } }`';
  const settings = [...(command ?? []), ...Object.keys(environment)].join(' ');
  // Traefik 2 has `providers.docker.swarmMode`.
  if (/providers[._]docker/i.test(settings) && !/providers[._](docker[._])?swarm/i.test(settings))
    return `${ONE_NODE}, so Traefik answers 404 for the others; write \`providers.swarm\` for \`providers.docker\`, and add ${onManager} (${recipe()})`;
  if (deploy.mode.startsWith('global') || deploy.placement.constraints.length > 0) return undefined;
  return `${ONE_NODE}; to run on each node, add \`deploy: { mode: global }\`, or if the program knows swarm, ${onManager}`;
}

function labelWarning({ labels, deploy }: ServiceModel): string | undefined {
  const hasRoute = (all: object): boolean => Object.keys(all).some((key) => /^traefik\.(http|tcp|udp)\./.test(key));
  if (!hasRoute(labels) || hasRoute(deploy.labels) || deploy.mode === 'global') return undefined;
  return `Traefik doesn’t see these labels from another node; move them to deploy.labels, with \`traefik.http.services.<name>.loadbalancer.server.port\` (${recipe()})`;
}

function recipe(): string {
  return page('https.md#traefik');
}
