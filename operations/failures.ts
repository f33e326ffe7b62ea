/**
 * Records the failures of a run, so that no resource waits for another resource that has failed. The resources of one
 * provider process share an instance.
 *
 * After a failure, `up` runs Pulumi again for the remaining resources. Each such "pass" has new provider processes,
 * which learn of the earlier failures from a file (core/failure-notes.ts).
 */
import { hasStepFailed, StepError } from '../core/errors';
import { appendNote, readNotes, type FailureNote } from '../core/failure-notes';
import { NoManager } from './no-manager';

type Kind = FailureNote['kind'];

export class Failures {
  /** Messages by kind and name. */
  private readonly messagesByKind = new Map<Kind, Map<string, string>>();
  private notes?: { file: string; provider: string };
  /** True once an operation of this process has failed. Without --continue-on-error, Pulumi then starts no others. */
  isRunEnding = false;

  /**
   * Reads the failures of earlier passes from `file`, and appends new failures to it for the next pass.
   * @param provider the name of this provider resource; other providers' notes in the file are ignored
   */
  shareThrough(file: string, provider: string): void {
    for (const { kind, name } of readNotes(file).filter((note) => note.provider === provider)) this.record(kind, name);
    this.notes = { file, provider };
  }

  record(kind: Kind, name: string, message = `${name} has failed earlier in this run`): void {
    const messages = this.messagesByKind.get(kind) ?? new Map<string, string>();
    this.messagesByKind.set(kind, messages.set(name, message));
    if (this.notes) appendNote(this.notes.file, { provider: this.notes.provider, kind, name });
  }

  /**
   * Records a failure as "contained" if Pulumi's state is still true after it, as after a failed build or task, or a
   * refused release. The next run then needs no refresh. Other errors, such as a lost connection, aren't recorded:
   * only a refresh shows their damage.
   */
  recordContained(urn: string, error: unknown): void {
    if (hasStepFailed(error) && !(error instanceof NoManager)) this.record('contained', urn);
  }

  /** Lists what has failed, the earliest first. */
  names(kind: Kind): string[] {
    return [...(this.messagesByKind.get(kind)?.keys() ?? [])];
  }

  /** Returns the message of a machine's failure; undefined if it has none. */
  ofMachine(name: string): string | undefined {
    return this.messagesByKind.get('machine')?.get(name);
  }

  /** Ends a wait for other resources once the run is ending. @throws StepError (`wait-abandoned`) */
  abandonWaitIfEnding(wait: { machine: string; step: string }, { urn }: { urn: string }): void {
    if (!this.isRunEnding) return;
    this.record('wait', urn);
    throw new StepError({
      code: 'wait-abandoned',
      subject: wait.machine,
      step: `waiting for ${wait.step}`,
      cause: 'another resource has failed, which ends this run of Pulumi',
      fix: 'see the error of that resource',
    });
  }
}
