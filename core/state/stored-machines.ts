/** Finds the machines of a swarm, and their logins, among the resources of a state. */
import { type Connection } from '../ssh/connection';
import { withLoginOf } from '../ssh/login';
import { type MachineEndpoint } from '../swarm/endpoints';
import { compareNames } from '../swarm/nodes';
import { withoutConnectionLines } from './connection-encoding';
import { type StoredResource } from './exported';
import { nameOf } from './urn';

/** If a program has several swarms, keeps only the swarm with this name; undefined if no swarm has the name. */
export function ofOneSwarm(resources: StoredResource[], name: string): StoredResource[] | undefined {
  const swarms = resources.filter(({ type }) => type === 'swarm:index:Cluster');
  if (swarms.length < 2) return resources;
  const own = swarms.find(({ urn }) => nameOf(urn) === name);
  return own && resources.filter(({ type, provider }) => !type.startsWith('swarm:index:') || provider === own.provider);
}

/** Returns the inputs of the resources of a type that each machine has, with their complete logins, sorted by name. */
export function withConnections<Inputs extends MachineEndpoint>(
  resources: readonly StoredResource[],
  wanted: string,
): Inputs[] {
  // The login that machines share is in their provider's configuration.
  const providers = resources.filter(({ type }) => type === 'pulumi:providers:swarm');
  const logins = new Map(providers.map(({ urn, id, inputs }) => [`${urn}::${id}`, inputs as { login?: Connection }]));
  return resources
    .filter(({ type }) => type === wanted)
    .map(({ inputs, provider = '' }) => {
      const node = withoutConnectionLines({ ...inputs }) as unknown as Inputs;
      return { ...node, connection: withLoginOf(node.connection, logins.get(provider)?.login ?? {}) };
    })
    .sort((one, other) => compareNames(one.name, other.name));
}
