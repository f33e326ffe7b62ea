/** Finds out whether managers are switched off: once in a run, and with one error for all of them. */
import { StepError } from '../../../core/errors';
import { type MachineEndpoint } from '../../../core/swarm/endpoints';
import { type Access } from '../../../operations/access/access';
import { SHORT_TIMEOUTS } from '../../../operations/access/limits';
import { type OperationContext } from '../../protocol/resource';
import { UNREACHABLE_KINDS } from './unreachable';

type Context = Pick<OperationContext, 'signal'>;

/** Checks whether the managers can be reached, and remembers the result for the rest of the run. */
export class PowerCheck {
  /** Whether a manager is off, by its name and SSH address. */
  private readonly answers = new Map<string, Promise<boolean>>();

  constructor(private readonly access: Pick<Access, 'ssh'>) {}

  /** Returns true if no manager accepts an SSH connection. All are tried at the same time; one success is enough. */
  areAllOff(managers: readonly MachineEndpoint[], context: Context): Promise<boolean> {
    return this.areFewerOn(1, managers, context);
  }

  /** Returns true if so many managers are off that the others have no quorum. */
  areMostOff(managers: readonly MachineEndpoint[], context: Context): Promise<boolean> {
    return this.areFewerOn(Math.floor(managers.length / 2) + 1, managers, context);
  }

  /** @param hint what else to check @throws StepError if all of them are off */
  async assertSomeOn(managers: readonly MachineEndpoint[], context: Context, hint?: string): Promise<void> {
    if (!(await this.areAllOff(managers, context))) return;
    throw new StepError({
      machine: managers.map(({ name }) => name).join(', '),
      step: 'connecting over SSH',
      cause: 'none of the managers answers',
      fix: ['switch the machines on, then run it again', ...(hint === undefined ? [] : [hint])].join('; '),
    });
  }

  /** Returns as soon as `needed` managers have answered, without waiting for the others. */
  private async areFewerOn(needed: number, managers: readonly MachineEndpoint[], context: Context): Promise<boolean> {
    if (managers.length === 0) return false;
    let on = 0;
    const counts = managers.map(async (manager) => {
      if ((await this.isOff(manager, context)) || ++on < needed) throw new Error('not enough so far');
    });
    await Promise.any(counts).catch(() => undefined);
    context.signal.throwIfAborted();
    return on < needed;
  }

  /** A manager that refuses the login, or shows another host key, isn't off. */
  private isOff(manager: MachineEndpoint, { signal }: Context): Promise<boolean> {
    const { name, connection } = manager;
    const answer =
      this.answers.get(idOf(manager)) ??
      this.access
        .ssh({ name, connection: { ...connection, ...SHORT_TIMEOUTS } }, { signal, status: () => undefined })
        .then(
          () => false,
          (error: unknown) => error instanceof StepError && UNREACHABLE_KINDS.includes(error.kind),
        );
    this.answers.set(idOf(manager), answer);
    return answer;
  }
}

/** Returns the name and the SSH address of a machine. */
function idOf({ name, connection: { host, port, proxy } }: MachineEndpoint): string {
  return JSON.stringify([name, host, port, proxy?.host]);
}
