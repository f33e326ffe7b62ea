/** Turns the steps of a run into lines. It prints nothing, and reads no clock: times are milliseconds since any moment. */
import { type PartProgress } from '../../core/progress';
import { grouped } from '../../core/records';
import { subjectOf } from '../../core/state/subject';
import { type Message } from '../project/pulumi/messages';
import { plannedBy, type PreviewStep } from '../project/pulumi/steps';
import { MAX_NOTES, noteLines } from './messages';
import { byRank, joinTitles, stepLine, type Title, titleInState, titleOf } from './wording';

/** A step, or a part of a step, such as one service of a release. */
interface Task extends Title {
  /** `stopped`: Pulumi has ended before the task did. */
  state: 'running' | 'done' | 'skipped' | 'failed' | 'stopped';
  begin: number;
  end?: number;
  /** Shown while the task runs. */
  status: string;
  /** Shown in place of the status, also after the task's end. */
  detail: string;
  notes: Message[];
  /** By label and machine. */
  parts: Map<string, Task>;
}

/** A status may quote a long command of a Dockerfile. */
const LONGEST_STATUS = 200;

/** Parts of a status that the lines of the build and of the services say better. */
const REDUNDANT = /^building on \S+: |^\S+: (?=installing )|: all tasks running.*/;

export class Board {
  /** The running steps, by URN. */
  private readonly steps = new Map<string, Task>();
  /** The tasks whose last line is still to be taken. */
  private readonly tasks = new Set<Task>();

  /** @param saveNotes stores the notes that are too many for the screen, and returns where they are */
  constructor(private readonly saveNotes: (lines: readonly string[]) => string) {}

  /** @returns true if the step gets a line */
  begin(step: PreviewStep, now: number): boolean {
    const planned = plannedBy(step);
    const title = titleOf(planned, planned.deletesOld);
    // The step `replace` only stands between the creation and the deletion that do the work.
    if (!title || step.op === 'replace') return false;
    this.open(step.urn, title, now);
    // A component may never report its end.
    if (!(step.newState ?? step.oldState)?.custom) this.end(step.urn, 'done', now);
    return true;
  }

  open(urn: string, title: Title, now: number): void {
    this.steps.set(urn, this.add(title, now));
  }

  end(urn: string, state: Task['state'], now: number): void {
    const step = this.steps.get(urn);
    if (!step) return;
    this.steps.delete(urn);
    const parts = [...step.parts.values()];
    for (const task of [step, ...parts].filter(isRunning)) Object.assign(task, { state, end: now });
    // An image without a part of its own was there already, or has waited for a build that has its own line.
    const isIdle = subjectOf(urn).kind === 'image' && state !== 'skipped';
    if (isIdle || parts.some((part) => part.state === state)) this.tasks.delete(step);
  }

  /** Ends the steps that Pulumi has left running. */
  stop(now: number): void {
    for (const urn of this.steps.keys()) this.end(urn, 'stopped', now);
  }

  /** @returns false if the resource has no line */
  setStatus(urn: string, status: string): boolean {
    const step = this.steps.get(urn);
    for (const task of step ? [step, ...step.parts.values()] : []) task.status = status.replace(REDUNDANT, '');
    return step !== undefined;
  }

  setProgress(urn: string, { state, label, machine, detail }: Required<PartProgress>, now: number): void {
    const step = this.steps.get(urn);
    if (!step) return;
    const key = `${label} ${machine}`;
    const known = step.parts.get(key);
    const part =
      known && isRunning(known) ? known : this.add({ label, name: machine, rank: step.rank, isRemoval: false }, now);
    step.parts.set(key, part);
    part.detail = detail;
    if (state === 'running' || state === 'watching') return;
    Object.assign(part, { state: state === 'abandoned' ? 'stopped' : state, end: now });
    if (state === 'abandoned') this.tasks.delete(part);
  }

  /** Gives a running deletion the title of one that only changes the state. @returns false if the resource has no line */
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
    for (const task of finished.flat()) this.tasks.delete(task);
    return finished.flatMap((group) => [...resultLines(group), ...this.notesUnder(group)]);
  }

  /** Returns the lines of the work that has ended, but may begin on further machines. */
  heldLines(): string[] {
    return this.groups().flatMap((group) => (group.some(isRunning) ? [] : resultLines(group)));
  }

  runningLines(now: number): string[] {
    return this.groups().flatMap((group) => {
      const [first, ...others] = group.filter(isAtWork);
      if (!first) return [];
      const ended =
        new Set(group.map(({ name }) => name)).size - new Set(group.filter(isRunning).map(({ name }) => name)).size;
      const status = [first, ...others].map((task) => task.detail || task.status).find(Boolean) ?? '';
      const title = joinTitles([first, ...others]) + (ended > 0 ? ` (${ended} finished)` : '');
      const text = [title, status.replaceAll(/\s+/g, ' ').slice(0, LONGEST_STATUS)].filter(Boolean).join(': ');
      return stepLine('...', text, now - beginOf(group));
    });
  }

  /** Names the work that is going on, such as `release shop`. */
  runningTitles(): string[] {
    return [...grouped([...this.steps.values()].sort(byRank), ({ label }) => label).values()].map(joinTitles);
  }

  private add(title: Title, now: number): Task {
    const task: Task = { ...title, state: 'running', begin: now, status: '', detail: '', notes: [], parts: new Map() };
    this.tasks.add(task);
    return task;
  }

  private groups(): [Task, ...Task[]][] {
    return [...grouped([...this.tasks], ({ label }) => label).values()].sort(([one], [other]) => byRank(one, other));
  }

  private notesUnder(group: readonly Task[]): string[] {
    const all = noteLines(group.flatMap(({ notes }) => notes));
    const rest = all.length > MAX_NOTES ? [`and ${all.length - MAX_NOTES} more in ${this.saveNotes(all)}`] : [];
    return [...all.slice(0, MAX_NOTES), ...rest].map((text) => stepLine('', text));
  }
}

function isRunning({ state }: Task): boolean {
  return state === 'running';
}

/** False for a step whose parts have the lines. */
function isAtWork(task: Task): boolean {
  return isRunning(task) && ![...task.parts.values()].some(isRunning);
}

function beginOf(tasks: readonly Task[]): number {
  return Math.min(...tasks.map(({ begin }) => begin));
}

function resultLines(group: readonly Task[]): string[] {
  const byState = [...grouped(group, ({ state }) => state)].sort(([one], [other]) => one.localeCompare(other));
  return byState.map(([state, tasks]) => {
    const text = [joinTitles(tasks), state === 'skipped' ? 'unreachable' : tasks[0].detail].filter(Boolean).join(': ');
    return stepLine(state, text, Math.max(...tasks.map(({ end = 0 }) => end)) - beginOf(tasks));
  });
}
