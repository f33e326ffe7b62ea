/**
 * Stops a run before its first change if the swarm is lost with all its data, as after all machines were reinstalled.
 * `up` would form a new, empty swarm, which would be in the way of a restore. Preflight calls the check in every run,
 * and again after new machines have booted.
 */
import { existsSync } from 'node:fs';
import { type Agreements } from '../../../core/agreements';
import { Failure } from '../../../core/errors';
import { restoreRequest } from '../../../core/restore-request';
import { ifLostForGood, storedEnvironmentIn, unfinishedRestore } from '../../../core/swarm/data/restore/loss';
import { findLoss } from '../../../operations/data/loss';
import { NoManager } from '../../../operations/no-manager';
import { type OperationContext } from '../../protocol/resource';
import { type RunParts } from '../../run/run';
import { type ExportedResource } from '../../run/stored-state';
import { type PreflightMachine } from './properties';

export class LossCheck {
  /** True once the check has run. It is repeated while all managers are off, as they may be booting. */
  private isDone = false;
  private stored?: Promise<ExportedResource[]>;

  constructor(private readonly run: RunParts<'access' | 'firstContact' | 'state'>) {}

  /**
   * Asks the managers, and examines the machines only if none works. If the swarm is gone with all its data, it
   * refuses the run. If it had no data, some may be left, or the user agrees to empty volumes, it lets the run go on
   * and sets `isSwarmGone`.
   * @param former the machines of the last run
   * @returns a warning if all managers are off, or if the run goes on without the swarm
   * @throws Error that says how to restore the environment, or that a manager has another host key
   */
  async check(
    former: readonly PreflightMachine[],
    machines: readonly PreflightMachine[],
    context: OperationContext,
  ): Promise<string | undefined> {
    const { access, firstContact } = this.run;
    const { agreements } = context;
    // `intent`, the program's summary of the environment, is missing in a preview, which contacts no machine.
    if (this.isDone || !firstContact.intent || restoreRequest(agreements.environment)) return undefined;
    const failure = await this.whyNoManager(machines, context);
    if (failure?.areAllOff) return `${failure.message}\n       ${await this.hint(context)}`;
    this.isDone = true;
    // After a refused login, the machines aren't examined: another attempt could lock the user out.
    if (!failure || failure.isLoginRefused) return undefined;
    const resources = await this.resources(context);
    const stored = storedEnvironmentIn(agreements, resources);
    const loss = await findLoss(access, machines, stored, context);
    // `unreachable` and `other key` describe all managers: none answers, or each has another host key.
    if (!loss || loss.kind === 'unreachable') return undefined;
    if (loss.kind === 'other key') throw new Error(loss.message);
    // While all managers are being replaced, only the old ones have the swarm.
    const replaced = former.filter((old) => old.role === 'manager' && !machines.some((one) => isSame(old, one)));
    const oldManagerWorks = replaced.length > 0 && !(await this.whyNoManager(replaced, context));
    if (oldManagerWorks) return undefined;
    // The swarm may also live on a manager that only the state's nodes still name, and that wasn't asked.
    const names: unknown[] = [...former, ...machines].map(({ name }) => name);
    const nodes = resources.filter(({ type }) => type === 'swarm:index:Node');
    const hasUnaskedManager = nodes.some(({ outputs }) => outputs?.role === 'manager' && !names.includes(outputs.name));
    if (hasUnaskedManager) return undefined;
    // A replaced machine may have the swarm on its `dockerDisk`. This run mounts the disk, and the next one sees it.
    if (stored.hasDockerDisk && replaced.length > 0) return undefined;
    if (loss.kind === 'everything' && !agreements.has('SWARM_ALLOW_EMPTY_VOLUMES')) throw new Error(loss.message);
    firstContact.isSwarmGone = true;
    return nodes.length > 0 ? loss.message : undefined;
  }

  /** Returns what to do if the managers stay off. */
  async hint(context: OperationContext): Promise<string> {
    return ifLostForGood(storedEnvironmentIn(context.agreements, await this.resources(context)));
  }

  /**
   * Returns this environment's resources in the state; none if the state can't be read. The guard of each stack then
   * still keeps its services from starting empty.
   */
  private resources({ urn }: OperationContext): Promise<ExportedResource[]> {
    return (this.stored ??= this.run.state.read(urn).then(
      (all) => {
        const { provider } = all.find((one) => one.urn === urn) ?? {};
        // A program may have several environments, each with its own provider.
        return all.filter((one) => one.provider === (provider ?? one.provider));
      },
      () => [],
    ));
  }

  /**
   * Returns why no manager works; undefined if one does. Other errors, such as another environment's swarm, are ignored
   * here, as other checks report them.
   */
  private async whyNoManager(
    machines: readonly PreflightMachine[],
    context: OperationContext,
  ): Promise<NoManager | undefined> {
    // The connection settings aren't changed, so that the rest of the run shares this login.
    const managers = machines.filter(({ role }) => role === 'manager');
    const answer = await this.run.access
      .liveManager({ managers }, { ...context, mayBeDown: true })
      .catch((error: unknown) => error);
    context.signal.throwIfAborted();
    return answer instanceof NoManager ? answer : undefined;
  }
}

function isSame(one: PreflightMachine, other: PreflightMachine): boolean {
  const identity = ({ role, connection: { host, port, hostKey } }: PreflightMachine): string =>
    [role, host, port, hostKey].join(' ');
  return identity(one) === identity(other);
}

/**
 * Refuses an ordinary run while a restore is unfinished, as the state doesn't know then which services had data.
 * @throws Error unless the user agrees to empty volumes
 */
export function refuseDuringRestore(agreements: Agreements): void {
  const { environment } = agreements;
  // Pulumi starts the provider in the project's folder, where the command keeps this record.
  const isUnfinished = existsSync(`.state/restoring/${environment}`);
  if (!isUnfinished || restoreRequest(environment) || agreements.has('SWARM_ALLOW_EMPTY_VOLUMES')) return;
  const { cause, fix } = unfinishedRestore(environment);
  throw new Failure({
    cause: `${cause}, so services could start without their data, or with other images`,
    fix: [fix, `or give it up: ${agreements.commandWith('SWARM_ALLOW_EMPTY_VOLUMES')}`],
  });
}
