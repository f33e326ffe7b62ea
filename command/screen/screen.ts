/**
 * The output of `up`, `preview`, `down`, `on`, `restore`, `rollback`, `restart` and `backup`. One Screen lasts for the
 * whole command, and gets the events of all its runs of Pulumi through `follow`.
 *
 * It prints a heading, and a line for each finished step (board.ts). While `during` runs, "live lines" below these show
 * the running steps. Errors and the warnings of machines are collected, until the command calls `endSteps` and
 * `printFailure`. With `--verbose`, Pulumi prints its own output, and the events are ignored.
 */
import { TAKEN_OVER } from '../../core/progress';
import { type Subject, subjectOf } from '../../core/state/subject';
import type { StepContext } from '../../operations/context';
import type { RunEvent } from '../project/pulumi/events';
import type { Message } from '../project/pulumi/messages';
import { actionOf, isChanged, plannedIn, type PreviewStep } from '../project/pulumi/steps';
import { printError } from '../terminal/print';
import { Board } from './board';
import type { LiveLines } from './live-lines';
import { failureText, joinMessages, NEW_BUILD, withSubject } from './messages';
import { planLines } from './plan';
import { formatElapsed, stepLine } from './wording';

/**
 * The notes of these kinds may announce a pause or a restart, so they can't wait for the end of their step. `foreign`
 * is a resource of the user's own program.
 */
const ANNOUNCED: readonly Subject['kind'][] = ['stack', 'swarm', 'engine', 'foreign'];

/** The warnings of these kinds are printed at once. Those of machines are joined after the last step. */
const WARNED_AT_ONCE: readonly Subject['kind'][] = [...ANNOUNCED, 'record', 'check'];

/** Steps of these kinds change nothing on a machine. A `record` exists only in the state; `check` is the preflight. */
const HARMLESS: readonly Subject['kind'][] = ['record', 'check', 'host key'];

/** Time in which a log gets no live lines until something is printed. So a run without changes stays one line. */
const SILENT_START_MS = 90_000;

export interface ScreenOptions {
  environment: string;
  /** What the command does, for its first line: `deploying`. Undefined for a preview. */
  activity?: string;
  /** True to leave the screen to Pulumi. */
  isVerbose: boolean;
  live: LiveLines;
  /** See {@link Board}. */
  saveNotes: (lines: readonly string[]) => string;
}

export class Screen {
  readonly isVerbose: boolean;
  /** The resources that the command has begun to change, by URN. */
  readonly changed = new Map<string, Subject>();
  private readonly begin = Date.now();
  private readonly board: Board;
  private readonly planned: PreviewStep[] = [];
  /** URNs of the resources whose machine couldn't be reached. */
  private readonly skipped = new Set<string>();
  private readonly printed = new Set<string>();
  /**
   * Messages that are printed later. Notes (`info`) are only collected in a preview, which lists them with its changes.
   */
  private readonly collected: Record<Message['severity'], Message[]> = { info: [], warning: [], error: [] };
  /** The errors from before the current run of Pulumi. */
  private earlierErrors = new Set<Message>();
  /** What the command is doing while no step has a line. */
  private status = { text: '', since: this.begin };
  private hasShownWait = false;
  private isInterrupted = false;
  /** `empty`: nothing is printed yet. `steps`: the last line belongs to the list of steps. */
  private position: 'empty' | 'steps' | 'result' = 'empty';

  constructor(private readonly options: ScreenOptions) {
    this.isVerbose = options.isVerbose;
    this.board = new Board(options.saveNotes);
  }

  /** The time since the command's start, such as `19 s`. */
  get elapsed(): string {
    return formatElapsed(Date.now() - this.begin);
  }

  /** True if the command has begun to change anything but the state. */
  get hasChanged(): boolean {
    return [...this.changed.values()].some(({ kind }) => !HARMLESS.includes(kind));
  }

  get hasErrors(): boolean {
    return this.collected.error.length > 0;
  }

  /** Shows live lines while `work` runs. Nothing else may print meanwhile. @param status such as `finding the changes` */
  async during<T>(status: string, work: () => Promise<T> | T): Promise<T> {
    if (this.isVerbose) return work();
    this.earlierErrors = new Set(this.collected.error);
    this.setStatus(status);
    this.options.live.start(() => this.liveLines());
    try {
      return await work();
    } finally {
      this.options.live.stop();
      this.board.stop(Date.now());
      this.printSteps(this.board.takeFinished());
    }
  }

  /** Shows the command's own work on a resource like a step of Pulumi. @param label such as `roll back shop` */
  async asStep(
    urn: string,
    label: string,
    signal: AbortSignal,
    work: (context: StepContext) => Promise<void>,
  ): Promise<void> {
    const context: StepContext = {
      signal,
      status: (text) => {
        this.follow({ type: 'status', urn, text });
      },
      info: (text) => {
        this.printOnce(stepLine('note', withSubject({ urn, severity: 'info', text })));
      },
      warn: (text) => {
        this.tell({ urn, severity: 'warning', text });
      },
      report: (progress) => {
        this.follow({ type: 'progress', urn, progress: { machine: '', detail: '', ...progress } });
      },
    };
    this.printHeading();
    this.board.open(urn, { label, name: '', rank: 0, isRemoval: false }, Date.now());
    await this.during(label, async () => {
      try {
        await work(context);
        this.board.end(urn, 'done', Date.now());
      } catch (error) {
        this.board.end(urn, signal.aborted ? 'stopped' : 'failed', Date.now());
        throw error;
      }
    }).finally(() => {
      this.endSteps();
    });
  }

  /** Says what the command waits for, within {@link during}. */
  readonly showWait = (text: string): void => {
    this.setStatus(text);
    if (this.isVerbose) console.error(text);
    // The reason can change every second. A log gets later reasons with the live lines.
    else if (!this.options.live.isRedrawn && !this.hasShownWait) this.printSteps([stepLine('...', text)]);
    this.hasShownWait = true;
  };

  /** Prints a note of the command among the steps. */
  readonly say = (text: string): void => {
    if (this.isVerbose) console.error(`environment ${this.options.environment}: ${text}`);
    else this.printSteps([stepLine('note', text)]);
  };

  /** Prints the result of the command's own work among the steps. */
  printResult(state: 'done' | 'failed', text: string): void {
    this.printSteps([stepLine(state, text)]);
  }

  sayInterrupted(): void {
    this.isInterrupted = true;
    const running = this.board.runningTitles();
    const awaited =
      running.length > 0 ? `waiting for these steps to stop: ${running.join('; ')}` : 'waiting for Pulumi to stop';
    if (!this.isVerbose)
      this.say(`interrupted; ${awaited}\nAnother Ctrl-C ends the run at once, without saving the state.`);
  }

  follow(event: RunEvent): void {
    if (this.isVerbose) return;
    if (event.type === 'planned') this.planned.push(event.step);
    else if (event.type === 'begin') this.onBegin(event.step);
    else if (event.type === 'message') this.tell(event.message);
    else if (event.type === 'status') {
      if (!this.board.setStatus(event.urn, event.text)) this.setStatus(event.text || 'finding further changes');
    } else if (event.type === 'progress') {
      this.board.setProgress(event.urn, event.progress, Date.now());
      if (!['running', 'watching'].includes(event.progress.state)) this.printFinishedAfter(event.urn);
    } else if (event.type === 'end' && actionOf(event.step)) {
      this.status = { text: 'finding further changes', since: Date.now() };
      if (event.outcome === 'skipped') this.skipped.add(event.step.urn);
      this.board.end(
        event.step.urn,
        this.isInterrupted && event.outcome === 'failed' ? 'stopped' : event.outcome,
        Date.now(),
      );
      this.printFinishedAfter(event.step.urn);
    }
  }

  /** Prints the changes that a preview has found, and its result. @param command such as `up` */
  printPlan(command: string, hasFailed: boolean): void {
    if (this.isVerbose) return;
    const resources = plannedIn(this.planned);
    const lines = planLines(resources, this.collected.info);
    this.printSteps(lines);
    this.endSteps();
    const isListed = planLines(resources, []).length > 0;
    const unlisted = resources.some(isChanged) ? 'only update its state' : 'change nothing';
    if (hasFailed)
      this.printFailure(isListed ? ['the preview has stopped there, so the list above is incomplete'] : []);
    else
      this.options.live.print(
        `${this.options.environment}: ${command} would ${isListed ? 'make the changes above' : unlisted}`,
      );
  }

  /**
   * Prints the remaining warnings, and sets the result off from them.
   * @param downNodes names of the nodes whose skipped changes the verdict reports. Default: none
   */
  endSteps(downNodes: readonly string[] = []): void {
    const isInVerdict = ({ urn }: Message): boolean => this.skipped.has(urn) && downNodes.includes(subjectOf(urn).name);
    const warnings = this.collected.warning.splice(0).filter((warning) => !isInVerdict(warning));
    for (const text of joinMessages(warnings)) this.printOnce(`warning: ${text}`);
    if (this.position !== 'steps') return;
    this.options.live.print('');
    this.position = 'result';
  }

  /** Prints the errors so far, if there are any. @param now what runs now */
  printFailure(now: readonly string[] = []): void {
    if (!this.hasErrors) return;
    this.endSteps();
    printError(failureText(this.collected.error.splice(0), now));
  }

  /** Changes the live line, within {@link during}. */
  setStatus(text: string): void {
    if (text !== this.status.text) this.status = { text, since: Date.now() };
  }

  private onBegin(step: PreviewStep): void {
    if (step.op === 'refresh') this.setStatus('reading the machines and the swarm');
    if (!actionOf(step)) return;
    this.changed.set(step.urn, subjectOf(step.urn));
    // If a later run of Pulumi tries a resource again, the errors of its earlier attempts are dropped.
    this.collected.error = this.collected.error.filter(
      (error) => error.urn !== step.urn || !this.earlierErrors.has(error),
    );
    if (!this.board.begin(step, Date.now())) return;
    this.printHeading();
    this.printFinishedAfter(step.urn);
  }

  /** Prints a message of Pulumi at once, keeps it for the line of its step, or collects it for the end of the run. */
  readonly tell = (message: Message): void => {
    const { urn, severity, text } = message;
    const { kind } = subjectOf(urn);
    // The run gets one error for the interruption.
    if (this.isInterrupted && message.facts?.code === 'cancelled') return;
    // With this note, the provider says that a deletion removes nothing, as another resource manages the same thing
    // now.
    if (text === TAKEN_OVER && this.board.markAsForgotten(urn)) return;
    const isPreview = this.options.activity === undefined;
    const isForTheEnd = severity === 'error' || (severity === 'warning' && !WARNED_AT_ONCE.includes(kind));
    if (isForTheEnd || isPreview) {
      this.collected[severity].push(message);
      return;
    }
    if (severity === 'warning') {
      this.printOnce(`warning: ${withSubject(message)}`);
      return;
    }
    // A note about a newly built image is dropped, as the lines of the build and of the service show that.
    if (kind === 'stack' && NEW_BUILD.test(text)) return;
    if (!ANNOUNCED.includes(kind) && this.board.addNote(message)) return;
    // All engines announce the same change, so only the first note is printed. The step's line names all machines.
    const key = kind === 'engine' ? text : withSubject(message);
    this.printOnce(stepLine('note', withSubject(message)), key);
  };

  /**
   * Prints the finished steps, but only after an event of a stack or of the user's own resource. Pulumi works on a few
   * machines at a time, and their steps wait until then so that they can share a line.
   */
  private printFinishedAfter(urn: string): void {
    if (['stack', 'foreign'].includes(subjectOf(urn).kind)) this.printSteps(this.board.takeFinished());
  }

  /** Skips a text that was printed before, as each run of Pulumi repeats the messages of the program. */
  private printOnce(text: string, key = text): void {
    if (!this.printed.has(key)) this.printSteps([text]);
    this.printed.add(key);
  }

  private printSteps(lines: readonly string[]): void {
    if (lines.length === 0) return;
    this.printHeading();
    this.options.live.print(lines.join('\n'));
  }

  private printHeading(): void {
    const { environment, activity = 'preview', live } = this.options;
    if (this.position === 'empty') live.print(`${environment}: ${activity}`);
    this.position = 'steps';
  }

  private liveLines(): string[] {
    const running = this.board.runningLines(Date.now());
    const elapsed = Date.now() - this.begin;
    const current = running.length > 0 ? running : [stepLine('...', this.status.text, Date.now() - this.status.since)];
    if (this.options.live.isRedrawn) return [...this.board.finishedLines(), ...current];
    // The rest is for a log, where every line stays.
    if (this.position === 'empty' && elapsed < SILENT_START_MS) return [];
    return [...this.board.takeFinished(), ...current];
  }
}
