/** Lists the ports that the stacks of an environment publish, with what their rules depend on. */
import type { PortModel, ServiceModel } from '../../core/compose/model';
import type { DeclaredPort } from '../ports';
import { type DeclaredNode, nodesMatching, type ParsedStack } from './checks';

/** The image of CNCF Distribution, under its names on Docker Hub and in mirrors, and the port that it listens on. */
const REGISTRY = { image: /(^|\/)(registry|distribution)(:[^/]*|@.*)?$/, port: 5000 };

export function declaredPorts(stacks: readonly ParsedStack[], nodes: readonly DeclaredNode[]): DeclaredPort[] {
  return stacks.flatMap(({ name: stack, model, root }) =>
    Object.entries(model.services).flatMap(([name, service]) => {
      if (service.ports.length === 0 || root.source.dependsOnUnknown(['services', name, 'ports'])) return [];
      const isPlaced = !root.source.dependsOnUnknown(['services', name, 'deploy', 'placement']);
      const possible = isPlaced ? nodesMatching(service.deploy.placement.constraints, nodes) : nodes;
      const names = possible.map((node) => node.name);
      return service.ports.map((port) => ({
        ...port,
        stack,
        service: `${stack}_${name}`,
        nodes: port.mode === 'host' ? names : undefined,
        isOpenRegistry: isOpenRegistry(port, service),
      }));
    }),
  );
}

/** True if a port leads to an image registry that asks for no login. */
export function isOpenRegistry({ target }: PortModel, service: ServiceModel): boolean {
  return target === REGISTRY.port && REGISTRY.image.test(service.image) && !mayAskForLogin(service);
}

/** A login is set in variables, or in a configuration file that the service is given. */
function mayAskForLogin({ environment, configs, secrets, volumes }: ServiceModel): boolean {
  const files = [...configs, ...secrets, ...volumes].map(({ target }) => target);
  return (
    Object.keys(environment).some((name) => name.startsWith('REGISTRY_AUTH')) ||
    files.some((file) => /^\/etc\/(docker\/registry|distribution)\b/.test(file))
  );
}
