/** Creates a node's volume again, as Docker can't change its driver or options. */
import { ApiError } from '../../core/docker/engine-api';
import type { ApiVolume } from '../../core/docker/types';
import { isOfTask } from '../../core/swarm/data/volumes/options';
import type { ConnectedMachine } from '../access/access';
import { ignoreNotFound } from '../access/services';
import { type Observation, waitUntil } from '../access/wait';
import type { StepContext } from '../context';

/** Time for swarm to let go of the containers of stopped tasks. */
const FREE_SECONDS = 30;

/**
 * Removes a volume whose services are stopped, and creates its successor. The caller has made sure that the volume has
 * no files of its own.
 * @param successor default: the next task creates the volume
 */
export async function recreateVolume(
  { api, name: machine }: ConnectedMachine,
  volume: string,
  successor: Omit<ApiVolume, 'Mountpoint'> | undefined,
  context: StepContext,
): Promise<void> {
  const { signal } = context;
  context.status(`creating the volume ${volume} again on ${machine}`);
  const wait = {
    machine,
    step: `the volume ${volume} to be free`,
    limitSeconds: FREE_SECONDS,
    fix: `find its containers with \`docker ps --all --filter volume=${volume}\`, remove them, then run it again`,
  };
  await waitUntil(wait, context, async (): Promise<Observation<true>> => {
    try {
      // Docker keeps a volume while any container has it, and swarm keeps the containers of ended tasks.
      const containers = await api.allContainers({ volume: [volume] }, { signal });
      for (const { Id } of containers.filter(isOfTask)) await api.containerRemove(Id, { signal }).catch(ignoreNotFound);
      await api.volumeRemove(volume, { signal }).catch(ignoreNotFound);
      return { done: true };
    } catch (error) {
      // A container is still running, or swarm is just removing it.
      if (error instanceof ApiError && error.status === 409) return { pending: error.parts.cause };
      throw error;
    }
  });
  if (successor) await api.volumeCreate(successor, { signal });
}
