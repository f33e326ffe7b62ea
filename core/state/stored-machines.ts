/** Finds the machines of a swarm, and their logins, among the resources of a state. */
import { grouped } from '../records';
import { type GuestInputs, type GuestMachine } from '../settings/values';
import { type Connection } from '../ssh/connection';
import { withLoginOf } from '../ssh/login';
import { type MachineEndpoint } from '../swarm/endpoints';
import { compareNames } from '../swarm/nodes';
import { withoutConnectionLines } from './connection-encoding';
import { type StoredResource } from './exported';
import { machineEncoding } from './machine-encoding';
import { nameOf } from './urn';

const GUEST = 'swarm:index:Guest';

/**
 * Returns the resources of one swarm. A state with only one swarm is returned whole. With several, this package's
 * resources are kept only if they have a provider of the swarm with this name; undefined if no swarm has the name.
 */
export function ofOneSwarm(resources: StoredResource[], name: string): StoredResource[] | undefined {
  const roots = resources.filter(({ type }) => type === 'swarm:index:Cluster' || type === GUEST);
  // Each Cluster is one swarm. Guests are grouped by their owner, as several applications may be guests of one swarm,
  // each with a provider of its own.
  const swarms = [...grouped(roots, (root) => guestAmong([root])?.owner ?? root.urn).values()];
  if (swarms.length < 2) return resources;
  const wanted = swarms.find((swarm) => swarm.some(({ urn }) => nameOf(urn) === name));
  if (!wanted) return undefined;
  const providers = wanted.map(({ provider }) => provider);
  return resources.filter(({ type, provider }) => !type.startsWith('swarm:index:') || providers.includes(provider));
}

/** What the state of a guest says about the swarm that it runs on. */
export type StoredGuest = Pick<GuestInputs, 'owner' | 'clusterId' | 'temporary' | 'limits'>;

/** Returns undefined unless the resources are those of a guest. Needs no secret. */
export function guestAmong(resources: readonly StoredResource[]): StoredGuest | undefined {
  if (resources.some(({ type }) => type === 'swarm:index:Cluster')) return undefined;
  return resources.find(({ type }) => type === GUEST)?.inputs as StoredGuest | undefined;
}

/** Returns the nodes of the swarm that a guest runs on, with the guest's logins, sorted by name; none for an owner. */
export function targetNodesAmong(resources: readonly StoredResource[]): GuestMachine[] {
  const guest = resources.find(({ type }) => type === GUEST);
  if (!guest || !guestAmong(resources)) return [];
  const { machines } = machineEncoding.decode(withoutConnectionLines({ ...guest.inputs })) as unknown as GuestInputs;
  return machines.map((machine) => withSharedLogin(machine, guest, resources)).sort(byName);
}

/**
 * Returns the inputs of all resources of one type, with their complete logins, sorted by name.
 * @param wanted a type that each machine has, such as `swarm:index:Node`
 */
export function withConnections<Inputs extends MachineEndpoint>(
  resources: readonly StoredResource[],
  wanted: string,
): Inputs[] {
  const providers = resources.filter(({ type }) => type === 'pulumi:providers:swarm');
  return resources
    .filter(({ type }) => type === wanted)
    .map((resource) => {
      const node = withoutConnectionLines({ ...resource.inputs }) as unknown as Inputs;
      return withSharedLogin(node, resource, providers);
    })
    .sort(byName);
}

/** Gives a machine without a login of its own the shared login, which is stored in the resource's provider. */
function withSharedLogin<Machine extends MachineEndpoint>(
  machine: Machine,
  { provider }: StoredResource,
  resources: readonly StoredResource[],
): Machine {
  const { login = {} }: { login?: Partial<Connection> } =
    resources.find(({ urn, id }) => `${urn}::${id}` === provider)?.inputs ?? {};
  return { ...machine, connection: withLoginOf(machine.connection, login) };
}

function byName(one: MachineEndpoint, other: MachineEndpoint): number {
  return compareNames(one.name, other.name);
}
