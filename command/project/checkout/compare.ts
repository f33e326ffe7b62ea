/**
 * Asks git whether a checkout contains the commit from which an environment was deployed. If it doesn't, `up` would
 * undo that commit, and index.ts warns of it. Nothing is fetched.
 */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { hasCode, Failure } from '../../../core/errors';
import type { DeployedCommit } from '../state/history';

/** Whether a checkout contains the commit of a deployment. `unknown` says why git can't tell. */
export type Comparison = 'has' | 'lacks' | { unknown: string };

/** Git answers in milliseconds, unless the repository is huge or on a network drive. */
const GIT_MS = 10_000;

/** @param folder of the project */
export function compareCheckout(folder: string, deployment: DeployedCommit): Comparison {
  try {
    return compare(new Checkout(folder), deployment);
  } catch (error) {
    if (hasCode(error, 'git')) return { unknown: `git failed: ${error.message}` };
    throw error;
  }
}

function compare(checkout: Checkout, { commit, startTime, isDirty }: DeployedCommit): Comparison {
  const head = checkout.head();
  if (head === commit) {
    // The deployment had uncommitted changes, so a checkout of the same commit without any changes may lack them. The
    // checkout that has deployed them still has them, or has committed them since and isn't at this commit.
    return isDirty && checkout.isClean() ? { unknown: 'that commit was deployed with uncommitted changes' } : 'has';
  }
  const isKnown = checkout.knows(commit);
  if (isKnown && checkout.isAncestor(commit, head)) return 'has';
  if (isKnown && checkout.isAncestor(head, commit)) return 'lacks';
  if (checkout.isShallow()) return { unknown: 'this clone is shallow' };
  if (isKnown && (checkout.hasRewritten(commit) || checkout.hasChangesOf(commit))) return 'has';
  // The commit isn't in this history. If a commit from elsewhere is dated after the deployment, it may be the same
  // change: a squash merge or a rebase gives it another hash, and a later date.
  return checkout.hasReceivedCommitSince(startTime)
    ? { unknown: 'that commit is not on this branch, but may have been squashed or rebased' }
    : 'lacks';
}

/** The questions to git. All methods throw Failure (`git`) if git can't answer. */
class Checkout {
  constructor(private readonly folder: string) {}

  head(): string {
    return this.git(['rev-parse', '--verify', 'HEAD']).output;
  }

  /**
   * True if no file is changed or untracked. Pulumi counts untracked files too, when it records a deployment as dirty.
   */
  isClean(): boolean {
    return this.git(['status', '--porcelain']).output === '';
  }

  isShallow(): boolean {
    return this.git(['rev-parse', '--is-shallow-repository']).output === 'true';
  }

  /** True if the repository has the commit, on any branch or none. */
  knows(commit: string): boolean {
    return this.git(['rev-parse', '--verify', '--quiet', `${commit}^{commit}`]).isYes;
  }

  isAncestor(older: string, newer: string): boolean {
    return this.git(['merge-base', '--is-ancestor', older, newer]).isYes;
  }

  /**
   * True if the current branch had the commit before an amend or a rebase. `git push --force-if-includes` asks the
   * same.
   */
  hasRewritten(commit: string): boolean {
    const branch = this.git(['symbolic-ref', '--quiet', 'HEAD']);
    if (!branch.isYes) return false;
    const earlier = this.lines(['log', '--walk-reflogs', '--no-show-signature', '--format=^%H', branch.output, '--']);
    // Lists the commit unless one of the branch's earlier heads (`^<hash>`) contains it.
    return this.git(['rev-list', '--max-count=1', '--stdin'], [commit, ...earlier, ''].join('\n')).output === '';
  }

  /** True if merging the commit would change no file. Before version 2.38, git can't tell. */
  hasChangesOf(commit: string): boolean {
    const { status, stdout } = this.run(['merge-tree', '--write-tree', 'HEAD', commit]);
    return status === 0 && stdout.trim() === this.git(['rev-parse', 'HEAD^{tree}']).output;
  }

  /** True if the history has a commit of that time or later that wasn't made by `git commit` in this checkout. */
  hasReceivedCommitSince(seconds: number): boolean {
    const madeHere = new Set(this.lines(['rev-list', '--walk-reflogs', '--grep-reflog=^commit', 'HEAD', '--']));
    const recent = this.lines(['rev-list', `--max-age=${Math.floor(seconds)}`, 'HEAD', '--']);
    return recent.some((commit) => !madeHere.has(commit));
  }

  private lines(args: readonly string[]): string[] {
    return this.git(args).output.split('\n').filter(Boolean);
  }

  /** Runs git. Exit status 0 means yes, 1 means no, and any other is a failure. */
  private git(args: readonly string[], input?: string): { isYes: boolean; output: string } {
    const { status, stdout, stderr, error } = this.run(args, input);
    if (error) throw new Failure({ code: 'git', cause: error.message });
    if (status !== 0 && status !== 1) throw new Failure({ code: 'git', cause: stderr.replace(/^fatal: |\n[^]*/g, '') });
    return { isYes: status === 0, output: stdout.trim() };
  }

  private run(args: readonly string[], input?: string): SpawnSyncReturns<string> {
    // Without GIT_NO_LAZY_FETCH, a partial clone would ask its remote for a commit that it lacks.
    const env = { ...process.env, GIT_NO_LAZY_FETCH: '1', GIT_TERMINAL_PROMPT: '0', GIT_OPTIONAL_LOCKS: '0' };
    return spawnSync('git', args, {
      cwd: this.folder,
      env,
      input,
      encoding: 'utf8',
      timeout: GIT_MS,
      maxBuffer: 2 ** 28,
    });
  }
}
