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

/** Lists the settings that would reach beyond a container. Of the kernel's parameters, it only has its own for the network. */
function globalSettings({ hosts, engine, nodes }: EnvironmentFile): string[] {
  const parameters = Object.keys(hosts.sysctl ?? {}).filter((name) => !name.startsWith('net.'));
  const paths = parameters.map((name) => `hosts.sysctl.${name}`);
  if (hosts.kernelModules?.length) paths.push('hosts.kernelModules');
  if (hosts.nfs) paths.push('hosts.nfs');
  if (hosts.dockerDisk) paths.push('hosts.dockerDisk');
  if ((engine.daemon?.['data-root'] ?? DATA_ROOT) !== DATA_ROOT) paths.push('engine.daemon.data-root');
  return [...paths, ...nodeSettings(nodes, ['dockerDisk'])];
}

/** Lists the places where nodes have one of the keys. */
function nodeSettings(nodes: readonly NodeEntry[], keys: readonly (keyof NodeEntry)[]): string[] {
  return nodes.flatMap((node, index) =>
    keys.filter((key) => node[key] !== undefined).map((key) => `nodes[${index}].${key}`),
  );
}
