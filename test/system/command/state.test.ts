import { spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { Clone } from '../../support/command/clone';

let clone: Clone;
beforeEach(() => {
  clone = new Clone();
  clone.environment('dev');
});
afterEach(() => {
  clone.remove();
});

const preview = (variables: Record<string, string> = {}) => clone.command('preview dev', variables);
/** Returns the calls of Pulumi that change or read a state. */
const repairs = (): string[] => clone.takeCalls().filter((call) => /^(cancel|stack (ex|im)port)/.test(call));
const read = (file: string): string => readFileSync(join(clone.root, file), 'utf8');

/** A process number that no process has: the highest that Linux allows is 4194304. */
const DEAD = 4194305;

const CANCEL = 'cancel --yes --stack dev';
const EXPORT = 'stack export --stack dev';
const IMPORT = 'stack import --stack dev';

function withRunningPulumi(check: (pid: number) => void): void {
  symlinkSync('/bin/sleep', join(clone.base, 'pulumi'));
  const pulumi = spawn(join(clone.base, 'pulumi'), ['60']);
  try {
    check(pulumi.pid ?? 0);
  } finally {
    pulumi.kill();
  }
}

function pendingCreates(...types: string[]): { pending_operations: object[] } {
  return { pending_operations: types.map((type) => ({ type: 'creating', resource: { type } })) };
}

describe('a lock on an environment', () => {
  const lock = (content: object): void => {
    clone.deploy('dev');
    clone.write('.state/.pulumi/locks/organization/swarm/dev/1.json', JSON.stringify({ username: 'me', ...content }));
  };

  test('is released when its pulumi is gone', () => {
    lock({ pid: DEAD, hostname: hostname() });
    const { status, stderr } = preview();
    expect(status).toBe(0);
    expect(stderr).toContain(`process ${DEAD}`);
    expect(repairs()).toEqual([CANCEL]);
  });

  test('is released when its process number belongs to another program by now', () => {
    lock({ pid: process.pid, hostname: hostname() });
    expect(preview().status).toBe(0);
    expect(repairs()).toEqual([CANCEL]);
  });

  test('stays while its pulumi is alive, and the error names the process, also without ps', () => {
    clone.program('ps', 'exit 127');
    withRunningPulumi((pid) => {
      lock({ pid, hostname: hostname() });
      const { status, stderr } = preview();
      expect(status).toBe(1);
      expect(stderr).toContain(`another pulumi (process ${pid})`);
      expect(clone.takeCalls()).toEqual([]);
    });
  });

  test('of another computer stays', () => {
    lock({ pid: DEAD, hostname: 'elsewhere' });
    expect(preview().status).toBe(0);
    expect(repairs()).toEqual([]);
  });
});

describe('with the state in a bucket', () => {
  const BUCKET = { PULUMI_BACKEND_URL: 's3://states' };
  const lockedBy = (host: string, pid: number): string =>
    `error: the stack is currently locked by 1 lock(s).\n  s3://states/1.json: created by me@${host} (pid ${pid}) at 2026`;
  const records = (): string[] => readdirSync(join(clone.state, 'running/dev'));
  let killed: number;

  beforeEach(() => {
    clone.pulumi(`case "$1 $2" in
      'stack ls') echo '[{"name": "dev"}]' ;;
      'stack rename') echo "$RENAME" >&2; exit 255 ;;
      up*) eval "$END" ;;
    esac`);
    clone.command('up dev', { ...BUCKET, END: 'kill -KILL $$' });
    killed = Number(records()[0]);
    clone.takeCalls();
  });

  test('the lock and the pending creates of a killed run are removed, and the next run looks for neither', () => {
    const state = JSON.stringify({ deployment: pendingCreates('swarm:index:Node') });
    preview({ ...BUCKET, RENAME: lockedBy(hostname(), killed), EXPORT: state });
    expect(repairs()).toEqual([CANCEL, EXPORT, IMPORT]);
    clone.command('up dev', BUCKET);
    preview(BUCKET);
    expect(clone.takeCalls()).not.toContainEqual(expect.stringContaining('rename'));
  });

  test.each([
    ['another computer', () => lockedBy('elsewhere', killed)],
    ['another computer with the same host name', () => lockedBy(hostname(), DEAD)],
    ['the killed run, beside that of another computer', () => lockedBy(hostname(), killed) + lockedBy('elsewhere', 7)],
  ])('the lock of %s stays', (_, answer) => {
    preview({ ...BUCKET, RENAME: answer() });
    expect(repairs()).toEqual([]);
  });

  test('the lock of a running pulumi stays', () => {
    withRunningPulumi((pid) => {
      clone.write(`.state/running/dev/${pid}`, '');
      expect(preview({ ...BUCKET, RENAME: lockedBy(hostname(), pid) }).stderr).toContain(`(process ${pid})`);
      expect(repairs()).toEqual([]);
    });
  });

  test('a killed run is remembered while the bucket does not answer', () => {
    preview({ ...BUCKET, RENAME: 'error: connection refused' });
    expect(records()).toEqual([String(killed)]);
  });
});

describe('creates that were cut off', () => {
  const repairsAfter = (...types: string[]): string[] => {
    const deployment = pendingCreates(...types);
    clone.deploy('dev', { checkpoint: { latest: deployment } });
    preview({ EXPORT: JSON.stringify({ deployment }) });
    return repairs();
  };

  test('are forgotten where creating again adopts what is there', () => {
    expect(repairsAfter('swarm:index:Node', 'command:remote:Command')).toEqual([EXPORT, IMPORT]);
  });

  test('are left for the person where something could be made twice', () => {
    expect(repairsAfter('swarm:index:Node', 'aws:ec2/instance:Instance')).not.toContain(IMPORT);
  });
});

describe("an environment's file", () => {
  const file = '# three nodes\nconfig:\n  swarm:environment:\n    machines: { kind: existing }\n\n    nodes: []\n';
  const laidOutAnew = 'config: {}\nencryptionsalt: v1:new\n';

  beforeEach(() => {
    // pulumi stack init --cwd <folder> --no-select --stack <name>
    clone.pulumi(`[ "$2" != init ] || printf '${laidOutAnew.replaceAll('\n', '\\n')}' >"$4/Pulumi.$7.yaml"`);
  });

  test('keeps its layout when the environment is created, with the salt added', () => {
    clone.write('Pulumi.dev.yaml', file);
    preview();
    expect(read('Pulumi.dev.yaml')).toBe(`${file}encryptionsalt: v1:new\n`);
  });

  test('gets the salt in the next run where one was cut off before that', () => {
    clone.write('Pulumi.dev.yaml', file);
    clone.write('.state/new-dev/Pulumi.dev.yaml', laidOutAnew);
    clone.write('.state/.pulumi/stacks/swarm/dev.json', '{}');
    preview();
    expect(read('Pulumi.dev.yaml')).toBe(`${file}encryptionsalt: v1:new\n`);
    expect(existsSync(join(clone.state, 'new-dev'))).toBe(false);
  });

  test.each([
    ['preview dev', 'virtualbox'],
    ['state new dev', 'existing'],
  ])('gets a new salt from %s if the state of %s machines is gone', (command, kind) => {
    const text = file.replace('existing', kind);
    clone.write('Pulumi.dev.yaml', `${text}encryptionsalt: v1:old\n`);
    expect(clone.command(command).status).toBe(0);
    expect(read('Pulumi.dev.yaml')).toBe(`${text}encryptionsalt: v1:new\n`);
    expect(existsSync(join(clone.state, 'passphrase'))).toBe(true);
  });

  test('is as it was after the environment is gone, and so is the clone', () => {
    clone.write('Pulumi.dev.yaml', file);
    preview();
    clone.deploy('dev');
    clone.pulumi('[ "$2" != rm ] || rm .state/.pulumi/stacks/swarm/dev.json');
    clone.command('down dev --yes');
    expect(read('Pulumi.dev.yaml')).toBe(file);
    expect(existsSync(clone.state)).toBe(false);
  });

  test('with secrets keeps its salt, and the passphrase stays', () => {
    const secret = `${file}    password:\n      secure: v1:abc\nencryptionsalt: v1:own\n`;
    clone.command('env');
    clone.write('Pulumi.dev.yaml', secret);
    clone.deploy('dev');
    expect(clone.command('down dev --yes').status).toBe(0);
    expect(read('Pulumi.dev.yaml')).toBe(secret);
    expect(existsSync(join(clone.state, 'passphrase'))).toBe(true);
  });
});

test('the state stays while another environment is in it', () => {
  clone.write('.state/.pulumi/stacks/swarm/odroid.json', '{}');
  clone.command('down dev --yes');
  expect(existsSync(clone.state)).toBe(true);
});
