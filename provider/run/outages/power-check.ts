/** Finds out whether managers are switched off: once in a run, and with one error for all of them. */
import { StepError, type FailureCode } from '../../../core/errors';
import { type MachineEndpoint } from '../../../core/swarm/endpoints';
import { type Access } from '../../../operations/access/access';
import { SHORT_TIMEOUTS } from '../../../operations/access/limits';
import { type OperationContext } from '../../protocol/resource';
import { UNREACHABLE_CODES } from './unreachable';

type Context = Pick<OperationContext, 'signal'>;

/** Checks whether the managers can be reached, and remembers the result for the rest of the run. */
export class PowerCheck {
  /** The result of the login to each manager, by its name and SSH address: the code of its failure, if it has one. */
  private readonly answers = new Map<string, Promise<FailureCode | undefined>>();

  constructor(private readonly access: Pick<Access, 'ssh'>) {}

  /** Returns true if no manager accepts an SSH connection. All are tried at the same time; one success is enough. */
  areAllOff(managers: readonly MachineEndpoint[], context: Context): Promise<boolean> {
    return this.areFewerOn(1, managers, context);
  }

  /** Returns true if so many managers are off that the others have no quorum. */
  areMostOff(managers: readonly MachineEndpoint[], context: Context): Promise<boolean> {
    return this.areFewerOn(Math.floor(managers.length / 2) + 1, managers, context);
  }

  /** Returns true if every manager shows another host key than expected. Returns false as soon as one doesn't. */
  async haveAllOtherKeys(managers: readonly MachineEndpoint[], context: Context): Promise<boolean> {
    const attempts = managers.map(async (manager) => {
      if ((await this.failureOf(manager, context)) === 'host-key') throw new Error('it has another key');
    });
    return Promise.any(attempts).then(
      () => false,
      () => true,
    );
  }

  /** @param hint what else to check @throws StepError if all of them are off */
  async assertSomeOn(managers: readonly MachineEndpoint[], context: Context, hint?: string): Promise<void> {
    if (!(await this.areAllOff(managers, context))) return;
    throw new StepError({
      subject: managers.map(({ name }) => name).join(', '),
      step: 'connecting over SSH',
      cause: 'none of the managers answers',
      fix: ['switch the machines on, then run it again', ...(hint === undefined ? [] : [hint])].join('; '),
    });
  }

  /** Returns true if fewer than `needed` managers are on. Once `needed` have answered, doesn't wait for the others. */
  private async areFewerOn(needed: number, managers: readonly MachineEndpoint[], context: Context): Promise<boolean> {
    if (managers.length === 0) return false;
    let on = 0;
    // A promise is only fulfilled once `needed` managers are on, so `Promise.any` ends then, or when all have been
    // tried.
    const counts = managers.map(async (manager) => {
      const isOff = await this.isOff(manager, context);
      if (!isOff) on++;
      if (isOff || on < needed) throw new Error('not enough so far');
    });
    await Promise.any(counts).catch(() => undefined);
    context.signal.throwIfAborted();
    return on < needed;
  }

  /** A manager that refuses the login, or shows another host key, isn't off. */
  private async isOff(manager: MachineEndpoint, context: Context): Promise<boolean> {
    const kind = await this.failureOf(manager, context);
    return kind !== undefined && UNREACHABLE_CODES.includes(kind);
  }

  private failureOf(manager: MachineEndpoint, { signal }: Context): Promise<FailureCode | undefined> {
    const { name, connection } = manager;
    const answer =
      this.answers.get(idOf(manager)) ??
      this.access
        .ssh({ name, connection: { ...connection, ...SHORT_TIMEOUTS } }, { signal, status: () => undefined })
        .then(
          () => undefined,
          (error: unknown) => (error instanceof StepError ? error.code : undefined),
        );
    this.answers.set(idOf(manager), answer);
    return answer;
  }
}

/** Returns the name and the SSH address of a machine. */
function idOf({ name, connection: { host, port, proxy } }: MachineEndpoint): string {
  return JSON.stringify([name, host, port, proxy?.host]);
}
