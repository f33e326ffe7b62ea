/** Ends the restore of one volume, whose former node may still be down. */
import { commandLine } from '../../core/command-line';
import { restoreCommand } from '../../core/swarm/data/volumes/advice';
import type { Health } from '../../operations/health/verdict';
import type { Ending } from '../verdict';

/** A node that is down keeps the environment unhealthy, which must not read like a failure of the restore. */
export function restoreEnding(
  environment: string,
  volume: string,
  { nodes, services }: Pick<Health, 'nodes' | 'services'>,
): Ending {
  const down = nodes.filter(({ state, isUndeclared }) => state === 'down' && !isUndeclared);
  if (down.length === 0) return {};
  const names = down.map(({ name }) => name).join(', ');
  const waiting = services.find(({ volumeNode }) => volumeNode === 'down')?.missingVolume;
  const odd = down.some(({ role }) => role === 'manager') ? ', keep the number of managers odd' : '';
  const next =
    waiting === undefined
      ? `take ${names} out of the environment file${odd}, and run: ${commandLine('up', environment)}`
      : `restore ${waiting} too: ${restoreCommand(environment, waiting)}`;
  return { verdict: `${volume} is restored, and its services run\n  next: ${next}` };
}
