/** Asks the swarm which machines are Down, so that work which can do without a machine doesn't wait for its login. */
import { type ApiNode } from '../../core/docker/types';
import { StepError } from '../../core/errors';
import { type SshConnection } from '../../core/ssh/session';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { addressOf, isNamed, isReady } from '../../core/swarm/membership/nodes';
import { pause, whenAborted } from '../../core/time-limit';
import { type Access, type AccessContext } from './access';

/** Seconds that a login gets before the swarm is asked. A node with a stopped Docker is Down too, and has to be reached. */
const LOGIN_SECONDS = 5;

/** Milliseconds for which callers share one list of the nodes. */
const SHARED_MS = 2000;

type Context = Pick<AccessContext, 'signal'>;

export class DownNodes {
  /** The managers to ask. Without any, no machine counts as Down. */
  managers: readonly MachineEndpoint[] = [];
  private latest?: { at: number; nodes: Promise<ApiNode[]> };

  /** @param machineAt returns the name of the machine with an advertise address, if it is known */
  constructor(
    private readonly access: Access,
    private readonly machineAt: (address: string) => string | undefined = () => undefined,
  ) {}

  /** Lists all nodes; none if no manager answers, as before the swarm is formed. */
  async list({ signal }: Context): Promise<ApiNode[]> {
    if (!this.latest || Date.now() - this.latest.at > SHARED_MS) {
      const latest = { at: Infinity, nodes: this.read(signal) };
      this.latest = latest;
      void latest.nodes.then(() => (latest.at = Date.now()));
    }
    return this.latest.nodes;
  }

  /** Returns a machine's node: of several entries, the one that is Ready, or else the newest. */
  async nodeOf(name: string, context: Context): Promise<ApiNode | undefined> {
    const entries = (await this.list(context))
      .filter((node) => isNamed(node, { name }) || this.machineAt(addressOf(node)) === name)
      .sort((one, other) => (one.CreatedAt < other.CreatedAt ? 1 : -1));
    return entries.find(isReady) ?? entries[0];
  }

  async isDown(name: string, context: Context): Promise<boolean> {
    return (await this.nodeOf(name, context))?.Status.State === 'down';
  }

  /**
   * Logs in to a machine, and gives up early if the swarm reports it as Down.
   * @throws StepError
   */
  async logIn(machine: MachineEndpoint, context: AccessContext): Promise<SshConnection> {
    const attempt = new AbortController();
    const forget = whenAborted(context.signal, (reason) => {
      attempt.abort(reason);
    });
    const giveUpIfDown = async (): Promise<never> => {
      do await pause(LOGIN_SECONDS, attempt.signal);
      while (!(await this.isDown(machine.name, context)));
      throw downError(machine.name);
    };
    try {
      return await Promise.race([this.access.ssh(machine, { ...context, signal: attempt.signal }), giveUpIfDown()]);
    } finally {
      forget();
      attempt.abort(new Error('the login has ended'));
    }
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

function downError(machine: string): StepError {
  return new StepError({
    machine,
    step: 'connecting over SSH',
    kind: 'unreachable',
    cause: 'no answer, and the swarm reports the node as Down',
  });
}
