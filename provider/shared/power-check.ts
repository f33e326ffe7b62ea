/** Finds out whether all managers are switched off: once in a run, and with one error for all of them. */
import { StepError } from '../../core/errors';
import { type OperationContext } from '../protocol/resource';
import { type Access } from './access';
import { type MachineEndpoint } from './endpoints';
import { SHORT_TIMEOUTS } from './inputs';
import { UNREACHABLE_KINDS } from './unreachable';

type Context = Pick<OperationContext, 'signal'>;

/** Checks whether the managers can be reached, and remembers the result for the rest of the run. */
export class PowerCheck {
  /** Results, by the names and SSH addresses of the managers. */
  private readonly answers = new Map<string, Promise<boolean>>();

  constructor(private readonly access: Pick<Access, 'ssh'>) {}

  /** Returns true if no manager accepts an SSH connection. All are tried at the same time; one success is enough. */
  async areAllOff(managers: readonly MachineEndpoint[], context: Context): Promise<boolean> {
    const key = managers.map(idOf).sort().join('\n');
    const answer = this.answers.get(key) ?? this.askAll(managers, context);
    this.answers.set(key, answer);
    return answer;
  }

  /** @throws StepError if all of them are off */
  async assertSomeOn(managers: readonly MachineEndpoint[], context: Context): Promise<void> {
    if (!(await this.areAllOff(managers, context))) return;
    throw new StepError({
      machine: managers.map(({ name }) => name).join(', '),
      step: 'connecting over SSH',
      cause: 'none of the managers answers',
      fix: 'switch the machines on, then run it again',
    });
  }

  private async askAll(managers: readonly MachineEndpoint[], { signal }: Context): Promise<boolean> {
    const quiet = { signal, status: () => undefined };
    const attempts = managers.map(({ name, connection }) =>
      this.access.ssh({ name, connection: { ...connection, ...SHORT_TIMEOUTS } }, quiet),
    );
    try {
      await Promise.any(attempts);
      return false;
    } catch (error) {
      signal.throwIfAborted();
      const errors: unknown[] = error instanceof AggregateError ? error.errors : [];
      return (
        errors.length > 0 && errors.every((one) => one instanceof StepError && UNREACHABLE_KINDS.includes(one.kind))
      );
    }
  }
}

/** Returns the name and the SSH address of a machine. */
function idOf({ name, connection: { host, port, proxy } }: MachineEndpoint): string {
  return JSON.stringify([name, host, port, proxy?.host]);
}
