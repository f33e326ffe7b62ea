import { commandLine } from '../../../core/command-line';
import { type ApiNode } from '../../../core/docker/types';
import { environmentOf } from '../../../core/state/urn';
import { addressOf } from '../../../core/swarm/nodes';
import { type OperationContext } from '../../protocol/resource';
import { type RunParts } from '../run';

/**
 * Warns about machines that are Down in the swarm although this run does not touch them: their state is from an earlier
 * run, so nothing else would report them. Each machine is reported once, from node lists that are read anyway.
 */
export function warnAboutDownNodes(
  run: RunParts<'environment' | 'notices'>,
  nodes: readonly ApiNode[],
  { isRefresh, urn, warn }: Pick<OperationContext, 'isRefresh' | 'urn' | 'warn'>,
): void {
  // A refresh shows the state of every node anyway.
  if (isRefresh) return;
  const dead = nodes
    .filter(({ Status }) => Status.State === 'down')
    .flatMap((node) => run.environment.machineAt(addressOf(node)) ?? [])
    .filter((name) => run.notices.shouldReportDown(name))
    .sort();
  if (dead.length === 0) return;
  warn(`down in the swarm: ${dead.join(', ')}; see why: ${commandLine('status', environmentOf(urn))}`);
}
