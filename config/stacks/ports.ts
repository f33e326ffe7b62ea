/** Lists the ports that the stacks of an environment publish, with what their rules depend on. */
import { isOpenRegistry } from '../../core/hosts/open-registries';
import type { DeclaredPort } from '../ports';
import { type DeclaredNode, nodesMatching, type ParsedStack } from './checks';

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
