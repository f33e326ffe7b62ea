/** Opens an environment for a command: its state is read once, and one pool of connections serves all of its work. */
import { type Agreements } from '../core/agreements';
import { commandLine } from '../core/command-line';
import { type ApiNode } from '../core/docker/types';
import { Failure } from '../core/errors';
import { type SshConnection } from '../core/ssh/session';
import { type StoredResource } from '../core/state/exported';
import { type ManagerEndpoint, type MachineEndpoint } from '../core/swarm/endpoints';
import { isAt } from '../core/swarm/nodes';
import { type Owner } from '../core/swarm/owner';
import { whenAborted } from '../core/time-limit';
import {
  type SwarmAccess,
  Access,
  type AccessContext,
  type LiveManager,
  type RunOnManager,
  type ConnectedMachine,
} from '../operations/access/access';
import type { Mutexes } from '../operations/access/mutex';
import type { Investigation } from '../operations/access/on-node';
import { type Caller } from '../operations/access/ownership';
import { type Logins } from '../operations/access/registry-logins';
import { restoreRecords } from '../operations/data/record';
import { type WithLock } from '../operations/lock';
import { explainLoss } from './loss';
import { type Project } from './project/project';
import { readProjectFile } from './project/pulumi/settings';
import { resourcesOf } from './project/pulumi/state';
import { StackCopies } from './stack-copies';
import { guestAmong, type StoredNode, stacksAmong, swarmNodesAmong } from './stored';
import { agreementsOf, type NamedEnvironment } from './target';
import { printError } from './terminal/print';

/** Time for an election of a leader. There is no wait for machines that are off. */
const QUORUM_SECONDS = 15;

/** More logins at once would delay the one to the manager. */
const EARLY_LOGINS = 8;

export interface OpenOptions {
  /** Default: none, so that Ctrl-C ends the process. */
  signal?: AbortSignal;
  /** The resources of its swarm, for a command that has read the whole state. */
  resources?: readonly StoredResource[];
  /** Connections to go on with. Default: none. */
  access?: Access;
}

/** Runs `work` with an environment, and then closes its connections. @throws Error if it has no state */
export async function withEnvironment<T>(
  target: NamedEnvironment,
  { signal = new AbortController().signal, resources = resourcesOf(target), access }: OpenOptions,
  work: (running: RunningEnvironment) => Promise<T>,
): Promise<T> {
  const running = new RunningEnvironment(target, resources, signal, access);
  try {
    return await work(running);
  } catch (error) {
    throw await explainLoss(error, running);
  } finally {
    await running.access.close();
  }
}

export class RunningEnvironment implements NamedEnvironment, SwarmAccess, Investigation {
  readonly project: Project;
  readonly environment: string;
  readonly agreements: Agreements;

  /** None if the environment has never got so far, or its program only deploys stacks. */
  readonly storedNodes: readonly StoredNode[];
  readonly copies: StackCopies;
  /** For calls that have nothing to say while they wait. */
  readonly quietly: AccessContext;
  private readonly stop = new AbortController();
  /** Aborted by the caller's signal, and when the swarm's lock is lost. */
  readonly signal = this.stop.signal;
  private ownerCheck?: Promise<LiveManager | undefined>;

  constructor(
    target: NamedEnvironment,
    readonly resources: readonly StoredResource[],
    signal: AbortSignal,
    /** Refuses managers of another environment's swarm. */
    readonly access = new Access(callerOf(target, resources)),
  ) {
    this.project = target.project;
    this.environment = target.environment;
    this.agreements = agreementsOf(target);
    this.storedNodes = swarmNodesAmong(resources);
    this.copies = new StackCopies(this);
    this.quietly = { signal: this.signal, status: () => undefined };
    this.stopWith(signal);
  }

  /** @throws Error if there are none */
  get nodes(): readonly StoredNode[] {
    if (this.storedNodes.length > 0) return this.storedNodes;
    const isDeployed = this.resources.some(({ type }) => type.startsWith('swarm:index:'));
    throw new Failure({
      code: 'no-nodes',
      cause: `${this.environment} ${isDeployed ? 'has no nodes' : 'is not deployed yet'}`,
      fix: commandLine('up', this.environment),
    });
  }

  /** The environment's name in the swarm, such as `shop/pr-12`, if it is a guest there. */
  get guest(): string | undefined {
    return this.access.guest;
  }

  get mutexes(): Mutexes {
    return this.access.mutexes;
  }

  get managers(): ManagerEndpoint[] {
    return this.nodes
      .filter(({ role }) => role === 'manager')
      .map(({ address, ...node }) => ({ ...withOneTry(node), address }));
  }

  readonly onManager: RunOnManager = async (work) => this.onManagerUntil(this.signal)(work);

  /** Returns `onManager` with another signal. */
  onManagerUntil(signal: AbortSignal): RunOnManager {
    const swarm = { managers: this.managers, limits: { quorumSeconds: QUORUM_SECONDS } };
    return (work) => this.access.onManager(swarm, { ...this.quietly, signal, waitsForElectionsOnly: true }, work);
  }

  /** First writes lost records of data again: without its record, a change would take an empty volume for the data. */
  readonly withLock: WithLock = async (what, work) => {
    const manager = this.storedNodes.length > 0 ? await this.requireOwnSwarm() : undefined;
    return this.access.lock.during(what, { signal: this.signal, status: printError }, async (failure) => {
      this.stopWith(failure);
      const restored = manager ? await restoreRecords(this.copies.recordOf, this.onManager, this.signal) : [];
      for (const stack of restored) printError(`stack ${stack}: wrote the record of its data again, from the state`);
      return work();
    });
  };

  /** Doesn't ask whose swarm the machine is in. */
  readonly logIn = (machine: MachineEndpoint): Promise<SshConnection> =>
    this.access.ssh(withOneTry(machine), this.quietly);

  /** Begins the logins for a verdict, which asks the nodes after the manager, and reports those that don't answer. */
  logInEarly(): void {
    for (const node of this.storedNodes.slice(0, EARLY_LOGINS)) this.logIn(node).catch(() => undefined);
  }

  /** @throws ForeignSwarm */
  readonly connect = async (node: MachineEndpoint): Promise<ConnectedMachine> => {
    await this.requireOwnSwarm();
    return this.access.connect(withOneTry(node), this.quietly);
  };

  /** For a node that a manager has listed, so that its swarm is known. @returns undefined if it has no login */
  readonly machineOf = async (node: ApiNode): Promise<ConnectedMachine | undefined> => {
    const machine = this.storedNodes.find((one) => isAt(node, one));
    return machine && { ...(await this.access.connect(withOneTry(machine), this.quietly)), limits: machine.limits };
  };

  /** The logins of all stacks, to ask registries why a pull fails. */
  get logins(): Logins {
    return Object.fromEntries(
      stacksAmong(this.resources).flatMap(({ registries }) => Object.entries(registries ?? {})),
    );
  }

  /**
   * For work on machines that needs no manager itself.
   * @returns the manager that has answered, if any
   * @throws ForeignSwarm
   */
  requireOwnSwarm(): Promise<LiveManager | undefined> {
    return (this.ownerCheck ??= this.access.checkOwner(this.managers, this.quietly));
  }

  private stopWith(signal: AbortSignal): void {
    whenAborted(signal, (reason) => {
      this.stop.abort(reason);
    });
  }
}

function callerOf(target: NamedEnvironment, resources: readonly StoredResource[]): Caller {
  return { owner: ownerNamed(target), agreements: agreementsOf(target), guestOf: guestAmong(resources)?.owner };
}

/** Returns an environment as the mark of its swarm names it. */
export function ownerNamed({ project, environment }: NamedEnvironment): Owner {
  return { project: readProjectFile(project.folder).name ?? '', environment };
}

/** One try shows which machines are off; more would only take time. */
function withOneTry({ name, connection }: MachineEndpoint): MachineEndpoint {
  return { name, connection: { dialErrorLimit: 1, ...connection } };
}
