/** Runs the provider's resources with simulated machines in this process, without SSH. */
import { duplexPair, type Duplex } from 'node:stream';
import { Agreements } from '../../../core/agreements';
import { StepError } from '../../../core/errors';
import { type ExecOptions, type SshConnection } from '../../../core/ssh/session';
import { environmentOf } from '../../../core/state/urn';
import { type PropertyMap } from '../../../core/state/values';
import { type MachineEndpoint } from '../../../core/swarm/endpoints';
import { importSource } from '../../../environment/import-source';
import { Access, type ConnectedMachine } from '../../../operations/access/access';
import {
  type AnyResource,
  type Existing,
  IncompleteError,
  type OperationContext,
} from '../../../provider/protocol/resource';
import { provider } from '../../../provider/provider';
import { Run } from '../../../provider/run/run';
import { StoredState } from '../../../provider/run/stored-state';
import { DirectApi } from './docker/direct-api';
import { type SimulatedNode } from './environment';
import { type SimulatedMachine } from './machines/machine';
import { scriptOf } from './machines/shell';
import { type Simulation } from './simulation';

/** Connects to engines with in-memory streams. */
export class MemoryAccess extends Access {
  /** By name, as the pool of SSH connections keeps them: what is asked over one connection shares streams and answers. */
  private readonly machines = new Map<string, ConnectedMachine>();

  constructor(private readonly simulation: Simulation) {
    super();
  }

  override connect({ name, connection }: MachineEndpoint): Promise<ConnectedMachine> {
    if (connection.privateKey === undefined)
      return Promise.reject(new Error(`${name}: there is no key to log in with`));
    const connected = this.machines.get(name) ?? this.connected(this.simulation.machine(name));
    this.machines.set(name, connected);
    return Promise.resolve(connected);
  }

  private connected(machine: SimulatedMachine): ConnectedMachine {
    const openUnixSocket = (): Promise<Duplex> => this.open(machine);
    const run = async (_step: string, command: string, { stdin = '', onStdout }: ExecOptions = {}): Promise<string> => {
      const script =
        machine.scripts.find(({ matches }) => matches(command, String(stdin))) ?? scriptOf(command, String(stdin));
      if (!script) return '';
      const { faults } = this.simulation;
      await faults.before(machine, `exec ${script.name}`);
      const output = script.run(machine, String(stdin), command);
      for (const line of output.split('\n')) onStdout?.(line);
      await faults.after(machine, `exec ${script.name}`);
      return output;
    };
    const { name } = machine;
    const ssh = { machine: name, openUnixSocket, run } as unknown as SshConnection;
    return { name, ssh, api: new DirectApi(ssh, this.simulation, machine) };
  }

  override async ssh(endpoint: MachineEndpoint): Promise<SshConnection> {
    const { ssh } = await this.connect(endpoint);
    if (this.simulation.machine(endpoint.name).power === 'on') return ssh;
    throw noAnswer(endpoint.name);
  }

  private open(machine: SimulatedMachine): Promise<Duplex> {
    if (!machine.isOnline) return Promise.reject(noAnswer(machine.name));
    const [ours, theirs] = duplexPair();
    ours.on('error', () => undefined);
    for (const open of [machine.connections, machine.engineConnections]) {
      open.add(ours);
      ours.once('close', () => open.delete(ours));
    }
    this.simulation.engine(machine).emit(
      'connection',
      theirs.on('error', () => undefined),
    );
    return Promise.resolve(ours);
  }
}

function noAnswer(machine: string): StepError {
  return new StepError({ subject: machine, step: 'connecting over SSH', cause: 'no answer', code: 'unreachable' });
}

/** Nodes by the name of their machine. */
export type Wanted = ReadonlyMap<string, SimulatedNode>;

/** Key of the cluster among the resources; not a valid name of a machine. */
const CLUSTER = 'the cluster';

/**
 * Deploys an environment's cluster and nodes in the order of the Pulumi engine: first a refresh, then the cluster, then
 * all nodes in parallel, and at the end the deletion of other nodes.
 */
export class Deployment {
  private readonly state = new Map<string, Existing<PropertyMap, PropertyMap>>();

  constructor(private readonly simulation: Simulation) {}

  /** Simulates `pulumi up --refresh`. @returns the errors */
  async up(wanted: Wanted): Promise<unknown[]> {
    const definition = provider(
      '0.0.0',
      () => Promise.resolve(importSource),
      new Run(new MemoryAccess(this.simulation), new StoredState(() => Promise.resolve([]))),
    );
    return this.apply(definition.resources, wanted).finally(() => definition.close?.());
  }

  private async apply(resources: readonly AnyResource[], wanted: Wanted): Promise<unknown[]> {
    const of = (token: string): AnyResource => {
      const found = resources.find((resource) => resource.token === token);
      if (!found) throw new RangeError(`there is no resource ${token}`);
      return found;
    };
    const [cluster, node] = [of('swarm:index:Cluster'), of('swarm:index:Node')];
    const refreshed = await settled([...this.state.keys()], (name) =>
      this.refresh(name === CLUSTER ? cluster : node, name),
    );
    if (refreshed.length > 0) return refreshed;
    const managers = [...wanted].filter(([, { role }]) => role === 'manager').map(([name]) => this.endpoint(name));
    const formed = await settled([CLUSTER], (name) => this.put(cluster, name, { name: 'test', managers }));
    if (formed.length > 0) return formed;
    const clusterId = this.state.get(CLUSTER)?.outputs.clusterId;
    const changed = await settled([...wanted], ([name, entry]) =>
      this.put(node, name, { ...entry, ...this.endpoint(name), clusterId, managers: managers.map(withoutKey) }),
    );
    const gone = [...this.state.keys()].filter((name) => name !== CLUSTER && !wanted.has(name));
    return [...changed, ...(await settled(gone, (name) => this.remove(node, name)))];
  }

  private async refresh(resource: AnyResource, name: string): Promise<void> {
    const old = this.existing(name);
    const found = await resource.read(old, contextOf(resource, name));
    if (found) this.state.set(name, { ...old, id: found.id, outputs: found.outputs });
    else this.state.delete(name);
  }

  /** Creates a resource, or updates it if it differs. */
  private async put(resource: AnyResource, name: string, declared: PropertyMap): Promise<void> {
    const context = contextOf(resource, name);
    const { failures, derived } = resource.check(declared, { urn: context.urn, secretPaths: new Set() });
    if (failures.length > 0) throw new Error(failures.map(({ reason }) => reason).join('; '));
    const inputs = { ...declared, ...derived };
    const old = this.state.get(name);
    if (!old) {
      const made = await resource.create(inputs, context).catch((error: unknown) => {
        if (!(error instanceof IncompleteError)) throw error;
        this.keep(name, inputs, error);
        throw error.cause;
      });
      this.state.set(name, { inputs, ...made });
    } else {
      const isSame = Object.keys(resource.diff(old, inputs, context).changes).length === 0;
      const outputs = isSame ? old.outputs : await resource.update(old, inputs, context);
      this.state.set(name, { id: old.id, inputs, outputs });
    }
  }

  /** Stores a resource whose creation has failed after it was partly created, like Pulumi does. */
  private keep(name: string, inputs: PropertyMap, { id, outputs }: IncompleteError): void {
    this.state.set(name, { id, inputs, outputs: outputs as PropertyMap });
  }

  private async remove(resource: AnyResource, name: string): Promise<void> {
    await resource.delete(this.existing(name), contextOf(resource, name));
    this.state.delete(name);
  }

  private existing(name: string): Existing<PropertyMap, PropertyMap> {
    const old = this.state.get(name);
    if (!old) throw new RangeError(`${name} is not deployed`);
    return old;
  }

  private endpoint(name: string): PropertyMap {
    const { address, systems } = this.simulation.machine(name);
    const hostKey = `key of system ${systems} of ${name}`;
    return { name, address, connection: { host: address, hostKey, privateKey: 'a key' } };
  }
}

/** Removes the key from a manager's connection. Nodes get managers in this form if both use the same login. */
function withoutKey({ connection, ...manager }: PropertyMap): PropertyMap {
  return { ...manager, connection: { ...(connection as PropertyMap), privateKey: undefined } };
}

function contextOf({ token }: AnyResource, name: string): OperationContext {
  const nothing = (): void => undefined;
  const urn = `urn:pulumi:test::swarm::${token}::${name}`;
  return {
    urn,
    agreements: new Agreements(environmentOf(urn), process.env),
    signal: new AbortController().signal,
    status: nothing,
    info: nothing,
    warn: nothing,
  };
}

/** Runs `work` for all items in parallel. @returns the errors */
async function settled<Item>(items: Item[], work: (item: Item) => Promise<void>): Promise<unknown[]> {
  const results = await Promise.allSettled(items.map(work));
  return results.flatMap((result) => (result.status === 'rejected' ? [result.reason as unknown] : []));
}
