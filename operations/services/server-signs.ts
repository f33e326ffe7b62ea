/** Looks into the container of a first task for signs of a database's server. This also reaches remote volumes. */
import type { EngineApi } from '../../core/docker/engine-api';
import type { ApiNode } from '../../core/docker/types';
import { serviceNamed } from '../../core/swarm/data/inventory';
import type { DatabaseFolder, FirstTask, SetUp } from '../../core/swarm/releases/history';
import type { SwarmSnapshot } from '../../core/swarm/services/replicas';
import { hasNewServerFiles, hasServerProcess, pathsOfSigns } from '../../core/swarm/services/rollout/server-signs';
import { successorsOf } from '../../core/swarm/services/rollout/set-up';
import { reportsEmptyFolder, SET_UP_LOG_LINES } from '../../core/swarm/services/rollout/set-up-log';
import { runningTasks } from '../../core/swarm/services/running-tasks';
import { ignoreNotFound } from '../access/services';
import { onNode } from '../health/network/routes';
import { type Investigation, lastLogLines } from './diagnose';

/** Goes by its processes, or by its files if it has ended or its node lacks `ps`. @returns undefined if they can't tell */
export function showsServer(
  { first, setUp, node }: { first: FirstTask; setUp: SetUp; node: ApiNode },
  swarm: SwarmSnapshot,
  access: Pick<Investigation, 'onManager' | 'machineOf' | 'signal'>,
): Promise<boolean | undefined> {
  const task = swarm.tasks.find(({ ID }) => ID === first.id);
  const successors = successorsOf(first, setUp, swarm);
  const since = Date.parse((task ?? serviceNamed(setUp.service, swarm))?.CreatedAt ?? '');
  return onNode(node, access, async ({ api }, signal) => {
    const [running] = runningTasks(task ? [task] : [], [node]);
    const names = running && (await api.processNames(running.container, { signal }).catch(() => undefined));
    if (names) return hasServerProcess(names);
    // Swarm soon removes the containers of a crash loop. The newest one has the same volumes.
    const newest = successors.findLast(({ NodeID }) => NodeID === node.ID);
    const containers = [task, newest].flatMap((one) => one?.Status.ContainerStatus?.ContainerID ?? []);
    const hasFiles = await findServerFiles(api, containers, setUp.folders ?? [], since, signal).catch(() => undefined);
    if (hasFiles === false || running) return hasFiles;
    // The files may be the work of a later task.
    const logs = await Promise.all(successors.map(({ ID }) => lastLogLines(ID, access, SET_UP_LOG_LINES)));
    return logs.some(reportsEmptyFolder) ? false : hasFiles;
  }).catch(() => undefined);
}

/** Asks the first of the containers that still exists. */
async function findServerFiles(
  api: EngineApi,
  containers: readonly string[],
  folders: readonly DatabaseFolder[],
  since: number,
  signal: AbortSignal,
): Promise<boolean | undefined> {
  for (const container of containers) {
    const answers = await Promise.all(
      folders.map(async (folder) => hasNewServerFiles(folder, await readTimes(api, container, folder, signal), since)),
    );
    if (!answers.includes(undefined)) return answers.includes(true);
  }
  return undefined;
}

async function readTimes(
  api: EngineApi,
  container: string,
  folder: DatabaseFolder,
  signal: AbortSignal,
): Promise<Map<string, number>> {
  const times = new Map<string, number>();
  for (const path of pathsOfSigns(folder.path))
    await api.modifiedAt(container, path, { signal }).then((time) => times.set(path, time), ignoreNotFound);
  return times;
}
