/** Stops a run before its first change if the swarm is lost with all its data: a new swarm would be in the way of a restore. */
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
  /** False as long as the managers may be booting. */
  private isDone = false;
  private stored?: Promise<ExportedResource[]>;

  constructor(private readonly run: RunParts<'access' | 'firstContact' | 'state'>) {}

  /**
   * Costs one question to a manager as long as the swarm works.
   * @param former the machines of the last run
   * @returns a warning if the run can go on without a swarm
   * @throws Error with the way back
   */
  async check(
    former: readonly PreflightMachine[],
    machines: readonly PreflightMachine[],
    context: OperationContext,
  ): Promise<string | undefined> {
    const { access, firstContact } = this.run;
    const { agreements } = context;
    // The intent is missing in a preview, which contacts no machine.
    if (this.isDone || !firstContact.intent || restoreRequest(agreements.environment)) return undefined;
    const failure = await this.askManagers(machines, context);
    if (failure?.areAllOff) return `${failure.message}\n       ${await this.hint(context)}`;
    this.isDone = true;
    if (!failure || failure.isLoginRefused) return undefined;
    const resources = await this.resources(context);
    const stored = storedEnvironmentIn(agreements, resources);
    const loss = await findLoss(access, machines, stored, context);
    if (!loss || loss.kind === 'unreachable') return undefined;
    if (loss.kind === 'other key') throw new Error(loss.message);
    // While all managers are being replaced, only the old ones have the swarm.
    const replaced = former.filter((old) => old.role === 'manager' && !machines.some((one) => isSame(old, one)));
    if (replaced.length > 0 && !(await this.askManagers(replaced, context))) return undefined;
    const names: unknown[] = [...former, ...machines].map(({ name }) => name);
    const nodes = resources.filter(({ type }) => type === 'swarm:index:Node');
    if (nodes.some(({ outputs }) => outputs?.role === 'manager' && !names.includes(outputs.name))) return undefined;
    // This run mounts the disk, and the next one sees what is on it.
    if (stored.hasDockerDisk && replaced.length > 0) return undefined;
    if (loss.kind === 'everything' && !agreements.has('SWARM_ALLOW_EMPTY_VOLUMES')) throw new Error(loss.message);
    firstContact.isSwarmGone = true;
    return nodes.length > 0 ? loss.message : undefined;
  }

  /** Returns what to do if the managers stay off. */
  async hint(context: OperationContext): Promise<string> {
    return ifLostForGood(storedEnvironmentIn(context.agreements, await this.resources(context)));
  }

  /** Without the state, the guard of each stack still keeps its services from starting empty. */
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

  /** @returns undefined if a manager works. The swarm of another environment is refused elsewhere. */
  private async askManagers(
    machines: readonly PreflightMachine[],
    context: OperationContext,
  ): Promise<NoManager | undefined> {
    // Their connections stay as they are, so that the rest of the run shares this login.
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

/** During a restore, the state no longer knows what had data. @throws Error unless the user agrees to empty starts */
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
