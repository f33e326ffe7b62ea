/** How `make up` runs Pulumi. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { SIGNATURE_KEY } from '../../../../core/state/values';
import { Clone } from '../../../support/command/clone';

const SECRET = { [SIGNATURE_KEY]: 'secret', ciphertext: 'v1:x' };

let clone: Clone;
beforeEach(() => {
  clone = new Clone();
  clone.environment('home');
  clone.deploy('home');
});
afterEach(() => {
  clone.remove();
});

/** @returns the arguments of `pulumi up` */
function up(options = '', variables: Record<string, string> = {}): string | undefined {
  clone.command(`up home -- ${options}`, variables);
  return clone.takeCalls().find((call) => call.startsWith('up '));
}

it('starts Pulumi twice: for the run, which asks nothing and goes on after a failure, and for the summary', () => {
  expect(clone.command('up home').status).toBe(0);
  expect(clone.takeCalls()).toEqual([
    'up --stack home --yes --skip-preview --suppress-outputs',
    'stack export --show-secrets --stack home',
  ]);
});

it.each([
  ['a variable of a service', { model: { services: { web: { deploy: {}, environment: { KEY: SECRET } } } } }, false],
  ['a port', { model: { services: { web: { deploy: {}, ports: SECRET } } } }, true],
])('has the state decrypted for the summary only if that reads a secret: %s', (_, inputs, isDecrypted) => {
  const resources = [{ urn: 'shop', type: 'swarm:index:Stack', inputs: { name: 'shop', secrets: SECRET, ...inputs } }];
  clone.deploy('home', { version: 3, checkpoint: { latest: { resources } } });
  expect(clone.command('up home').status).toBe(0);
  expect(clone.takeCalls().includes('stack export --show-secrets --stack home')).toBe(isDecrypted);
});

it('has the state decrypted for the key of the nodes', () => {
  const resources = [{ urn: 'swarm', type: 'pulumi:providers:swarm', inputs: { login: SECRET } }];
  clone.deploy('home', { version: 3, checkpoint: { latest: { resources } } });
  clone.command('up home');
  expect(clone.takeCalls()).toContain('stack export --show-secrets --stack home');
});

it('stops if git tracks the passphrase', () => {
  clone.write('.state/passphrase', 'open sesame');
  clone.bash('git init --quiet && git add .state');
  const { status, stderr } = clone.command('up home');
  expect([status, stderr]).toEqual([1, expect.stringContaining('error: git tracks .state/passphrase')]);
});

it('passes further options on to Pulumi', () => {
  expect(up('--target some-urn')).toMatch(/ --target some-urn$/);
});

it.each(['--event-log events.json', '--event-log=events.json'])('passes %s to no preview', (option) => {
  clone.environment('home', 'confirm: true');
  clone.deploy('home', {
    version: 3,
    checkpoint: { latest: { resources: [{ urn: 'shop', type: 'swarm:index:Stack' }] } },
  });
  clone.command(`up home -- ${option} --target some-urn`);
  expect(clone.takeCalls()[0]).toMatch(/^preview --stack home --target some-urn --show-sames/);
});

it.each([true, false])('refreshes first only with autolock: %s', (autolock) => {
  clone.environment('home', `cluster: { autolock: ${String(autolock)} }`);
  expect(up()?.includes('--refresh')).toBe(autolock);
});

it('refreshes first after a failed run, tells the provider so, and does neither after a successful one', () => {
  clone.pulumi('[ "$1" != up ] || { echo "unfinished: ${SWARM_UNFINISHED:-no}"; exit $STATUS; }');
  const runs = ['3', '0', '0'].map((STATUS) => {
    const { status, stdout } = clone.command('up home --verbose', { STATUS });
    return [status, stdout.split('\n')[0], clone.takeCalls()[0]?.includes('--refresh')];
  });
  expect(runs).toEqual([
    [3, 'unfinished: no', false],
    [0, 'unfinished: 1', true],
    [0, 'unfinished: no', false],
  ]);
});

it.each([
  ['', false],
  ['echo node1', true],
  ['exit 1', true],
])('refreshes first if the lab had to boot a machine: `%s`', (script, isRefreshed) => {
  clone.environment('home', 'machines: { kind: uml }');
  clone.script('lab/lab', script);
  expect(up()?.includes('--refresh')).toBe(isRefreshed);
});

it('refuses a lab that another environment has its machines in', () => {
  for (const name of ['home', 'other']) clone.environment(name, 'machines: { kind: uml }');
  clone.script('lab/lab', '');
  expect(clone.command('up other').stderr).toContain('environments other and home use the same lab, dev');
  expect(clone.takeCalls()).toEqual([]);
});

it('refuses an environment whose aliases expand without bounds, and runs another one beside it', () => {
  const levels = Array.from({ length: 10 }, (_, n) => `x${n}: &a${n} [${(n === 0 ? 'a,' : `*a${n - 1},`).repeat(9)}]`);
  clone.environment('broken', levels.join(', '));
  clone.environment('home', 'machines: { kind: uml }');
  clone.script('lab/lab', '');
  expect(clone.command('up broken').stderr).toContain(
    'Pulumi.broken.yaml: line 2: aliases expand to more than the limit',
  );
  expect(clone.command('up home').status).toBe(0);
});

it('passes on an SSH agent that answers, for the client openssh', async () => {
  const socket = join(clone.base, 'agent');
  const agent = createServer().listen(socket);
  await once(agent, 'listening');
  clone.program('ssh-add', 'exit 0');
  clone.pulumi('[ "$1" != up ] || echo "agent ${SSH_AUTH_SOCK-none}"');
  const { stdout } = clone.command('up home --verbose', { SSH_AUTH_SOCK: socket });
  agent.close();
  expect(stdout).toContain(`agent ${socket}\n`);
});

it('hides an SSH agent that is gone from Pulumi', () => {
  clone.pulumi('[ "$1" != up ] || echo "agent ${SSH_AUTH_SOCK-none}"');
  expect(clone.command('up home --verbose', { SSH_AUTH_SOCK: '/run/agent' }).stdout).toMatch(/^agent none\n/);
});

describe('a signal', () => {
  /** Runs `send`, reports a signal as Pulumi does, and exits with 10 plus the number of signals within 5 s. */
  const statusAfter = (send: string): number | null => {
    clone.pulumi(`for word; do [ "$last" != --event-log ] || events=$word; last=$word; done; count=10
      trap 'count=$((count + 1)); echo "{\\"stdoutEvent\\":{\\"message\\":\\"^C received; cancelling.\\"}}" >>"$events"' INT TERM
      ${send}
      for second in 1 2 3 4 5; do sleep 1; done
      exit $count`);
    return clone.command('up home').status;
  };

  it.each([
    ['SIGTERM to the command alone, as from make', 'kill -TERM $PPID'],
    ['SIGINT to the command alone', 'kill -INT $PPID'],
    ['SIGINT to both, as from a terminal', 'kill -INT $PPID $$'],
    ['SIGTERM to both, and again from make', 'kill -TERM $PPID $$; sleep 0.3; kill -TERM $PPID'],
  ])('reaches Pulumi once, and the command waits for its end: %s', (_, send) => {
    expect(statusAfter(send)).toBe(11);
  });
});

describe('--verbose without a terminal', () => {
  const KEPT = [
    'Updating (home):',
    ' +  swarm:index:Host n1 creating (0s) warning: its clock is 6 s ahead',
    ' +  swarm:index:Engine n1 created (12s) waiting for running (1s)',
    ' +  swarm:index:Node n2 **creating failed** error: n2: joining failed',
    'Diagnostics:',
    '  swarm:index:Node (n2):',
    '    error: n2: joining failed: the task is not running',
    '      fix: see https://example.org: creating (1s)',
  ];
  const DROPPED = [
    '@ updating.....',
    ' +  swarm:index:Claim port 80/tcp creating (0s) ',
    '    pulumi:pulumi:Stack swarm-home running ',
    ' +  swarm:index:Engine n1 creating (0.52s) ',
    ' ~  swarm:index:Stack shop updating (11s) [diff: ~model]; shop_db: 0/1',
    ' ++ command:local:Command n1 creating replacement (1s) booting',
  ];
  const linesWith = (variables: Record<string, string>): string[] => {
    clone.pulumi('echo "$OUTPUT"; exit 1');
    const OUTPUT = [...DROPPED, ...KEPT].join('\n');
    return clone
      .command('up home --verbose', { OUTPUT, ...variables })
      .stdout.trimEnd()
      .split('\n');
  };

  it('a step gets one line when it ends, and warnings and errors stay whole', () => {
    expect(linesWith({})).toEqual(KEPT);
  });

  it('SWARM_VERBOSE=1 keeps every line, and 0 does not', () => {
    expect(linesWith({ SWARM_VERBOSE: '1' })).toEqual([...DROPPED, ...KEPT]);
    expect(linesWith({ SWARM_VERBOSE: '0' })).toEqual(KEPT);
  });
});

it('a failure without an event shows Pulumi’s own last lines', () => {
  clone.pulumi('[ "$1" != up ] || { echo something new; exit 7; }');
  const { status, stderr } = clone.command('up home');
  expect([status, stderr]).toEqual([
    7,
    expect.stringContaining('error: Pulumi has ended with status 7\n  something new\n'),
  ]);
});

it('Pulumi’s --json keeps Pulumi’s output', () => {
  clone.pulumi('[ "$1" != up ] || { echo {}; exit 1; }');
  expect(clone.command('up home -- --json').stdout).toBe('{}\n');
});

it.each(['', '--verbose'])('up %s drops the warnings about checksums', (option) => {
  clone.pulumi('echo "SDK 2026/12/30 13:21:53 WARN Response has no supported checksum. Not validating." >&2');
  const { stdout, stderr } = clone.command(`up home ${option}`);
  expect(stdout + stderr).not.toContain('checksum');
});

it('a signal between two passes still ends with the error of the first', () => {
  const urn = 'urn:pulumi:home::swarm::swarm:index:Stack::shop';
  const events = [
    { diagnosticEvent: { urn, severity: 'error', message: 'shop: it has crashed' } },
    { resOpFailedEvent: { metadata: { op: 'update', urn } } },
  ];
  clone.pulumi(`[ "$1" != preview ] || { kill -TERM $PPID; exec sleep 30; }
    for word; do [ "$last" != --event-log ] || { echo "$EVENTS" >>"$word"; exit 1; }; last=$word; done`);
  const { status, stderr } = clone.command('up home', { EVENTS: events.map((one) => JSON.stringify(one)).join('\n') });
  expect([status, stderr]).toEqual([143, 'error: shop: it has crashed\n']);
});

it('a preview for confirm that dies without a word gets an error', () => {
  clone.environment('home', 'confirm: true');
  clone.pulumi('[ "$1" != preview ] || kill -KILL $$');
  expect(clone.command('up home').stderr).toMatch(/preview has ended with status 137\n.*nothing was changed/);
});
