/**
 * Gets `up` past a bad machine or stack. Pulumi stops at the first failure, so it runs again without what has failed and
 * what depends on that, and without deletions. Its own `--continue-on-error` would delete resources whose successors have
 * failed, and never ends if a deletion fails that a replacement waits for.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { MEMBERS_SUFFIX, NOTES_VARIABLE, readNotes } from '../../core/failure-notes';
import { describeResource, subjectOf } from '../../core/state/subject';
import { typeOf } from '../../core/state/urn';
import { type RecordedFailure, type UnfinishedStep } from '../../core/swarm/releases/unfinished';
import { type Planned, isChanged } from '../project/pulumi/steps';
import { wasKilled, type Exit } from '../terminal/process';
import { isProxies } from './only/shared';
import { exclusionsForSites } from './sites-after-failure';
import { isUnsafeToExclude } from './unsafe-exclusion';

/** The end of one `pulumi up`. */
export interface Pass extends Exit {
  /** URNs of the resources whose creation, update or deletion has failed. */
  failed: readonly string[];
  /** The causes of failures, by URN. Default: unknown. */
  errors?: ReadonlyMap<string, RecordedFailure>;
  /** True if it has begun to change a resource. Default: unknown. */
  hasBegun?: boolean;
}

/** The end of all passes. */
export interface Outcome extends Exit {
  /** True if the run has failed, but only in releases that have left a true state: the next run needs no refresh. */
  isContained: boolean;
  /** The resources that have failed, and the nodes and stacks that were left out because of them. */
  unfinishedSteps: UnfinishedStep[];
  /** True if everything else was done. */
  hasFinishedOtherSteps: boolean;
  hasBegun: boolean;
}

/** Runs Pulumi on one environment. */
export interface PassRunner {
  /** @param variables additional environment variables */
  up(options: readonly string[], variables: Record<string, string>): Promise<Pass>;
  /** Returns the resources of a preview; undefined if it fails. */
  preview(options: readonly string[]): Promise<Planned[] | undefined> | Planned[] | undefined;
  /** Prints a line. */
  say(message: string): void;
}

/** Pulumi takes either targets or exclusions, and a plan binds it to one pass. */
const ONE_PASS_ONLY = /^(-t|--(target|target-replace|plan|continue-on-error)(=|$))/;

/**
 * Runs `pulumi up` until all is done that doesn't depend on a failure.
 * @returns the status of the last pass that has failed, if any
 */
export async function upInPasses(runner: PassRunner, options: readonly string[]): Promise<Outcome> {
  const folder = mkdtempSync(path.join(tmpdir(), 'swarm-passes-'));
  const passes = new Passes(runner, path.join(folder, 'failures'));
  try {
    const hasFailed = await passes.up(options);
    if (hasFailed && !options.some((option) => ONE_PASS_ONLY.test(option))) await passes.goOn(forLaterPasses(options));
    return passes.outcome;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

class Passes {
  private exit: Exit = { status: 0, isInterrupted: false };
  /** URNs of the resources that later passes exclude. */
  private readonly failed = new Set<string>();
  private readonly errors = new Map<string, RecordedFailure>();
  /** The changes that depend on a failure; undefined while they are unknown. */
  private left?: Planned[];
  private isStopped = false;
  private hasBegun = false;

  /** @param notes file in which the providers note failures */
  constructor(
    private readonly runner: PassRunner,
    private readonly notes: string,
  ) {}

  get outcome(): Outcome {
    const failed = [...this.failed].map((urn) => ({ urn, error: 'its change has failed', ...this.errors.get(urn) }));
    const left = new Set(this.left?.filter(({ kind }) => kind === 'stack' || kind === 'node').map(({ urn }) => urn));
    return {
      ...this.exit,
      isContained: this.isContained,
      unfinishedSteps: [...failed, ...[...left].filter((urn) => !this.failed.has(urn)).map((urn) => ({ urn }))],
      hasFinishedOtherSteps: this.left !== undefined && !this.isStopped,
      hasBegun: this.hasBegun,
    };
  }

  private get isContained(): boolean {
    const contained = readNotes(this.notes).filter(({ kind }) => kind === 'contained');
    const isContained = (urn: string): boolean => contained.some(({ name }) => name === urn);
    return !this.isStopped && this.failed.size > 0 && [...this.failed].every(isContained);
  }

  /** Runs one pass. @returns true if further resources have failed, and the next pass can do without them */
  async up(options: readonly string[]): Promise<boolean> {
    const [notesBefore, failedBefore] = [readNotes(this.notes).length, this.failed.size];
    const pass = await this.runner.up(options, { [NOTES_VARIABLE]: this.notes });
    const { status, isInterrupted, failed, errors = [], hasBegun = false } = pass;
    for (const [urn, error] of errors) this.errors.set(urn, error);
    this.hasBegun ||= hasBegun;
    this.exit = { status: status === 0 ? this.exit.status : status, isInterrupted };
    const notes = readNotes(this.notes).slice(notesBefore);
    const waited = new Set(notes.filter(({ kind }) => kind === 'wait').map(({ name }) => name));
    for (const urn of failed) if (!waited.has(urn)) this.failed.add(urn);
    // Each pass excludes more than the one before, so the passes end.
    const hasNewFailures = this.failed.size > failedBefore;
    const isStuck = status !== 0 && !hasNewFailures;
    this.isStopped = isInterrupted || wasKilled(status) || isStuck;
    return hasNewFailures && !this.isStopped;
  }

  /** Makes the changes that don't depend on a failure, and deletes only if no failure matters. */
  async goOn(options: readonly string[]): Promise<void> {
    const excluding = (more: readonly string[] = []): string[] => [
      ...options,
      ...[...this.failed, ...more].flatMap((urn) => ['--exclude', urn]),
    ];
    for (let hasNewFailures = true; hasNewFailures;) {
      const planned = await this.runner.preview([...excluding(), '--exclude-dependents']);
      // An exclusion doesn't keep Pulumi from deleting a resource again that is in the way of a replacement.
      if (!planned || planned.some(({ deletesOld, urn }) => deletesOld && this.failed.has(urn))) return;
      if (!planned.some(isDue)) break;
      if (isUnsafeToExclude((await this.runner.preview(options)) ?? [], this.failed)) {
        this.runner.say('the other changes wait for the next run, as they can’t be separated from the failed ones');
        return;
      }
      this.runner.say(`continuing without ${[...new Set([...this.failed].map(describeResource))].join(', ')}`);
      hasNewFailures = await this.up([
        ...excluding(planned.filter(isDeletion).map(({ urn }) => urn)),
        '--exclude-dependents',
      ]);
    }
    if (this.isStopped) return;
    // With --exclude-dependents, Pulumi keeps all that is connected to a failed resource, so deletions need another pass.
    const previewed = await this.runner.preview(excluding());
    this.left = previewed?.filter((one) => isDue(one) || isDeletion(one));
    const rest = previewed ?? [];
    const areSitesLeft = rest.some((one) => isDue(one) && isProxies(one));
    if (areSitesLeft && [...this.failed].every((urn) => subjectOf(urn).kind === 'stack'))
      await this.updateSites(options);
    if (!rest.some(isDeletion)) return;
    if ([...this.failed].every(onlyTellsOfOthers) && !rest.some(isDue)) {
      await this.up(excluding());
      this.left = [];
    } else this.runner.say('some resources failed, so what has left the environment is not deleted yet');
  }

  /** The proxies depend on all stacks with sites, but the sites of a released stack can't wait for a failed one. */
  private async updateSites(options: readonly string[]): Promise<void> {
    const planned = await this.runner.preview(options);
    const excluded = planned && exclusionsForSites(planned);
    if (!excluded) {
      this.runner.say('the sites stay as they were, until the failed stacks are released');
      return;
    }
    this.runner.say('updating the sites of the stacks that were released');
    await this.up([...options, ...excluded.flatMap((urn) => ['--exclude', urn])]);
    this.left = this.left?.filter((one) => !isProxies(one));
  }
}

/** Leaves out the refresh and replacements, which the first pass has done. */
function forLaterPasses(options: readonly string[]): string[] {
  const isDone = (option: string, index: number): boolean =>
    /^(-r$|--(refresh|replace)(=|$))/.test(option) || options[index - 1] === '--replace';
  return [...options.filter((option, index) => !isDone(option, index)), '--refresh=false'];
}

/** True for a resource that has left the program. */
function isDeletion({ action, deletesOld }: Planned): boolean {
  return action === 'delete' && !deletesOld;
}

/** True for a resource that is created, updated or replaced, unless it waits for a node that is down. */
function isDue(resource: Planned): boolean {
  return isChanged(resource) && resource.action !== 'delete' && resource.before?.outputs?.isPending !== true;
}

/** Returns true for a resource that tells a host about the others. A host that is off mustn't keep a node from leaving. */
function onlyTellsOfOthers(urn: string): boolean {
  return urn.endsWith(MEMBERS_SUFFIX) && ['swarm:index:Host', 'command:remote:Command'].includes(typeOf(urn));
}
