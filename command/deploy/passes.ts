/**
 * Lets `up` finish the rest of its work when one machine or stack fails. Pulumi stops at the first failure, so `up`
 * runs it several times, and each `pulumi up` is a "pass". A later pass excludes the failed resources, the resources
 * that depend on them, and all deletions. In a file of notes (core/failure-notes.ts), the providers tell of their
 * failures.
 *
 * Pulumi's own `--continue-on-error` won't do: it deletes resources whose successors have failed, and it hangs if a
 * deletion fails that a replacement waits for.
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
  /** True if only releases have failed, and Pulumi's state is still accurate, so that the next run needs no refresh. */
  isContained: boolean;
  /** The resources that have failed, and the nodes and stacks that were left out because of them. */
  unfinishedSteps: UnfinishedStep[];
  /** True if everything else was done. */
  hasFinishedOtherSteps: boolean;
  /** True if any pass has begun to change a resource. */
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

/** Options that rule out further passes: Pulumi takes either targets or exclusions, and a saved plan fits one pass. */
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
    if (hasFailed && !options.some((option) => ONE_PASS_ONLY.test(option)))
      await passes.continueAfterFailure(forLaterPasses(options));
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
  private blocked?: Planned[];
  /** True if the last pass was interrupted or killed, or has failed without a newly failed resource. */
  private isStopped = false;
  private hasBegun = false;

  /** @param notes file in which the providers note failures */
  constructor(
    private readonly runner: PassRunner,
    private readonly notes: string,
  ) {}

  get outcome(): Outcome {
    const failed = [...this.failed].map((urn) => ({ urn, error: 'its change has failed', ...this.errors.get(urn) }));
    const blockedStacksAndNodes = this.blocked?.filter(({ kind }) => kind === 'stack' || kind === 'node') ?? [];
    const leftOut = [...new Set(blockedStacksAndNodes.map(({ urn }) => urn))].filter((urn) => !this.failed.has(urn));
    return {
      ...this.exit,
      isContained: this.isContained,
      unfinishedSteps: [...failed, ...leftOut.map((urn) => ({ urn }))],
      hasFinishedOtherSteps: this.blocked !== undefined && !this.isStopped,
      hasBegun: this.hasBegun,
    };
  }

  /** True if each failure has a `contained` note, by which the provider says that the state is still accurate. */
  private get isContained(): boolean {
    const contained = readNotes(this.notes).filter(({ kind }) => kind === 'contained');
    const isContained = (urn: string): boolean => contained.some(({ name }) => name === urn);
    return !this.isStopped && this.failed.size > 0 && [...this.failed].every(isContained);
  }

  /** Runs one pass. @returns true if further resources have failed, and another pass may exclude them */
  async up(options: readonly string[]): Promise<boolean> {
    const [notesBefore, failedBefore] = [readNotes(this.notes).length, this.failed.size];
    const pass = await this.runner.up(options, { [NOTES_VARIABLE]: this.notes });
    const { status, isInterrupted, failed, errors = [], hasBegun = false } = pass;
    for (const [urn, error] of errors) this.errors.set(urn, error);
    this.hasBegun ||= hasBegun;
    this.exit = { status: status === 0 ? this.exit.status : status, isInterrupted };
    const notes = readNotes(this.notes).slice(notesBefore);
    // A resource that only stopped waiting for another one isn't excluded, so that the next pass tries it again.
    const waited = new Set(notes.filter(({ kind }) => kind === 'wait').map(({ name }) => name));
    for (const urn of failed) if (!waited.has(urn)) this.failed.add(urn);
    // Each pass excludes more than the one before, so the passes end.
    const hasNewFailures = this.failed.size > failedBefore;
    const isStuck = status !== 0 && !hasNewFailures;
    this.isStopped = isInterrupted || wasKilled(status) || isStuck;
    return hasNewFailures && !this.isStopped;
  }

  /**
   * Runs the passes after a failure, in three stages:
   * 1. It creates and updates what doesn't depend on a failed resource, until a pass has no new failure.
   * 2. If only stacks have failed, it updates the sites of the other stacks.
   * 3. It deletes what has left the program, but only if nothing else is due, and all failed resources merely tell a
   *    host about the other hosts.
   */
  async continueAfterFailure(options: readonly string[]): Promise<void> {
    const excluding = (more: readonly string[] = []): string[] => [
      ...options,
      ...[...this.failed, ...more].flatMap((urn) => ['--exclude', urn]),
    ];
    for (let hasNewFailures = true; hasNewFailures;) {
      const planned = await this.runner.preview([...excluding(), '--exclude-dependents']);
      // Gives up if a failed resource is in the way of a replacement: Pulumi would try to delete it, even if excluded.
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
    this.blocked = previewed?.filter((one) => isDue(one) || isDeletion(one));
    const rest = previewed ?? [];
    const areSitesLeft = rest.some((one) => isDue(one) && isProxies(one));
    if (areSitesLeft && [...this.failed].every((urn) => subjectOf(urn).kind === 'stack'))
      await this.updateSites(options);
    if (!rest.some(isDeletion)) return;
    if ([...this.failed].every(onlyListsOtherHosts) && !rest.some(isDue)) {
      await this.up(excluding());
      this.blocked = [];
    } else this.runner.say('some resources failed, so what has left the environment is not deleted yet');
  }

  /**
   * Runs a pass for the HTTPS proxies. They depend on all stacks with sites, so the earlier passes have left them out.
   * But the sites of a released stack must not wait for a failed stack.
   */
  private async updateSites(options: readonly string[]): Promise<void> {
    const planned = await this.runner.preview(options);
    const excluded = planned && exclusionsForSites(planned);
    if (!excluded) {
      this.runner.say('the sites stay as they were, until the failed stacks are released');
      return;
    }
    this.runner.say('updating the sites of the stacks that were released');
    await this.up([...options, ...excluded.flatMap((urn) => ['--exclude', urn])]);
    this.blocked = this.blocked?.filter((one) => !isProxies(one));
  }
}

/** Leaves out the refresh and replacements, which the first pass has done. */
function forLaterPasses(options: readonly string[]): string[] {
  // `--replace <urn>` is two words, so the word after it goes too.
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

/**
 * True for a resource such as `node2-members`, which tells a host about the other hosts. Its failure prevents no
 * deletion, as a host that is off must not keep another node from leaving.
 */
function onlyListsOtherHosts(urn: string): boolean {
  return urn.endsWith(MEMBERS_SUFFIX) && ['swarm:index:Host', 'command:remote:Command'].includes(typeOf(urn));
}
