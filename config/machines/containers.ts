/** Declares containers as machines, and checks their settings. */
import type { MachineDeclaration } from '../../components/machines';
import type { Problem } from '../../core/problem';
import { DATA_ROOT } from '../../core/settings/machines';
import type { EnvironmentFile, NodeEntry } from '../schema';
import { REACH_KEYS } from '../schema/login';
import type { DeclarationContext } from './context';

type ContainerMachines = Extract<EnvironmentFile['machines'], { kind: 'containers' }>;

export function declareContainer(machines: ContainerMachines, { node, ports }: DeclarationContext): MachineDeclaration {
  return { ...machines, name: node.name, ports };
}

export function containerProblems(file: EnvironmentFile): Problem[] {
  const refuse = (paths: readonly string[], reason: string): Problem[] =>
    paths.map((path) => ({ path, message: `is not supported for containers, which ${reason}; remove it` }));
  return [
    ...refuse(loginSettings(file), 'get their address and login when they are created'),
    ...refuse(globalSettings(file), 'share the kernel and the disks of this computer'),
  ];
}

function loginSettings({ ssh, nodes }: EnvironmentFile): string[] {
  return [...Object.keys(ssh).map((key) => `ssh.${key}`), ...nodeSettings(nodes, ['address', ...REACH_KEYS])];
}

/**
 * Lists the settings that would affect this computer, and not only the container. Kernel parameters under `net.` are
 * allowed, as a container has its own.
 */
function globalSettings({ hosts, engine, nodes }: EnvironmentFile): string[] {
  const parameters = Object.keys(hosts.sysctl ?? {}).filter((name) => !name.startsWith('net.'));
  const paths = parameters.map((name) => `hosts.sysctl.${name}`);
  if (hosts.kernelModules?.length) paths.push('hosts.kernelModules');
  if (hosts.nfs) paths.push('hosts.nfs');
  if (hosts.dockerDisk) paths.push('hosts.dockerDisk');
  if ((engine.daemon?.['data-root'] ?? DATA_ROOT) !== DATA_ROOT) paths.push('engine.daemon.data-root');
  return [...paths, ...nodeSettings(nodes, ['dockerDisk'])];
}

/** Lists the paths of these keys in all nodes that have them, such as `nodes[0].address`. */
function nodeSettings(nodes: readonly NodeEntry[], keys: readonly (keyof NodeEntry)[]): string[] {
  return nodes.flatMap((node, index) =>
    keys.filter((key) => node[key] !== undefined).map((key) => `nodes[${index}].${key}`),
  );
}
