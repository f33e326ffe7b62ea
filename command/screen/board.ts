/**
 * Keeps track of the steps of a run, and turns them into lines such as `done    add nodes node1, node2    4 s`.
 * screen.ts passes it Pulumi's events, and prints the lines. It reads no clock itself: `now` is milliseconds since any
 * moment.
 *
 * A step is Pulumi's work on one resource. The provider may report substeps of it, such as a build, or one service of a
 * release, which then have the lines instead of their step. Entries with the same label share a line.
 */
import { type SubstepProgress } from '../../core/progress';
import { grouped } from '../../core/records';
import { subjectOf } from '../../core/state/subject';
import { type Message } from '../project/pulumi/messages';
import { plannedBy, type PreviewStep } from '../project/pulumi/steps';
import { MAX_NOTES, noteLines } from './messages';
import { byRank, joinTitles, stepLine, type Title, titleInState, titleOf } from './wording';

/** A step or a substep. */
interface Entry extends Title {
  /** `stopped`: Pulumi has ended before the entry did. */
  state: 'running' | 'done' | 'skipped' | 'failed' | 'stopped';
  begin: number;
  end?: number;
  /** Shown while the entry runs. */
  status: string;
  /** Shown in place of the status, also after the entry's end. */
  detail: string;
  notes: Message[];
  /** The substeps, by label and machine. */
  substeps: Map<string, Entry>;
}

/** A status may quote a long command of a Dockerfile. */
const LONGEST_STATUS = 200;

/**
 * Phrases that are cut from a status, as the lines of the build and of the services say them better: `building on
 * node1: `, the `node1: ` of `node1: installing …`, and `: all tasks running, monitoring them for failures`.
 */
const REDUNDANT = /^building on \S+: |^\S+: (?=installing )|: all tasks running.*/;

export class Board {
  /** The running steps, by URN. */
  private readonly steps = new Map<string, Entry>();
  /** The steps and substeps that are running, or whose result `takeFinished` hasn't returned yet. */
  private readonly entries = new Set<Entry>();

  /** @param saveNotes stores the notes that are too many for the screen, and returns where they are */
  constructor(private readonly saveNotes: (lines: readonly string[]) => string) {}

  /** @returns true if the step gets a line */
  begin(step: PreviewStep, now: number): boolean {
    const planned = plannedBy(step);
    const title = titleOf(planned, planned.deletesOld);
    // The step `replace` only stands between the creation and the deletion that do the work.
    if (!title || step.op === 'replace') return false;
    this.open(step.urn, title, now);
    // A component (a resource that isn't `custom`) is done at once, as Pulumi may never report its end.
    if (!(step.newState ?? step.oldState)?.custom) this.end(step.urn, 'done', now);
    return true;
  }

  open(urn: string, title: Title, now: number): void {
    this.steps.set(urn, this.add(title, now));
  }

  end(urn: string, state: Entry['state'], now: number): void {
    const step = this.steps.get(urn);
    if (!step) return;
    this.steps.delete(urn);
    const substeps = [...step.substeps.values()];
    for (const entry of [step, ...substeps].filter(isRunning)) Object.assign(entry, { state, end: now });
    // The step gets no line of its own if a substep shows the same result. Nor does an image, unless it was skipped:
    // without a substep, it was there already, or has only waited for a build that has its own line.
    const isImageWithoutLine = subjectOf(urn).kind === 'image' && state !== 'skipped';
    if (isImageWithoutLine || substeps.some((substep) => substep.state === state)) this.entries.delete(step);
  }

  /** Ends the steps that Pulumi has left running. */
  stop(now: number): void {
    for (const urn of this.steps.keys()) this.end(urn, 'stopped', now);
  }

  /** @returns false if the resource has no line */
  setStatus(urn: string, status: string): boolean {
    const step = this.steps.get(urn);
    for (const entry of step ? [step, ...step.substeps.values()] : []) entry.status = status.replace(REDUNDANT, '');
    return step !== undefined;
  }

  /** Begins, updates or ends a substep. An `abandoned` substep loses its line without a result. */
  setProgress(urn: string, { state, label, machine, detail }: Required<SubstepProgress>, now: number): void {
    const step = this.steps.get(urn);
    if (!step) return;
    const key = `${label} ${machine}`;
    const known = step.substeps.get(key);
    const substep =
      known && isRunning(known) ? known : this.add({ label, name: machine, rank: step.rank, isRemoval: false }, now);
    step.substeps.set(key, substep);
    substep.detail = detail;
    // A `watching` substep still runs, but only waits for time to pass, as while swarm watches new tasks.
    if (state === 'running' || state === 'watching') return;
    Object.assign(substep, { state: state === 'abandoned' ? 'stopped' : state, end: now });
    if (state === 'abandoned') this.entries.delete(substep);
  }

  /** Retitles a running deletion as `forget … (only the state changes)`. @returns false if the resource has no line */
  markAsForgotten(urn: string): boolean {
    const step = this.steps.get(urn);
    if (step) Object.assign(step, titleInState('forget', urn));
    return step !== undefined;
  }

  /** Keeps a note for the last line of its step. @returns false if the resource has no line */
  addNote(note: Message): boolean {
    const step = this.steps.get(note.urn);
    step?.notes.push(note);
    return step !== undefined;
  }

  /** Returns the last lines of the work that has ended on all machines, and forgets that work. */
  takeFinished(): string[] {
    const finished = this.groups().filter((group) => !group.some(isRunning));
    for (const entry of finished.flat()) this.entries.delete(entry);
    return finished.flatMap((group) => [...resultLines(group), ...this.notesUnder(group)]);
  }

  /** Like `takeFinished`, but without notes, and keeps the work: the same step may still begin on further machines. */
  finishedLines(): string[] {
    return this.groups().flatMap((group) => (group.some(isRunning) ? [] : resultLines(group)));
  }

  runningLines(now: number): string[] {
    return this.groups().flatMap((group) => {
      const [first, ...others] = group.filter(hasRunningLine);
      if (!first) return [];
      const countNames = (entries: readonly Entry[]): number => new Set(entries.map(({ name }) => name)).size;
      const ended = countNames(group) - countNames(group.filter(isRunning));
      const status = [first, ...others].map((entry) => entry.detail || entry.status).find(Boolean) ?? '';
      const title = joinTitles([first, ...others]) + (ended > 0 ? ` (${ended} finished)` : '');
      const text = [title, status.replaceAll(/\s+/g, ' ').slice(0, LONGEST_STATUS)].filter(Boolean).join(': ');
      return stepLine('...', text, now - beginOf(group));
    });
  }

  /** Names the work that is going on, such as `release shop`. */
  runningTitles(): string[] {
    return [...grouped([...this.steps.values()].sort(byRank), ({ label }) => label).values()].map(joinTitles);
  }

  private add(title: Title, now: number): Entry {
    const entry: Entry = {
      ...title,
      state: 'running',
      begin: now,
      status: '',
      detail: '',
      notes: [],
      substeps: new Map(),
    };
    this.entries.add(entry);
    return entry;
  }

  private groups(): [Entry, ...Entry[]][] {
    return [...grouped([...this.entries], ({ label }) => label).values()].sort(([one], [other]) => byRank(one, other));
  }

  private notesUnder(group: readonly Entry[]): string[] {
    const all = noteLines(group.flatMap(({ notes }) => notes));
    const rest = all.length > MAX_NOTES ? [`and ${all.length - MAX_NOTES} more in ${this.saveNotes(all)}`] : [];
    return [...all.slice(0, MAX_NOTES), ...rest].map((text) => stepLine('', text));
  }
}

function isRunning({ state }: Entry): boolean {
  return state === 'running';
}

/** True for a running entry, unless it has running substeps, which are shown instead. */
function hasRunningLine(entry: Entry): boolean {
  return isRunning(entry) && ![...entry.substeps.values()].some(isRunning);
}

function beginOf(entries: readonly Entry[]): number {
  return Math.min(...entries.map(({ begin }) => begin));
}

function resultLines(group: readonly Entry[]): string[] {
  const byState = [...grouped(group, ({ state }) => state)].sort(([one], [other]) => one.localeCompare(other));
  return byState.map(([state, entries]) => {
    const text = [joinTitles(entries), state === 'skipped' ? 'unreachable' : entries[0].detail]
      .filter(Boolean)
      .join(': ');
    return stepLine(state, text, Math.max(...entries.map(({ end = 0 }) => end)) - beginOf(entries));
  });
}
