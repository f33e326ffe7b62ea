/** Whether a checkout has the commit that Ada has deployed, with real git. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { compareCheckout } from '../../../../command/project/checkout/compare';
import { needs } from '../../../support/needs';

needs('git');

/** Seconds since 1970. */
const DEPLOYED = 1_700_000_000;

const FUNCTIONS = `
  commit() { echo "\${2:-$1}" >"$1"; git add "$1"; git commit -qm "$1"; }
  clone() { git clone -q "$@" "file://$HOME/origin" "$HOME/new"; cd "$HOME/new"; }
  squash() { git checkout -q main; git merge -q --squash feature; git commit -qm squashed; git push -q; }`;

let base: string;

/** Runs a script in Ada's checkout. @returns its last line */
function shell(time: number, script: string): string {
  const author = { NAME: 'test', EMAIL: 'test@localhost', DATE: `${time} +0000` };
  const variables = Object.entries(author).flatMap(([key, value]) =>
    ['AUTHOR', 'COMMITTER'].map((role) => [`GIT_${role}_${key}`, value] as const),
  );
  const env = { PATH: process.env.PATH, HOME: base, ...Object.fromEntries(variables) };
  const all = `${FUNCTIONS}; mkdir -p ada; cd ada; ${script}`;
  const output = execFileSync('sh', ['-ec', all], { cwd: base, env, encoding: 'utf8', stdio: 'pipe' });
  return output.trim().split('\n').at(-1) ?? '';
}

/** Ada runs `before` and deploys. `after` ends in the checkout that is compared. */
function compared(before: string, after: string, isDirty = false): string {
  const commit = shell(DEPLOYED - 10, `${before}; git rev-parse HEAD`);
  const folder = shell(DEPLOYED + 10, `${after}; pwd`);
  const result = compareCheckout(folder, { commit, subject: '', author: '', startTime: DEPLOYED, isDirty });
  return typeof result === 'string' ? result : `unknown: ${result.unknown}`;
}

beforeEach(() => {
  base = mkdtempSync(path.join(tmpdir(), 'checkouts-'));
  shell(
    DEPLOYED - 20,
    `git init -q --bare -b main ../origin; git init -q -b main; git remote add origin ../origin
    commit first; git push -qu origin main; git clone -q ../origin ../bob`,
  );
});
afterEach(() => {
  rmSync(base, { recursive: true });
});

const PUSHED = 'commit nodes; git push -q';
const ON_BRANCH = 'git checkout -qb feature; commit nodes; commit variable';

it.each([
  ['without a fetch', PUSHED, 'cd ../bob'],
  ['after a fetch', PUSHED, 'cd ../bob; git fetch -q'],
  ['with a newer commit of its own', PUSHED, 'cd ../bob; commit own'],
  ['with a commit of its own that conflicts', PUSHED, 'cd ../bob; commit nodes other; git fetch -q'],
  [
    'on a branch of its own, which it has pushed',
    PUSHED,
    'cd ../bob; git checkout -qb own; commit own; git push -qu origin own',
  ],
  ['at an older commit', PUSHED, 'git checkout -q HEAD~'],
  ['after a reset', PUSHED, 'git reset -q --hard HEAD~'],
  ['if the commit was never pushed', 'commit nodes', 'clone'],
  ['if the deployed branch is not merged', ON_BRANCH, 'git checkout -q main; commit own'],
])('a checkout lacks the commit %s', (_, before, after) => {
  expect(compared(before, after)).toBe('lacks');
});

it.each([
  ['after a pull', PUSHED, 'cd ../bob; git pull -q'],
  ['with later commits', PUSHED, 'commit later; git push -q; clone'],
  ['in a shallow clone that reaches it', PUSHED, 'commit later; git push -q; clone --depth 2'],
  ['after its own amend', 'commit nodes', 'echo other >nodes; git commit -qa --amend -m other'],
  ['after its own rebase', 'commit nodes', '(cd ../bob; commit own; git push -q); git pull -q --rebase'],
  ['after its own squash merge', ON_BRANCH, 'squash; commit later'],
  ['after a squash merge whose branch stays', ON_BRANCH, 'git push -qu origin feature; squash; clone'],
])('a checkout has the commit %s', (_, before, after) => {
  expect(compared(before, after)).toBe('has');
});

it.each([
  ['in a shallow clone', `${PUSHED}; commit later; git push -q; git checkout -q HEAD~`, 'clone --depth 1', 'shallow'],
  ['after a squash merge whose branch is gone', ON_BRANCH, 'squash; clone', 'squashed or rebased'],
  [
    'after a squash merge with later changes of the same lines',
    ON_BRANCH,
    'git push -qu origin feature; commit nodes other; squash; clone',
    'squashed or rebased',
  ],
  [
    'after a rebase in another checkout',
    'commit nodes',
    '(cd ../bob; commit own; git push -q); git pull -q --rebase; git push -q; clone; git checkout -q --detach',
    'squashed or rebased',
  ],
  [
    'in a copy without git',
    PUSHED,
    'cd ../bob; echo "gitdir: none" >../link; rm -rf .git; mv ../link .git',
    'git failed: not a git',
  ],
])('it is unknown %s', (_, before, after, reason) => {
  expect(compared(before, after)).toMatch(new RegExp(`^unknown: .*${reason}`));
});

it.each([
  ['unknown to a checkout without changes', 'cd ../bob', 'unknown: that commit was deployed with uncommitted changes'],
  ['taken to be those that a checkout still has', 'true', 'has'],
  ['taken to be those that a checkout has committed since', 'git commit -qam nodes', 'has'],
])('uncommitted changes that were deployed are %s', (_, after, result) => {
  expect(compared('echo changed >first', after, true)).toBe(result);
});
