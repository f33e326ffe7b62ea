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

/** If a program has several swarms, keeps only the swarm with this name; undefined if no swarm has the name. */
export function ofOneSwarm(resources: StoredResource[], name: string): StoredResource[] | undefined {
  const roots = resources.filter(({ type }) => type === 'swarm:index:Cluster' || type === GUEST);
  // Several applications may be guests of one swarm, each with a provider of its own.
  const swarms = [...grouped(roots, (root) => guestAmong([root])?.owner ?? root.urn).values()];
  if (swarms.length < 2) return resources;
  const own = swarms.find((same) => same.some(({ urn }) => nameOf(urn) === name))?.map(({ provider }) => provider);
  return own && resources.filter(({ type, provider }) => !type.startsWith('swarm:index:') || own.includes(provider));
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

/** Returns the inputs of the resources of a type that each machine has, with their complete logins, sorted by name. */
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

/** The login that machines share is in the configuration of their resource's provider. */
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
