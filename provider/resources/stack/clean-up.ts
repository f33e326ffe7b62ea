/** Frees the disks of the nodes after a stack has been deployed or removed. */
import { type ApiTask } from '../../../core/docker/types';
import { firstLineOf } from '../../../core/errors';
import { isBuiltOnNodes } from '../../../core/registries';
import { useOf } from '../../../core/swarm/data/image-volumes';
import { type UnnamedVolume } from '../../../core/swarm/data/unnamed';
import { type VolumePolicies } from '../../../core/swarm/data/volumes/local';
import { isReady, nameOf } from '../../../core/swarm/nodes';
import { type Release, RELEASE_LABEL } from '../../../core/swarm/releases/history';
import { type ImageUse, neededImages, unusedOn } from '../../../core/swarm/releases/unused';
import { isScheduled } from '../../../core/swarm/schedules/marks';
import { isAnyJob } from '../../../core/swarm/services/mode';
import { imageOf } from '../../../core/swarm/specs';
import { type ConnectedMachine, type RunOnManager } from '../../../operations/access/access';
import { writtenVolumes } from '../../../operations/data/unnamed';
import { ignoreGoneOrInUse, removeOutdatedImageLabels } from '../../../operations/release/clean-up';
import { type OperationContext } from '../../protocol/resource';
import { machineOf } from '../../run/node-access';
import { type RunParts } from '../../run/run';

/** What a stack had before its deployment or removal. */
interface StackBefore {
  stack: string;
  /** The releases that are no longer kept. */
  dropped: readonly Release[];
  /** The tasks of the stack before this run. */
  tasks: readonly ApiTask[];
  /** Say which unnamed volumes are disposable. Default: none. */
  policies?: VolumePolicies;
}

/** Removes the stack's old images and containers. A failure is only a warning, as the stack's change has succeeded. */
export async function cleanUpNodes(
  { stack, dropped, tasks, policies }: StackBefore,
  run: RunParts<'access' | 'checked' | 'images'>,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<void> {
  const { signal } = context;
  const warnOf = (where: string) => (error: unknown) => {
    signal.throwIfAborted();
    context.warn(`could not remove old images and containers from ${where}: ${firstLineOf(error)}`);
  };
  const cleanUp = async (): Promise<void> => {
    const [services, records, nodes] = await onManager(({ api }) =>
      Promise.all([
        api.services({}, { signal }),
        api.configs({ label: [RELEASE_LABEL] }, { signal }),
        api.nodes({}, { signal }),
      ]),
    );
    const use: ImageUse = {
      stack,
      former: dropped.flatMap((release) => release.services.map(imageOf)),
      needed: neededImages(services, records),
      built: run.images.declaredSoFar,
      scheduled: services.flatMap(({ Spec }) => (isScheduled(Spec) ? [Spec.Name] : [])),
    };
    await removeOutdatedImageLabels(onManager, nodes, [...use.needed, ...use.built], context);
    // Usually only the nodes that had a task of the stack are cleaned, which saves many logins in a large swarm. All
    // nodes are cleaned if any of them may have an old image: one of a dropped release, or one that was built on the
    // nodes.
    const mayBeOnAnyNode =
      use.former.some((image) => !use.needed.includes(image)) ||
      tasks.some(({ Spec }) => isBuiltOnNodes(imageOf({ TaskTemplate: Spec })));
    const concerned = nodes.filter(
      (node) => isReady(node) && (mayBeOnAnyNode || tasks.some(({ NodeID }) => NodeID === node.ID)),
    );
    const isDisposable = ({ service, path }: UnnamedVolume): boolean =>
      services.some(
        ({ Spec }) =>
          Spec.Name === service && !isAnyJob(Spec) && useOf({ spec: Spec }, path, policies) === 'disposable',
      );
    context.status('removing old images and containers');
    await Promise.all(
      concerned.map((node) =>
        machineOf(run, node, context)
          .then((machine) => machine && removeUnusedOn(machine, use, isDisposable, signal))
          .catch(warnOf(nameOf(node))),
      ),
    );
  };
  await cleanUp().catch(warnOf('the nodes'));
}

async function removeUnusedOn(
  machine: ConnectedMachine,
  use: ImageUse,
  isDisposable: (volume: UnnamedVolume) => boolean,
  signal: AbortSignal,
): Promise<void> {
  const { api } = machine;
  const [images, containers] = await Promise.all([api.images({}, { signal }), api.allContainers({}, { signal })]);
  const unused = unusedOn({ images, containers }, use);
  // A container stays if its service has written files to one of its unnamed volumes, unless that volume is disposable.
  // Removing the container would delete the volume.
  const written = await writtenVolumes(
    machine,
    containers.filter(({ Id }) => unused.containers.includes(Id)),
    signal,
  );
  const spared = new Set(written.filter((volume) => !isDisposable(volume)).map(({ container }) => container.Id));
  const options = { signal, withVolumes: true };
  await Promise.all(
    unused.containers
      .filter((id) => !spared.has(id))
      .map((id) => api.containerRemove(id, options).catch(ignoreGoneOrInUse)),
  );
  for (const image of unused.images) await api.imageRemove(image, { signal }).catch(ignoreGoneOrInUse);
}
