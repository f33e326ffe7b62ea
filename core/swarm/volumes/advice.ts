/** The commands and settings that messages about volumes recommend. */
import { commandLine, isPackaged, PACKAGE } from '../../command-line';
import type { VolumePolicy } from '../../settings/values';

export function moveCommand(environment: string, volume: string, to = '<node>', from?: string): string {
  return isPackaged()
    ? `npx ${PACKAGE} volumes move ${environment} ${volume}${from ? ` --from ${from}` : ''} --to ${to}`
    : `make volumes ENV=${environment} MOVE=${volume}${from ? ` FROM=${from}` : ''} TO=${to}`;
}

/** Returns the command that makes the copy on a node the live one. */
export function useCopyCommand(environment: string, volume: string): string {
  return moveCommand(environment, volume, '<node>', '<node>');
}

/** Returns the command that removes the old copy on a node, or with `kept`, what restores and moves have kept there. */
export function removeCommand(environment: string, volume: string, node: string, { kept = false } = {}): string {
  return isPackaged()
    ? `npx ${PACKAGE} volumes remove ${environment} ${volume} --node ${node}${kept ? ' --kept' : ''}`
    : `make volumes ENV=${environment} REMOVE=${volume} NODE=${node}${kept ? ' KEPT=1' : ''}`;
}

export function restoreCommand(environment: string, volume: string): string {
  const options = isPackaged() ? `--volume ${volume} --node <node>` : `VOLUME=${volume} NODE=<node>`;
  return `${commandLine('restore', environment)} ${options}`;
}

/** Returns the line of an environment file that sets a volume's policy. */
export function policyLine(volume: string, policy: VolumePolicy): string {
  return `\`volumes: { ${/^[\w.-]+$/.test(volume) ? volume : JSON.stringify(volume)}: ${policy} }\``;
}

/** Returns the ways out for a volume whose node is gone. */
export function lostVolumeFix(environment: string, volume: string): string {
  return (
    `restore the volume (${restoreCommand(environment, volume)}), use a copy that a node has ` +
    `(${useCopyCommand(environment, volume)}), or start empty with ${policyLine(volume, 'disposable')}`
  );
}
