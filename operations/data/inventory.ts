/**
 * Takes the inventory of a stack: reads the images of its services from the nodes, and inspects the places that may
 * have their data. For a service without data, only the image is read.
 */
import { type ApiNode, type ApiService, type ServiceSpec } from '../../core/docker/types';
import {
  dataPaths,
  hasLastingVolumes,
  keepImageVolumes,
  unnamedPaths,
  useOf,
} from '../../core/swarm/data/image-volumes';
import {
  homesOf,
  type Inventory,
  mountedData,
  nodesOf,
  recordedFor,
  rescuePlace,
  workloadOf,
} from '../../core/swarm/data/inventory';
import { isSamePlace, mountAbove, type Place, placeIn } from '../../core/swarm/data/places';
import { type DataRecord } from '../../core/swarm/data/record';
import { nodeStorageOf } from '../../core/swarm/data/volumes/local';
import { ownConstraints } from '../../core/swarm/data/volumes/marks';
import { replicaNumbers } from '../../core/swarm/data/volumes/replicas';
import { isAnyJob } from '../../core/swarm/services/mode';
import { serviceNamed, type SwarmSnapshot } from '../../core/swarm/snapshot';
import { imageOf, stackOf } from '../../core/swarm/specs';
import { type NodeReader } from './reader';

/** Reads the images and the data of a stack's running services. Later reads of `reader` add to the result. */
export async function takeInventory(
  record: DataRecord,
  snapshot: SwarmSnapshot,
  reader: NodeReader,
): Promise<Inventory> {
  const services = snapshot.services.filter(({ Spec }) => stackOf(Spec) === record.stack);
  const inventory = { ...snapshot, services, record, images: reader.images, disks: reader.disks };
  const lasting = services.filter(({ Spec }) => !isAnyJob(Spec));
  await Promise.all(lasting.map((service) => reader.readImage(imageOf(service.Spec), homesOf(service, inventory))));
  const needs = services.map((service) => ({
    places: placesOf([service.Spec], inventory),
    nodes: [
      ...homesOf(service, inventory),
      // Earlier tasks may have left files in unnamed volumes.
      ...(hasLastingVolumes(workloadOf(service.Spec, inventory)) ? nodesWithTasksOf(service, snapshot) : []),
      ...recordedFor(service.Spec.Name, inventory).flatMap((entry) => nodesOf(entry, inventory)),
    ],
  }));
  await inspectPlaces(needs, inventory, reader);
  return inventory;
}

function nodesWithTasksOf(service: ApiService, { tasks, nodes }: SwarmSnapshot): ApiNode[] {
  const ids = new Set(tasks.filter(({ ServiceID }) => ServiceID === service.ID).map(({ NodeID }) => NodeID));
  return nodes.filter(({ ID }) => ids.has(ID));
}

/**
 * Inspects the places that services are about to get. A service that keeps its places is only inspected on its homes.
 * Any other is inspected on all nodes, as a new place may be on any of them.
 */
export async function readNextPlaces(
  specs: readonly ServiceSpec[],
  inventory: Inventory,
  reader: NodeReader,
): Promise<void> {
  const { record, nodes, disks } = inventory;
  const needs = specs.map((spec) => {
    const running = serviceNamed(spec.Name, inventory);
    const homes = running ? homesOf(running, inventory) : [];
    const next = keepImageVolumes(workloadOf(spec, inventory), running?.Spec, { ...record, nodes, disks, specs });
    const staysOnItsHomes = running && homes.length > 0 && keepsItsPlaces(running.Spec, next, record);
    return { places: placesOf([next, running?.Spec ?? spec], inventory), nodes: staysOnItsHomes ? homes : nodes };
  });
  await inspectPlaces(needs, inventory, reader);
}

/** True if `spec` mounts only data that `running` mounts too, and no folder while the service may change its node. */
function keepsItsPlaces(running: ServiceSpec, spec: ServiceSpec, { policies }: DataRecord): boolean {
  const old = mountedData({ spec: running }, policies);
  const isFolder = ({ kind, device }: Place): boolean => kind === 'folder' || device !== undefined;
  // A service has "node storage" once a release has found its folder on the node's own disk, and has pinned it there.
  // Without that, the folder may be a share that other nodes mount too. A new constraint may lead to another node's
  // copy.
  const mayChangeNode =
    nodeStorageOf(running).length === 0 || ownConstraints(running).join() !== ownConstraints(spec).join();
  return mountedData({ spec }, policies).every(
    (place) => old.some((other) => isSamePlace(place, other)) && !(isFolder(place) && mayChangeNode),
  );
}

/** Lists the places that the versions of a service have at any of their paths with data. */
function placesOf(versions: readonly [ServiceSpec, ...ServiceSpec[]], inventory: Inventory): Place[] {
  const { policies } = inventory.record;
  const workloads = versions.map((spec) => workloadOf(spec, inventory));
  const entries = [
    ...recordedFor(versions[0].Name, inventory),
    ...workloads.flatMap((one) => mountedData(one, policies)),
  ];
  const unnamed = workloads.flatMap((one) =>
    unnamedPaths(one).filter((path) => useOf(one, path, policies) !== 'disposable'),
  );
  if (entries.length + unnamed.length === 0) return [];
  const paths = new Set([...entries.map(({ path }) => path), ...unnamed, ...workloads.flatMap(dataPaths)]);
  const mounted = versions.flatMap((spec) =>
    [...paths].flatMap((path) => {
      const mount = mountAbove(spec, path);
      return (mount && placeIn(mount, path)) ?? [];
    }),
  );
  const replicas = [...new Set(versions.flatMap(replicaNumbers))];
  const rescued = unnamed.flatMap((path) => replicas.map((replica) => rescuePlace(versions[0], path, replica)));
  return [...entries, ...mounted, ...rescued];
}

/**
 * Inspects the places of all `needs`, and those in the record, on all nodes of these needs and on the nodes that were
 * read earlier. So what is known of a node doesn't depend on the service for which it was read.
 */
async function inspectPlaces(
  needs: readonly { places: Place[]; nodes: readonly ApiNode[] }[],
  { services, record, disks, nodes: all }: Inventory,
  reader: NodeReader,
): Promise<void> {
  const nodes = needs.flatMap((need) => (need.places.length > 0 ? need.nodes : []));
  if (nodes.length === 0) return;
  await reader.readDisks(
    [...nodes, ...all.filter(({ ID }) => disks.has(ID))],
    [...record.entries, ...needs.flatMap(({ places }) => places)],
    services.map(({ Spec }) => Spec.Name),
  );
}
