/** The commands and settings that messages about volumes recommend. */
import { commandLine } from '../../../command-line';
import type { VolumePolicy } from '../../../settings/values';
import { isFolder } from './local';

export function moveCommand(environment: string, volume: string, to = '<node>', from?: string): string {
  return `${commandLine('volumes move', environment, volume)}${from ? ` --from ${from}` : ''} --to ${to}`;
}

/** Returns the command that makes the copy on a node the live one. */
export function useCopyCommand(environment: string, volume: string): string {
  return moveCommand(environment, volume, '<node>', '<node>');
}

/**
 * Returns the command that removes a volume's old copy on a node. With `kept`, it removes the earlier files that
 * restores and moves have set aside there.
 */
export function removeCommand(environment: string, volume: string, node: string, { kept = false } = {}): string {
  return `${commandLine('volumes remove', environment, volume, '--node', node)}${kept ? ' --kept' : ''}`;
}

export function restoreCommand(environment: string, volume: string, node = '<node>'): string {
  return commandLine('restore', environment, '--volume', volume, '--node', node);
}

/** Returns the line of an environment file that sets a volume's policy. */
export function policyLine(volume: string, policy: VolumePolicy): string {
  return `\`volumes: { ${/^[\w.-]+$/.test(volume) ? volume : JSON.stringify(volume)}: ${policy} }\``;
}

/** Returns the line that gives up the files at a path of an image. @param key such as `cache:/data` */
export function sourceLine(stack: string, key: string): string {
  return `\`'${key}': source\` under stacks.${stack}.mounts`;
}

/** Returns the ways out for a volume whose node is gone. */
export function lostVolumeFix(environment: string, volume: string): string {
  const copy = isFolder(volume)
    ? folderMove(volume)
    : `use a copy that a node has (${useCopyCommand(environment, volume)})`;
  return `restore its backup if it has one (${restoreCommand(environment, volume)}), ${copy}, or start empty with ${policyLine(volume, 'disposable')}`;
}

/** Returns how a service that is pinned to a folder gets to another node. */
export function folderMove(folder: string): string {
  return `copy ${folder} to another node, and give its service a constraint for that node`;
}

/** Returns the edit of a compose file with which the declared volume `to` uses the existing volume `from`. */
export function namingLine(from: { volume: string; hasDevice: boolean }, to: { stack: string; key: string }): string {
  const driver = from.hasDevice ? ' and its former `driver_opts`' : '';
  return `set \`name: ${from.volume}\`${driver} under volumes.${to.key} in the compose file of ${to.stack}`;
}
