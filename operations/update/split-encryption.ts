/**
 * Handles a split during a rolling update: the time in which old and new versions of Docker exchange no traffic on
 * encrypted networks.
 */
import { commandLine } from '../../core/command-line';
import { STACK_LABEL } from '../../core/compose/objects';
import type { ServiceSpec } from '../../core/docker/types';
import { messageOf } from '../../core/errors';
import { grouped } from '../../core/records';
import { currentRelease, historiesAmong, type History } from '../../core/swarm/releases/history';
import { isAnyJob } from '../../core/swarm/services/mode';
import { isEnded } from '../../core/swarm/services/tasks';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import { stackOf, storageOf } from '../../core/swarm/specs';
import { encryptedServices, splitAmong } from '../../core/swarm/split-encryption';
import type { RunOnManager } from '../access/access';
import { readSwarm } from '../access/services';
import type { StepContext } from '../context';
import { readRecords } from '../data/record';
import type { Restart } from '../release/restart';

export async function isSplit(onManager: RunOnManager, { signal }: StepContext): Promise<boolean> {
  return splitAmong(await onManager(({ api }) => api.nodes({}, { signal }))) !== undefined;
}

/**
 * Returns a function that tells which services a drain waits for: the fully replicated ones, but during a split none on
 * an encrypted network. A health check that needs another node can't pass then. Waiting for its service would stop the
 * upgrade, and only the upgrade ends the split.
 */
export async function servicesToAwait(
  fullyReplicated: ReadonlySet<string>,
  onManager: RunOnManager,
  { signal }: StepContext,
): Promise<(snapshot: SwarmSnapshot) => ReadonlySet<string>> {
  const networks = await onManager(({ api }) => api.networks({}, { signal }));
  return ({ nodes, services }) => {
    const cutOff = new Set(splitAmong(nodes) ? encryptedServices(services, networks).map(({ ID }) => ID) : []);
    return new Set([...fullyReplicated].filter((id) => !cutOff.has(id)));
  };
}

const STORES_DATA = 'stores data';

/**
 * Restarts the project's long-running services on encrypted networks. A task that was waiting for its health check when a
 * manager restarted can end up running without an entry in DNS (seen with Docker 29.8.1). Other running services on these
 * networks are only named, with the command that restarts them.
 * @param environment for that command
 */
export async function restartAfterSplit(
  onManager: RunOnManager,
  environment: string,
  restart: (services: Restart) => Promise<unknown>,
  context: StepContext,
): Promise<void> {
  const { signal } = context;
  const { services, tasks } = await readSwarm(onManager, context);
  const [networks, configs] = await onManager(({ api }) =>
    Promise.all([api.networks({}, { signal }), api.configs({ label: [STACK_LABEL] }, { signal })]),
  );
  const histories = historiesAmong(configs);
  const records = [...(await readRecords(onManager, signal)).values()];
  const withData = records.flatMap(({ entries }) => entries.map(({ service }) => service));
  const skipped: string[] = [];
  const due: ServiceSpec[] = [];
  for (const service of encryptedServices(services, networks)) {
    const { ID, Spec } = service;
    if (isAnyJob(Spec)) continue;
    const reason = withData.includes(Spec.Name) ? STORES_DATA : reasonNotToRestart(Spec, histories);
    if (reason === undefined) due.push(Spec);
    else if (tasks.some((task) => task.ServiceID === ID && !isEnded(task)))
      skipped.push(`${Spec.Name} (${reason}): ${commandLine('restart', environment, Spec.Name)}`);
  }
  // All at once, as the health check of one service may need the name of another.
  const restarts = [...grouped(due, (spec) => stackOf(spec) ?? '')].map(async ([stack, specs]) => {
    const names = specs.map(({ Name }) => Name);
    for (const name of names) context.info(`restarting ${name}, as the encrypted networks connect all nodes again`);
    // A failed restart is only a warning, as the engine's change has succeeded.
    await restart({ stack, names }).catch((error: unknown) => {
      signal.throwIfAborted();
      context.warn(messageOf(error));
    });
  });
  await Promise.all(restarts);
  if (skipped.length === 0) return;
  const heading =
    'these services were not restarted after the upgrade, and may be missing from swarm’s DNS; restart any that can’t be reached by name:';
  context.warn([heading, ...skipped.sort()].join('\n  '));
}

/** @param histories the releases of each stack, by the stack's name */
function reasonNotToRestart(
  { Name, Labels, TaskTemplate }: ServiceSpec,
  histories: ReadonlyMap<string, History>,
): string | undefined {
  // The stack's label alone proves nothing: `docker stack deploy` sets it too.
  const history = histories.get(Labels?.[STACK_LABEL] ?? '');
  const isReleased = history && currentRelease(history)?.services.some((spec) => spec.Name === Name);
  if (!isReleased) return 'not in a release of this project';
  // With `none` or `on-failure`, the service may be a migration, which a restart would run again.
  if ((TaskTemplate.RestartPolicy?.Condition ?? 'any') !== 'any') return 'may be a one-time service';
  // A new task could start on another node, without the data. The command `restart` keeps it with its volumes.
  return storageOf(TaskTemplate).length > 0 ? STORES_DATA : undefined;
}
