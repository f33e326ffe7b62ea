/** What `up` and `preview` do in a checkout that is behind. test/matrix/command/second-checkout.test.ts has the real Pulumi. */
import { Clone } from '../../../support/command/clone';
import { needs } from '../../../support/needs';
import { answering } from '../../../support/command/terminal';

needs('git');

const BEHIND = 'warning: home runs a commit that this checkout lacks: 1111111 "Add n2" by Ada\n  fix: git pull';
const UPDATE = {
  kind: 'update',
  result: 'succeeded',
  // In the year 2100, so after the checkout's commit.
  startTime: 4_102_444_800,
  message: 'Add n2',
  environment: { 'git.head': '1'.repeat(40), 'git.author': 'Ada' },
};
const ANSWERS = `case "$1 $2" in
  'preview '*) echo '{}' ;;
  'stack ls') echo '[{"name":"home"}]' ;;
  'stack history') [ -n "$HISTORY" ] || { echo 'error: no answer' >&2; exit 1; }; echo "$HISTORY" ;;
esac`;

let clone: Clone;
beforeEach(() => {
  clone = new Clone();
  clone.environment('home', 'machines: { kind: existing }, confirm: true');
  clone.deploy('home');
  clone.pulumi(ANSWERS);
  clone.write('.state/.pulumi/history/swarm/home/home-1.history.json', JSON.stringify(UPDATE));
  clone.bash('git init -q && git -c user.name=Bob -c user.email=bob@localhost commit -q --allow-empty -m first');
});
afterEach(() => {
  clone.remove();
});

const hasDeployed = (): boolean => clone.takeCalls().some((call) => call.startsWith('up '));

it('up refuses without a terminal, even if it removes nothing', () => {
  const { status, stderr } = clone.command('up home');
  expect(stderr).toContain(BEHIND);
  expect(stderr).toMatch(/no terminal to ask on\n {2}fix: git pull\n +or, to agree, add --yes/);
  expect([status, hasDeployed()]).toEqual([1, false]);
});

it.each([
  ['home', true],
  ['no', false],
])('up asks on a terminal, and deploys only for the name of the environment: %s', async (answer, isDeployed) => {
  const env = { HOME: clone.base, SWARM_CACHE: clone.cache, PATH: `${clone.programs}:/usr/bin:/bin` };
  const { text } = await answering(`${answer}\n`, ['setup/command', 'up', 'home'], { cwd: clone.root, env });
  expect([text, hasDeployed()]).toEqual([expect.stringContaining('a checkout that is behind home'), isDeployed]);
});

it.each([
  ['with --yes', true, 'up home --yes'],
  ['without confirm', false, 'up home'],
])('up warns and deploys %s, and starts no Pulumi for a history in a folder', (_, confirm, words) => {
  clone.environment('home', `machines: { kind: existing }, confirm: ${String(confirm)}`);
  const { status, stderr } = clone.command(words);
  expect([status, stderr]).toEqual([0, expect.stringContaining(BEHIND)]);
  expect(clone.takeCalls()[0]).toMatch(/^up /);
});

it('a deploy job refuses without confirm too', () => {
  clone.environment('home');
  expect([clone.command('up home', { SWARM_CONFIRM: '1' }).status, hasDeployed()]).toEqual([1, false]);
});

describe('with the state in a bucket', () => {
  const BUCKET = { PULUMI_BACKEND_URL: 's3://states' };

  it('preview asks Pulumi for the last update only', () => {
    const { status, stderr } = clone.command('preview home', { ...BUCKET, HISTORY: JSON.stringify([UPDATE]) });
    expect([status, stderr]).toEqual([0, expect.stringContaining(BEHIND)]);
    expect(clone.takeCalls().filter((call) => call.includes('history'))).toEqual([
      'stack history --json --page-size 1 --stack home',
    ]);
  });

  it('up says that it is unknown if the history can’t be read, and deploys without a question', () => {
    const { status, stderr } = clone.command('up home', BUCKET);
    expect(stderr).toMatch(/unknown whether this checkout is behind home\n.* can't be read: no answer/);
    expect([status, hasDeployed()]).toEqual([0, true]);
  });
});
