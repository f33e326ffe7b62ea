/** Names the databases whose set-up no run has seen finish. Their tasks run, and may pass their health checks. */
import { commandLine } from '../../../core/command-line';
import { serviceNamed } from '../../../core/swarm/data/inventory';
import type { History } from '../../../core/swarm/releases/history';
import type { SwarmSnapshot } from '../../../core/swarm/services/replicas';
import { firstTasksOf, mayHaveBegun } from '../../../core/swarm/services/rollout/set-up';
import { isEnded } from '../../../core/swarm/services/tasks';
import type { DeclaredEnvironment } from '../declared';
import type { Finding } from '../findings';

export function setUpFindings(
  { name: environment, stacks, hasPendingRun }: Pick<DeclaredEnvironment, 'name' | 'stacks' | 'hasPendingRun'>,
  histories: ReadonlyMap<string, History>,
  snapshot: SwarmSnapshot,
): Finding[] {
  // Other programs may deploy to this swarm. The new stacks of a killed run aren't in the state.
  const names = hasPendingRun ? [...histories.keys()] : stacks.map(({ name }) => name);
  const setUps = names.flatMap((name) => histories.get(name)?.setUps ?? []);
  return setUps.flatMap((setUp): Finding[] => {
    const { service, folders } = setUp;
    const running = serviceNamed(service, snapshot);
    const tasks = snapshot.tasks.filter((task) => task.ServiceID === running?.ID && task.Status.State === 'running');
    const open = firstTasksOf(setUp, snapshot).filter((first) => !first.isFinished && mayHaveBegun(first, setUp));
    if (!folders || tasks.length === 0 || open.length === 0) return [];
    const hasEnded = open.some(({ id }) => !snapshot.tasks.some((task) => task.ID === id && !isEnded(task)));
    const cause = hasEnded ? 'may be half set up, as its first task has ended' : 'may still be setting up its data';
    return [
      {
        severity: hasEnded ? 'problem' : 'warning',
        kind: 'data',
        services: [service],
        message: `${service}: ${cause}`,
        fix: `to check that: ${commandLine('up', environment, '--refresh')}`,
      },
    ];
  });
}
