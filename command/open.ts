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

/** Maximum number of nodes for `logInEarly`. More logins at once would delay the login to the manager. */
const EARLY_LOGINS = 8;

export interface OpenOptions {
  /** Default: none, so that Ctrl-C ends the process. */
  signal?: AbortSignal;
  /** The resources of the environment's swarm, if the command has read the state already. Default: it is read now. */
  resources?: readonly StoredResource[];
  /** Connections that the command has opened already. Default: new ones. */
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

/** An opened environment: the resources of its state, and the ways to reach its managers and machines. */
export class RunningEnvironment implements NamedEnvironment, SwarmAccess, Investigation {
  readonly project: Project;
  readonly environment: string;
  readonly agreements: Agreements;

  /** The nodes in the state. Empty if no run has added a node yet, or if the program only deploys stacks. */
  readonly storedNodes: readonly StoredNode[];
  readonly copies: StackCopies;
  /** A context for calls that should print no status while they wait. */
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

  /** The nodes in the state. @throws Failure (`no-nodes`) if there are none */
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

  /**
   * Runs `work` with the swarm's lock. Before that, it copies the records of data that the swarm has lost back from the
   * state: without its record, a change would take an empty volume for the data.
   */
  readonly withLock: WithLock = async (what, work) => {
    const manager = this.storedNodes.length > 0 ? await this.requireOwnSwarm() : undefined;
    return this.access.lock.during(what, { signal: this.signal, status: printError }, async (failure) => {
      this.stopWith(failure);
      const restored = manager ? await restoreRecords(this.copies.recordOf, this.onManager, this.signal) : [];
      for (const stack of restored) printError(`stack ${stack}: wrote the record of its data again, from the state`);
      return work();
    });
  };

  /** Opens an SSH connection, without checking that the machine's swarm belongs to this environment. */
  readonly logIn = (machine: MachineEndpoint): Promise<SshConnection> =>
    this.access.ssh(withOneTry(machine), this.quietly);

  /**
   * Begins logins in the background, to speed up the health check, which asks the nodes only after a manager. Failures
   * are ignored here, as the health check reports the nodes that don't answer.
   */
  logInEarly(): void {
    for (const node of this.storedNodes.slice(0, EARLY_LOGINS)) this.logIn(node).catch(() => undefined);
  }

  /** Connects to a node's Docker. @throws ForeignSwarm if the swarm belongs to another environment */
  readonly connect = async (node: MachineEndpoint): Promise<ConnectedMachine> => {
    await this.requireOwnSwarm();
    return this.access.connect(withOneTry(node), this.quietly);
  };

  /**
   * Connects to a node that a manager has listed. The swarm's owner needs no check, as reaching the manager has one.
   * @returns undefined if the state has no login for the node
   */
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
   * Checks, once, that the swarm belongs to this environment. `onManager` checks that by itself, so this is for work
   * that goes to the machines directly.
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

/** Returns the project and environment by which a swarm's label names this environment as its owner. */
export function ownerNamed({ project, environment }: NamedEnvironment): Owner {
  return { project: readProjectFile(project.folder).name ?? '', environment };
}

/** Limits a login to one attempt. That shows which machines are off, and more would only take time. */
function withOneTry({ name, connection }: MachineEndpoint): MachineEndpoint {
  return { name, connection: { dialErrorLimit: 1, ...connection } };
}
