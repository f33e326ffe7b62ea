/** Asks the swarm which nodes are Down, so that a run doesn't wait for a login to a machine that it can skip. */
import { commandLine } from '../../core/command-line';
import { type ApiNode } from '../../core/docker/types';
import { type Step, StepError } from '../../core/errors';
import { type SshConnection } from '../../core/ssh/session';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { addressOf, hostnameOf, isReady } from '../../core/swarm/nodes';
import { firstToEnd, pause } from '../../core/time-limit';
import { type Access, type AccessContext } from './access';

/**
 * Seconds to try a login before asking the swarm. A node whose Docker is stopped is Down too, but can still be reached
 * and repaired over SSH.
 */
const LOGIN_SECONDS = 5;

/** Milliseconds for which callers share one list of the nodes. */
const SHARED_MS = 2000;

type Context = Pick<AccessContext, 'signal'>;

/** By name in lowercase. */
type NodesByMachine = ReadonlyMap<string, ApiNode>;

export class DownNodes {
  /** The managers to ask, which the caller sets once it knows them. Without any, no machine counts as Down. */
  managers: readonly MachineEndpoint[] = [];
  private latest?: { at: number; nodes: Promise<NodesByMachine> };

  /** @param machineAt returns the name of the machine with an advertise address, if it is known */
  constructor(
    private readonly access: Access,
    private readonly machineAt: (address: string) => string | undefined = () => undefined,
  ) {}

  /**
   * Returns the nodes by the names of their machines; none if no manager answers, as before the swarm is formed.
   * @param maxAgeMs how old an earlier answer may be
   */
  async byMachine({ signal }: Context, maxAgeMs = SHARED_MS): Promise<NodesByMachine> {
    if (!this.latest || Date.now() - this.latest.at > maxAgeMs) {
      // `at` is Infinity until the answer arrives, so that all callers share a request that is still running.
      const latest = { at: Infinity, nodes: this.read(signal).then((nodes) => this.index(nodes)) };
      this.latest = latest;
      void latest.nodes.then(() => (latest.at = Date.now()));
    }
    return this.latest.nodes;
  }

  async nodeOf(name: string, context: Context, maxAgeMs?: number): Promise<ApiNode | undefined> {
    return (await this.byMachine(context, maxAgeMs)).get(name.toLowerCase());
  }

  async isDown(name: string, context: Context): Promise<boolean> {
    return (await this.nodeOf(name, context))?.Status.State === 'down';
  }

  /**
   * Logs in to a machine, and gives up early if the swarm reports it as Down.
   * @param seconds time for the login before the swarm is asked
   * @throws StepError
   */
  logIn(machine: MachineEndpoint, context: AccessContext, seconds = LOGIN_SECONDS): Promise<SshConnection> {
    const logIn = (signal: AbortSignal): Promise<SshConnection> => this.access.ssh(machine, { ...context, signal });
    return this.unlessDown({ subject: machine.name, step: 'connecting over SSH' }, context, logIn, seconds);
  }

  /**
   * Waits for a short step on a machine, and gives up early if the swarm reports it as Down. So an engine that hangs
   * costs no more time than a machine that is off.
   * @throws StepError (`unreachable`), or the error of the work
   */
  unlessDown<T>(
    step: Step,
    context: Context,
    work: (signal: AbortSignal) => Promise<T>,
    seconds = LOGIN_SECONDS,
  ): Promise<T> {
    const giveUpIfDown = async (signal: AbortSignal): Promise<never> => {
      do await pause(seconds, signal);
      while (!(await this.isDown(step.subject, context)));
      throw downError(step);
    };
    return firstToEnd(context.signal, [work, giveUpIfDown]);
  }

  /** Of several entries for one machine, takes the one that is Ready, or else the newest. */
  private index(nodes: readonly ApiNode[]): NodesByMachine {
    // The best entry is sorted last, as a Map keeps the last value of a key.
    const ranked = nodes.toSorted(
      (one, other) => Number(isReady(one)) - Number(isReady(other)) || (one.CreatedAt < other.CreatedAt ? -1 : 1),
    );
    return new Map(ranked.map((node) => [(this.machineAt(addressOf(node)) ?? hostnameOf(node)).toLowerCase(), node]));
  }

  private async read(signal: AbortSignal): Promise<ApiNode[]> {
    try {
      const context = { signal, status: () => undefined, mayBeDown: true };
      const manager = await this.access.checkOwner(this.managers, context);
      return (await manager?.api.nodes({}, { signal })) ?? [];
    } catch {
      return [];
    }
  }
}

function downError(step: Step): StepError {
  return new StepError({
    ...step,
    code: 'unreachable',
    cause: 'no answer, and the swarm reports the node as Down',
    fix: `see why: ${commandLine('status')}`,
  });
}
