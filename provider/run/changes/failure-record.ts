/**
 * Keeps the swarm's record of failures (core/swarm/releases/unfinished.ts) up to date under plain `pulumi up`, so that
 * `status` can show them. provider.ts wraps every resource in this class: a change that fails is added to the record,
 * and a change that succeeds removes the resource's earlier failure.
 *
 * In runs of the command, the class does nothing. The command keeps the record itself, as it also knows which resources
 * were left out.
 */
import { hasCode, messageOf, StepError } from '../../../core/errors';
import { factsOf } from '../../../core/failure-facts';
import { NOTES_VARIABLE } from '../../../core/failure-notes';
import { type ManagerEndpoint } from '../../../core/swarm/endpoints';
import { recordedFailure, type UnfinishedDeployment, withSteps } from '../../../core/swarm/releases/unfinished';
import { within } from '../../../core/time-limit';
import { Mutex } from '../../../operations/access/mutex';
import {
  changeUnfinishedDeployment,
  forgetFailure,
  readUnfinishedDeployment,
  type RecordAccess,
} from '../../../operations/release/unfinished';
import { type AnyResource, IncompleteError } from '../../protocol/resource';
import { withLogins } from '../inputs';
import { type RunParts } from '../run';
import { aroundChanges, type ResourceOperation } from './wrap';

/**
 * Time limit for each access to the record. It is short, as the resource may have failed because no manager answers,
 * and its error is only shown afterwards.
 */
const ASKING_SECONDS = 15;

export class FailureRecord {
  private readonly mutex = new Mutex();
  /** The record as this run has found it. It is read once, as no other run changes it while this run has the lock. */
  private earlier?: Promise<UnfinishedDeployment | undefined>;

  constructor(private readonly run: RunParts<'access' | 'checked' | 'firstContact'>) {}

  wrap(resource: AnyResource): AnyResource {
    return aroundChanges(resource, async (change, work) => {
      const result = await work(change.context).catch(async (error: unknown) => {
        if (this.isInCharge(change)) await this.add(change, error instanceof IncompleteError ? error.cause : error);
        throw error;
      });
      // An error here is ignored: `status` still finds in Pulumi's history that the resource was repaired.
      if (this.isInCharge(change)) await this.forget(change).catch(() => undefined);
      return result;
    });
  }

  /** True in a plain `pulumi up` that has the swarm's lock, and hasn't been cancelled. */
  private isInCharge({ context }: ResourceOperation): boolean {
    const { access, checked } = this.run;
    const isRunOfCommand = Boolean(process.env[NOTES_VARIABLE]);
    return !isRunOfCommand && checked.isUpdate && access.lock.isHeld && !context.signal.aborted;
  }

  private async add(change: ResourceOperation, error: unknown): Promise<void> {
    // Such a resource has only stopped waiting, because another resource has failed.
    if (hasCode(error, 'wait-abandoned')) return;
    const { urn, mask = (text: string): string => text } = change.context;
    const message = error instanceof StepError ? error.inLines : messageOf(error);
    // Masked first, as a secret is no longer recognised once its lines are cut.
    const step = { urn, ...recordedFailure(mask(message), factsOf(error, mask)) };
    await this.inSwarm(change, (access) =>
      changeUnfinishedDeployment(access, (stored) => withSteps(stored, [step])),
    ).catch(() => {
      change.context.warn('this failure could not be recorded in the swarm, so `status` may not show it');
    });
  }

  private async forget(change: ResourceOperation): Promise<void> {
    const { urn } = change.context;
    const earlier = await (this.earlier ??= this.inSwarm(change, readUnfinishedDeployment));
    if (earlier?.steps.some((step) => step.urn === urn))
      await this.inSwarm(change, (access) => forgetFailure(access, urn));
  }

  /** Runs `work` on the record, for one resource at a time, and without waiting for quorum. */
  private inSwarm<T>({ inputs, context }: ResourceOperation, work: (access: RecordAccess) => Promise<T>): Promise<T> {
    const { access, firstContact } = this.run;
    const { managers = firstContact.managers } = withLogins(inputs as { managers?: ManagerEndpoint[] });
    const swarm = { managers, limits: { quorumSeconds: 0 } };
    return within({ seconds: ASKING_SECONDS, signal: context.signal }, (signal) =>
      this.mutex.run(signal, () =>
        work({ signal, guest: access.guest, onManager: (ask) => access.onManager(swarm, { ...context, signal }, ask) }),
      ),
    );
  }
}
