/** Removes what a guest's application has left in the swarm and on the nodes, once its services are gone. */
import type { ApiNode } from '../../core/docker/types';
import { firstLineOf, withFix } from '../../core/errors';
import { type Leftovers, leftoversOf } from '../../core/swarm/data/guest-leftovers';
import { type GuestRecord, isSameApplication } from '../../core/swarm/guests';
import { isManager, isReady, nameOf } from '../../core/swarm/nodes';
import { RELEASE_LABEL } from '../../core/swarm/releases/history';
import { neededImages } from '../../core/swarm/releases/unused';
import { DEFAULT_CONVERGE_SECONDS } from '../access/limits';
import { onNode } from '../access/on-node';
import { readSwarm } from '../access/services';
import { type Observation, waitUntil } from '../access/wait';
import type { StepContext } from '../context';
import { removeBackupNotes } from '../data/backup-notes';
import type { DataAccess } from '../data/reader';
import { readRecords, storeRecord } from '../data/record';
import { removeOutdatedImageLabels } from '../release/clean-up';
import { describeNetworkInUse, removeNetworks, removeStackObjects } from '../release/removal';
import { changeUnfinishedDeployment } from '../release/unfinished';
import { removeTimers } from '../schedules/timer';
import { readGuestRecords, storeGuestRecord } from './records';
import { deleteImages, deleteVolumes } from './temporary';

/** Docker takes minutes to delete a volume with millions of files. */
const NODE_SECONDS = 1800;

/**
 * Removes the swarm's objects of the application's stacks, and their backup notes and timers on the nodes. A temporary
 * guest also loses its volumes and images. The guest's record is removed last, and stays if a node can't be cleaned up,
 * so that the removal can be repeated.
 */
export async function removeLeftovers(record: GuestRecord, access: DataAccess, context: StepContext): Promise<void> {
  const { guest } = record;
  const { signal } = context;
  const { onManager, machineOf } = access;
  const [{ services, nodes }, guests, dataRecords] = await Promise.all([
    readSwarm(onManager, context),
    readGuestRecords({ onManager, signal }),
    readRecords(onManager, signal),
  ]);
  const leftovers = leftoversOf(record, { services, guests, dataRecords: [...dataRecords.values()] });
  await removeFromSwarm(leftovers, access, context);
  const needed = neededImages(
    services,
    await onManager(({ api }) => api.configs({ label: [RELEASE_LABEL] }, { signal })),
  );
  if (record.isTemporary) await removeOutdatedImageLabels(onManager, nodes, needed, context);

  const failures: string[] = [];
  const cleanUp = async (node: ApiNode): Promise<void> => {
    await onNode(
      node,
      { machineOf, signal },
      async (machine, limit) => {
        await removeBackupNotes(machine.ssh, leftovers.stacks, limit);
        if (isManager(node)) await removeTimers(machine.ssh, leftovers.stacks, limit);
        if (!record.isTemporary) return;
        await deleteVolumes({ node, machine, services }, leftovers, onManager, { ...context, signal: limit });
        await deleteImages(machine, leftovers, needed, limit);
      },
      NODE_SECONDS,
    ).catch((error: unknown) => {
      signal.throwIfAborted();
      failures.push(`${nameOf(node)} (${firstLineOf(error)})`);
    });
  };
  context.status('removing what it has left on the nodes');
  await Promise.all(nodes.filter(isReady).map(cleanUp));
  for (const node of nodes.filter((one) => !isReady(one))) failures.push(`${nameOf(node)} (it is down)`);

  const isLastApplication = guests.every((other) => other.guest !== guest || isSameApplication(other, record));
  // With its last application, the guest also loses the note of an unfinished deployment.
  if (isLastApplication) await changeUnfinishedDeployment({ onManager, signal, guest }, () => undefined);
  if (failures.length === 0) return storeGuestRecord(record, undefined, { onManager, signal });
  context.warn(
    withFix(
      `${guest} stays listed as a guest, as it could not be removed from ${failures.sort().join(', ')}`,
      `once that is solved, the owner of the swarm finishes the removal with \`guests remove\``,
    ),
  );
}

/** Repeats the removal of each stack, as that may have been interrupted, or never begun. */
async function removeFromSwarm({ stacks }: Leftovers, { onManager }: DataAccess, context: StepContext): Promise<void> {
  for (const name of stacks) {
    await onManager((manager) => removeStackObjects(manager, { name }, context));
    await storeRecord(name, undefined, onManager, context.signal);
  }
  for (const stack of stacks) {
    const wait = {
      machine: `stack ${stack}`,
      step: 'its networks and tasks to be gone',
      limitSeconds: DEFAULT_CONVERGE_SECONDS,
      fix: 'list what is left with `docker stack ps` and `docker network ls`, remove it, and run this again',
    };
    await waitUntil(wait, context, async (): Promise<Observation<true>> => {
      const { left, held, mayWaitForNode } = await onManager((manager) => removeNetworks(manager, stack, context));
      // Doesn't wait for a node that is down. The guest's record stays then, so a later removal finishes the work.
      if (left.length > 0 && !mayWaitForNode) return { pending: left.join(', ') };
      // These networks stay, as services outside of the stack use them.
      for (const one of held) context.warn(describeNetworkInUse(one));
      return { done: true };
    });
  }
}
