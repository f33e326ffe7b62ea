/** Lists the ports that the stacks of an environment publish, with the facts that ../ports.ts needs for its rules. */
import { isOpenRegistry } from '../../core/hosts/open-registries';
import type { DeclaredPort } from '../ports';
import { type DeclaredNode, nodesMatching, type ParsedStack } from './checks';

/**
 * Skips a service whose ports depend on outputs. A port in host mode gets the nodes that its service may run on, which
 * are all nodes if the placement depends on outputs.
 */
export function declaredPorts(stacks: readonly ParsedStack[], nodes: readonly DeclaredNode[]): DeclaredPort[] {
  return stacks.flatMap(({ name: stack, model, root }) =>
    Object.entries(model.services).flatMap(([name, service]) => {
      if (service.ports.length === 0 || root.source.dependsOnUnknown(['services', name, 'ports'])) return [];
      const isPlacementKnown = !root.source.dependsOnUnknown(['services', name, 'deploy', 'placement']);
      const possibleNodes = isPlacementKnown ? nodesMatching(service.deploy.placement.constraints, nodes) : nodes;
      const names = possibleNodes.map((node) => node.name);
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
