/**
 * Keeps a run with failures from deleting anything. Pulumi stops at a failure by itself, but with `--continue-on-error` it
 * still deletes what has left the program, such as a node whose successor never joined, and what a skipped resource was to
 * replace. The failure may be that of another provider, so this tracks finished resources, not errors.
 */
import { StepError } from '../../core/errors';
import { nameOf, typeOf } from '../../core/state/urn';
import { SharedSet } from './shared-set';

const FIX = 'correct the failure, then run the command again';

export class Progress {
  private readonly declared = new Set<string>();
  /** Declared resources that haven't been found unchanged, created or updated yet. */
  readonly unfinished = new SharedSet('unfinished');
  /** Resources that are deleted in the middle of the run, before their replacement or that of a dependency. */
  private readonly replaced = new Set<string>();
  private readonly deleted = new Set<string>();
  private failed?: string;

  /** @param isRequired false if deletions needn't wait for this resource */
  checked(urn: string, isRequired: boolean): void {
    this.declared.add(urn);
    if (isRequired) this.unfinished.add(urn);
  }

  /** Pulumi 3.277 doesn't check a resource that it skips after a failure. It only asks for a preview, even in a real run. */
  previewed(urn: string, isRequired: boolean): void {
    if (!this.declared.has(urn)) this.checked(urn, isRequired);
  }

  /** @throws StepError for a replacement after a failure. Unlike a failed deletion, this ends every run. */
  compared(urn: string, result: 'same' | 'update' | 'replace', id = urn): void {
    if (result === 'same') this.unfinished.delete(urn);
    if (result !== 'replace') return;
    if (this.failed !== undefined) throw refusal(urn, 'replacing it', `${labelOf(this.failed)} has failed`);
    this.replaced.add(identityOf(urn, id));
  }

  /** Runs the creation or update of a resource. */
  async change<Result>(urn: string, isRequired: boolean, work: () => Promise<Result>): Promise<Result> {
    // Pulumi recreates even an excluded resource that was deleted with a dependency, from its outdated inputs.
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
    const other = this.findUnfinished();
    if (other !== undefined && !this.declared.has(urn) && !this.replaced.has(identityOf(urn, id))) {
      throw refusal(urn, 'deleting it', `${labelOf(this.failed ?? other)} has failed or was skipped`);
    }
    this.deleted.add(urn);
  }

  /** A process without declared resources may be deleting those of a moved environment, whose successors are in another one. */
  private findUnfinished(): string | undefined {
    const sets = this.declared.size > 0 ? [this.unfinished.own] : this.unfinished.readOthers();
    const [first] = sets.find((urns) => urns.size > 0) ?? [];
    return first;
  }
}

/** After a rename with an alias, Pulumi compares a resource under its new URN, but deletes it under the old one. */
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
