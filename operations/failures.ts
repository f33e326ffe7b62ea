/** What has failed in a run, so that other resources don't wait for what can no longer happen. */
import { StepError } from '../core/errors';
import { appendNote, readNotes, type FailureNote } from '../core/failure-notes';
import { NoManager } from './access/no-manager';

type Kind = FailureNote['kind'];

/** Thrown by a resource that hasn't failed itself, but waited for one that Pulumi may no longer start. */
export class WaitAbandoned extends StepError {}

export class Failures {
  /** Messages by kind and name. */
  private readonly known = new Map<Kind, Map<string, string>>();
  private notes?: { file: string; provider: string };
  /** True once an operation of this process has failed. Pulumi starts no others then, unless it is told to. */
  isRunEnding = false;

  /** Takes over the failures of earlier passes, and notes new ones for the next. */
  shareThrough(file: string, provider: string): void {
    for (const { kind, name } of readNotes(file).filter((note) => note.provider === provider)) this.record(kind, name);
    this.notes = { file, provider };
  }

  record(kind: Kind, name: string, message = `${name} has failed earlier in this run`): void {
    const messages = this.known.get(kind) ?? new Map<string, string>();
    this.known.set(kind, messages.set(name, message));
    if (this.notes) appendNote(this.notes.file, { provider: this.notes.provider, kind, name });
  }

  /**
   * Records that a release has failed or was refused for a cause of its own, such as a build or a task. After any other
   * error, such as a lost connection, only a refresh shows what has to be repaired.
   */
  recordContained(urn: string, error: unknown): void {
    if (error instanceof StepError && error.kind === 'failed' && !(error instanceof NoManager))
      this.record('contained', urn);
  }

  /** Lists what has failed, the earliest first. */
  names(kind: Kind): string[] {
    return [...(this.known.get(kind)?.keys() ?? [])];
  }

  /** Returns the message of a machine's failure; undefined if it has none. */
  ofMachine(name: string): string | undefined {
    return this.known.get('machine')?.get(name);
  }

  /** Ends a wait for other resources once the run is ending. @throws WaitAbandoned */
  abandonWaitIfEnding(wait: { machine: string; step: string }, { urn }: { urn: string }): void {
    if (!this.isRunEnding) return;
    this.record('wait', urn);
    throw new WaitAbandoned({
      machine: wait.machine,
      step: `waiting for ${wait.step}`,
      cause: 'another resource has failed, which ends this run of Pulumi',
      fix: 'see the error of that resource',
    });
  }
}
