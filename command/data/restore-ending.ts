/** Words the last lines of `restore --volume`, after which the volume's former node may still be down. */
import { commandLine } from '../../core/command-line';
import { restoreCommand } from '../../core/swarm/data/volumes/advice';
import type { Health } from '../../operations/health/verdict';
import type { Ending } from '../verdict';

/**
 * While a declared node is down, the usual last line says "unhealthy", which would read like a failed restore. Returns
 * a replacement that says that the volume is restored, with the next step: to restore another volume that is on a node
 * that is down, or else to remove those nodes. Returns no replacement if no declared node is down.
 */
export function restoreEnding(
  environment: string,
  volume: string,
  { nodes, services }: Pick<Health, 'nodes' | 'services'>,
): Ending {
  const down = nodes.filter(({ state, isUndeclared }) => state === 'down' && !isUndeclared);
  if (down.length === 0) return {};
  const names = down.map(({ name }) => name).join(', ');
  const otherLostVolume = services.find(({ volumeNode }) => volumeNode === 'down')?.missingVolume;
  const managerHint = down.some(({ role }) => role === 'manager') ? ', keep the number of managers odd' : '';
  const next =
    otherLostVolume === undefined
      ? `take ${names} out of the environment file${managerHint}, and run: ${commandLine('up', environment)}`
      : `restore ${otherLostVolume} too: ${restoreCommand(environment, otherLostVolume)}`;
  return { verdict: `${volume} is restored, and its services run\n  next: ${next}` };
}
