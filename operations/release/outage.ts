/** Places the services of a deployment or a rollback while nodes are down. */
import type { ApiNode, ServiceSpec } from '../../core/docker/types';
import { lostVolumeFix } from '../../core/swarm/data/volumes/advice';
import { dataVolumes, nodesText } from '../../core/swarm/data/volumes/location';
import { pinOf } from '../../core/swarm/data/volumes/marks';
import { avoidingMissingImage, shortImage } from '../../core/swarm/missing-images';
import { isReady } from '../../core/swarm/nodes';
import { isOutage, type Shortage, shortagesOf } from '../../core/swarm/releases/outage';
import { imageOf } from '../../core/swarm/specs';
import type { RunOnManager } from '../access/access';
import type { StepContext } from '../context';
import { nameInStack, viewServices } from '../services/view';
import { ReleaseRefusal } from './refusals';

interface ToPlace {
  /** For commands in messages. */
  environment: string;
  stack: string;
  /** The specs include their pin constraints, and the nodes already have the matching labels. */
  specs: readonly ServiceSpec[];
  /** All nodes, as they were read before. */
  nodes: readonly ApiNode[];
  /** Ids of the nodes that the run removes, which no service waits for. Default: none. */
  leaving?: readonly string[];
}

interface Placed {
  /** Kept off the nodes that lack their images. */
  specs: ServiceSpec[];
  /** The reasons why services stay below their replicas for now, by their names in the compose file. */
  waiting: [string, string][];
}

/** @throws ReleaseRefusal if a service needs a node that is down */
export async function placeDuringOutage(
  { environment, stack, specs, nodes: earlier, leaving = [] }: ToPlace,
  onManager: RunOnManager,
  { signal }: Pick<StepContext, 'signal'>,
): Promise<Placed> {
  if (leaving.length === 0 && !isOutage(specs, earlier)) return { specs: [...specs], waiting: [] };
  const [view, nodes] = await onManager(({ api }) =>
    Promise.all([viewServices(api, stack, signal), api.nodes({}, { signal })]),
  );
  const shortages = shortagesOf(specs, { ...view, nodes: nodes.filter(({ ID }) => !leaving.includes(ID)) });
  const refused = shortages.filter(({ isRefused }) => isRefused);
  if (refused.length > 0) {
    throw new ReleaseRefusal({
      machine: `stack ${stack}`,
      step: 'deploying it (nothing was released)',
      cause: refused.map((shortage) => `${shortage.spec.Name} ${describe(shortage)}`).join('\n'),
      fix: [...new Set(refused.map((shortage) => wayOut(shortage, specs, environment)))].join('\n'),
    });
  }
  return {
    specs: specs.map((spec) => avoidingMissingImage(spec, nodes)),
    waiting: shortages.map((shortage) => [nameInStack(stack, shortage.spec), describe(shortage)]),
  };
}

function describe({ spec, reason, nodes, room }: Shortage): string {
  const needed = `needs ${nodesText(nodes)}, which ${nodes.some(isReady) ? 'can’t be reached' : 'is down'}`;
  return reason === 'image'
    ? `${needed} and can’t get the image ${shortImage(imageOf(spec))}`
    : `${needed}: the other nodes have room for ${room} of its replicas`;
}

function wayOut({ spec, reason, nodes, room }: Shortage, all: readonly ServiceSpec[], environment: string): string {
  const again = `bring ${nodesText(nodes)} back, and run it again`;
  if (reason === 'room') return `${again}; or set the replicas of ${spec.Name} to ${room} for now`;
  const [volume] = pinOf(spec) ? dataVolumes(spec, all) : [];
  return volume === undefined
    ? `${again}; or change the constraints of ${spec.Name}, so that it doesn’t need that node`
    : `${again}; or first ${lostVolumeFix(environment, volume)}`;
}
