/**
 * Speeds up the health check that ends `up` (its verdict), by doing the slow work while `up` only waits.
 *
 * While Pulumi starts, this decrypts the state, logs in, and asks the machines the health check's questions. A change
 * discards the answers, and it asks again while swarm watches the new tasks. The health check uses these early answers
 * if they are all good and recent, and no node, service or task has changed since. Otherwise it asks by itself.
 *
 * up.ts calls `begin` before Pulumi starts, `follow` with each event of the run, and `end` last. The summary of the run
 * calls `reusable` and `askMachines`.
 */
import type { ExportedState, StoredResource } from '../../core/state/exported';
import { typeOf } from '../../core/state/urn';
import type { Access } from '../../operations/access/access';
import { readSwarm } from '../../operations/access/services';
import { readDeployments } from '../../operations/health';
import {
  type Answers,
  areAllGood,
  areSameQuestions,
  type AskMachines,
  askMachines,
  type Questions,
} from '../../operations/health/answers';
import { declaredIn } from '../declared';
import { RunningEnvironment } from '../open';
import type { RunEvent } from '../project/pulumi/events';
import { decryptInBackground, resourcesOf, stateInFile } from '../project/pulumi/state';
import { actionOf } from '../project/pulumi/steps';
import type { NamedEnvironment } from '../target';
import { stateWithoutExport } from '../verdict-state';

/** In a larger swarm, the logins would compete with those of the provider, and the time saved hardly counts. */
const MAX_NODES = 8;

/** Maximum age of early answers. Swarm's watch of new tasks (5 s) and the end of Pulumi together take less. */
const RECENT_MS = 15_000;

/** The types that a release changes. A change of any other type may change a machine, its login or its rules. */
const RELEASE_TYPES = ['swarm:index:Stack', 'swarm:index:NodeImage', 'swarm:index:PromotedImage'];

interface Inquiry {
  questions: Questions;
  /**
   * The answers, with their time in milliseconds since 1970. Undefined unless all are good, as a bad answer in a busy
   * moment of the run must not cause a warning.
   */
  result: Promise<{ answers: Answers; at: number } | undefined>;
}

interface Opened {
  /** With the state from before the run. */
  running: RunningEnvironment;
  state: ExportedState;
}

export class HeadStart {
  /** Undefined before {@link begin}, after {@link end}, and if the state can't be read. */
  private opened?: Promise<Opened | undefined>;
  /** The latest round of questions. Undefined once a change has made it outdated, or the health check has used it. */
  private inquiry?: Promise<Inquiry | undefined>;
  /** URNs of the resources that the run has begun to change. */
  private readonly changed = new Set<string>();
  /** URNs of the resources that are changing something now. */
  private readonly busy = new Set<string>();
  private readonly ended = new AbortController();

  /**
   * Opens the environment and asks its machines, if it has 1 to MAX_NODES nodes. Does nothing with a remote backend,
   * where counting the nodes would take a slow `pulumi stack export`.
   */
  begin(target: NamedEnvironment): void {
    const nodes = stateInFile(target)?.deployment?.resources?.filter(({ type }) => type === 'swarm:index:Node') ?? [];
    if (nodes.length === 0 || nodes.length > MAX_NODES) return;
    this.opened = open(target, this.ended.signal).catch(() => undefined);
    this.ask();
  }

  /** Returns the connections so far, and the decrypted resources that the run has left as they were. */
  async reusable(): Promise<{ access: Access; decrypted: StoredResource[] } | undefined> {
    const opened = await this.opened;
    if (!opened) return undefined;
    // The root resource is never reused: it has the program's outputs, which change without a step.
    const isUnchanged = ({ urn, type }: StoredResource): boolean =>
      !this.changed.has(urn) && type !== 'pulumi:pulumi:Stack';
    return { access: opened.running.access, decrypted: opened.state.deployment?.resources?.filter(isUnchanged) ?? [] };
  }

  /** Discards the answers when a resource begins to change, and asks again once all running steps only watch. */
  follow(event: RunEvent): void {
    if (spoilsHeadStart(event)) void this.end();
    if (event.type === 'begin' && actionOf(event.step)) {
      this.changed.add(event.step.urn);
      this.markBusy(event.step.urn);
    } else if (event.type === 'end') {
      this.busy.delete(event.step.urn);
    } else if (event.type === 'progress' && event.progress.state === 'running') {
      this.markBusy(event.urn);
    } else if (event.type === 'progress' && event.progress.state === 'watching') {
      this.busy.delete(event.urn);
      if (this.busy.size === 0 && !this.inquiry) this.ask();
    }
  }

  /** Returns the early answers if they are recent and for the same questions, but only once. Otherwise asks now. */
  readonly askMachines: AskMachines = async (questions, access) => {
    const pending = this.inquiry;
    this.inquiry = undefined;
    const early = await pending;
    const result = early && areSameQuestions(early.questions, questions) ? await early.result : undefined;
    if (result && Date.now() - result.at <= RECENT_MS) return result.answers;
    return askMachines(questions, access);
  };

  /** Forgets the answers, and closes the connections. */
  async end(): Promise<void> {
    const { opened } = this;
    this.opened = undefined;
    this.inquiry = undefined;
    this.ended.abort();
    await (await opened)?.running.access.close();
  }

  private markBusy(urn: string): void {
    this.busy.add(urn);
    this.inquiry = undefined;
  }

  /** Starts a round of questions. Failures are ignored: the health check then asks by itself, and reports them. */
  private ask(): void {
    this.inquiry = this.opened?.then((opened) => opened && inquire(opened.running)).catch(() => undefined);
  }
}

/** True if the state or the logins from before the run may be outdated: the run is more than a successful release. */
function spoilsHeadStart(event: RunEvent): boolean {
  if (event.type === 'end') return event.outcome !== 'done';
  if (event.type !== 'begin') return false;
  if (event.step.op === 'refresh') return true;
  return actionOf(event.step) !== undefined && !RELEASE_TYPES.includes(typeOf(event.step.urn));
}

async function open(target: NamedEnvironment, signal: AbortSignal): Promise<Opened> {
  const state = stateWithoutExport(target) ?? (await decryptInBackground(target, signal));
  return { running: new RunningEnvironment(target, resourcesOf(target, state), signal), state };
}

async function inquire(running: RunningEnvironment): Promise<Inquiry> {
  const declared = declaredIn(running);
  const [snapshot, { histories }] = await Promise.all([
    readSwarm(running.onManager, running),
    readDeployments(declared, running),
  ]);
  const questions = { declared, histories, snapshot };
  const result = askMachines(questions, running).then(
    (answers) => (areAllGood(answers) ? { answers, at: Date.now() } : undefined),
    () => undefined,
  );
  return { questions, result };
}
