/**
 * Keeps a run with failures from deleting anything. Pulumi normally stops at a failure. With `--continue-on-error`, it
 * still deletes the resources that have left the program, such as an old node whose successor never joined.
 *
 * operations.ts reports each of Pulumi's calls here. A resource is unfinished from its `check` until it is found
 * unchanged, created or updated. While any resource is unfinished, the deletion of a resource that has left the program
 * is refused. Errors alone wouldn't tell: the failure may be in another provider, and Pulumi then only skips ours.
 */
import { StepError } from '../../core/errors';
import { nameOf, typeOf } from '../../core/state/urn';
import { SharedSet } from './shared-set';

const FIX = 'correct the failure, then run the command again';

export class Progress {
  /** URNs of the resources that the program has, as far as Pulumi has shown them. */
  private readonly declared = new Set<string>();
  /** Declared resources that haven't been found unchanged, created or updated yet. */
  readonly unfinished = new SharedSet('unfinished');
  /** Resources that are deleted in the middle of the run, before their replacement or that of a dependency. */
  private readonly replaced = new Set<string>();
  private readonly deleted = new Set<string>();
  /** URN of the first resource whose creation or update has failed. */
  private failed?: string;

  /** @param isRequired false if deletions needn't wait for this resource */
  checked(urn: string, isRequired: boolean): void {
    this.declared.add(urn);
    if (isRequired) this.unfinished.add(urn);
  }

  /**
   * Counts a preview as a check. If Pulumi 3.277 skips a resource after a failure, it doesn't check it, and only asks
   * for its preview, even in a real run.
   */
  previewed(urn: string, isRequired: boolean): void {
    if (!this.declared.has(urn)) this.checked(urn, isRequired);
  }

  /**
   * Records the result of a `diff`.
   * @throws StepError for a replacement after a failure. It is refused here, as a failed `diff` ends every run, whereas
   * a failed deletion doesn't
   */
  compared(urn: string, result: 'same' | 'update' | 'replace', id = urn): void {
    if (result === 'same') this.unfinished.delete(urn);
    if (result !== 'replace') return;
    if (this.failed !== undefined) throw refusal(urn, 'replacing it', `${labelOf(this.failed)} has failed`);
    this.replaced.add(identityOf(urn, id));
  }

  /** Runs the creation or update of a resource. */
  async change<Result>(urn: string, isRequired: boolean, work: () => Promise<Result>): Promise<Result> {
    // Refuses a resource that this run has deleted, but never checked. Pulumi deletes even an excluded resource along
    // with its dependency, and would create it again from its outdated inputs.
    if (this.deleted.has(urn) && !this.declared.has(urn)) {
      throw refusal(urn, 'creating it again', 'it is excluded from this run');
    }
    try {
      const result = await work();
      this.unfinished.delete(urn);
      return result;
    } catch (error) {
      if (isRequired) {
        this.failed ??= urn;
        this.unfinished.add(urn);
      }
      throw error;
    }
  }

  /** @throws StepError if the resource has left the program while another one isn't done */
  beforeDeletion(urn: string, id = urn): void {
    const unfinishedUrn = this.findUnfinished();
    const hasLeftProgram = !this.declared.has(urn) && !this.replaced.has(identityOf(urn, id));
    if (unfinishedUrn !== undefined && hasLeftProgram) {
      throw refusal(urn, 'deleting it', `${labelOf(this.failed ?? unfinishedUrn)} has failed or was skipped`);
    }
    this.deleted.add(urn);
  }

  /**
   * Returns the URN of an unfinished resource. A provider process without declared resources asks the other processes:
   * after an environment got a new name or parent, one process deletes its old resources, and another creates the new
   * ones.
   */
  private findUnfinished(): string | undefined {
    const sets = this.declared.size > 0 ? [this.unfinished.own] : this.unfinished.readOthers();
    const [first] = sets.find((urns) => urns.size > 0) ?? [];
    return first;
  }
}

/**
 * Identifies a resource by type and id. The URN won't do: after a rename with an alias, Pulumi compares a resource
 * under its new URN, but deletes it under the old one.
 */
function identityOf(urn: string, id: string): string {
  return `${typeOf(urn)} ${id}`;
}

function refusal(urn: string, step: string, reason: string): StepError {
  return new StepError({ subject: labelOf(urn), step, cause: `refused, because ${reason}`, fix: FIX });
}

/** Returns type and name, such as `Node node4`. */
function labelOf(urn: string): string {
  return `${typeOf(urn).split(':').pop() ?? ''} ${nameOf(urn)}`;
}
