/** Finds out on the machines whether volumes have any files. */
import { type ApiNode, type ApiVolume } from '../../../../core/docker/types';
import { isConnectionFailure } from '../../../../core/errors';
import { quote } from '../../../../core/ssh/shell';
import { isReady } from '../../../../core/swarm/membership/nodes';
import { isLocal } from '../../../../core/swarm/volumes/local';
import { type ConnectedMachine } from '../../../../operations/access/access';
import { type OperationContext } from '../../../protocol/resource';
import { type RunParts } from '../../../run/run';
import { machineOf } from './pins';

export interface VolumeData {
  /** The nodes on which each volume has files. Volumes without any are missing. */
  filled: ReadonlyMap<string, ApiNode[]>;
  /** The nodes that could not be asked. */
  unknown: ApiNode[];
}

export async function findData(
  volumes: readonly string[],
  nodes: readonly ApiNode[],
  run: RunParts<'access' | 'checked'>,
  context: OperationContext,
): Promise<VolumeData> {
  const filled = new Map<string, ApiNode[]>();
  const answered = new Set<ApiNode>();
  const ask = async (node: ApiNode): Promise<void> => {
    const machine = await machineOf(run, node, context);
    if (!machine) return;
    for (const copy of await machine.api.volumes({ signal: context.signal })) {
      const volume = volumes.find((name) => isCopyOf(name, copy));
      if (volume !== undefined && (await hasFiles(machine, copy, context)))
        filled.set(volume, [...(filled.get(volume) ?? []), node]);
    }
    answered.add(node);
  };
  const ignoreUnreachable = (error: unknown): void => {
    if (!isConnectionFailure(error)) throw error;
  };
  await Promise.all(nodes.filter(isReady).map((node) => ask(node).catch(ignoreUnreachable)));
  return { filled, unknown: nodes.filter((node) => !answered.has(node)) };
}

/** True if a volume on a node has the declared name. The template `data-{{.Task.Slot}}` matches `data-1` and `data-2`. */
function isCopyOf(volume: string, { Name }: ApiVolume): boolean {
  const parts = volume.split(/\{\{.*?\}\}/).map((part) => part.replaceAll(/[^\w-]/g, '\\$&'));
  return new RegExp(`^${parts.join('.+')}$`).test(Name);
}

/**
 * True unless the volume is known to be empty. Files can't be listed if the volume has another driver, or without root's
 * rights.
 */
async function hasFiles({ ssh }: ConnectedMachine, copy: ApiVolume, { signal }: OperationContext): Promise<boolean> {
  if (!isLocal(copy)) return true;
  const command = `find ${quote(copy.Mountpoint)} -mindepth 1 -print -quit`;
  const first = await ssh.run(`reading the volume ${copy.Name}`, command, { signal }).catch(() => undefined);
  signal.throwIfAborted();
  return first !== '';
}
