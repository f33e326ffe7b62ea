import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { remoteCommand, separateRemoteCommand } from '../../../command/terminal/remote-command';

const inShell = (words: string[], isLiteral = false): string =>
  execFileSync('sh', ['-c', remoteCommand(words, isLiteral).command], { encoding: 'utf8' });

describe('the arguments of run', () => {
  it.each([
    ['run home docker swarm leave --force', 'run -- home docker swarm leave --force'],
    ['run home df -h', 'run -- home df -h'],
    ['run home docker --version --nodes n1 --json', 'run --nodes n1 --json -- home docker --version'],
    ['run --nodes=n1 home -- tool --json', 'run --nodes=n1 -- home tool --json'],
    ['run home ls -- -l', 'run -- home ls -l'],
    ['run home rm -f -- -x', 'run -- home rm -f -- -x'],
    ['run home reboot --node n1', 'run --node -- home reboot n1'],
    ['run home reboot --nodes', 'run --nodes'],
    ['run home --help', 'run --help -- home'],
    ['up home --refresh', 'up home --refresh'],
  ])('%s are parsed as %s', (typed, parsed) => {
    expect(separateRemoteCommand(typed.split(' ')).join(' ')).toBe(parsed);
  });

  it('are never changed after --', async () => {
    const word = fc.oneof(fc.string(), fc.constantFrom('--', '--nodes', '--json', '-h'));
    await fc.assert(
      fc.property(fc.array(word), (words) => {
        expect(separateRemoteCommand(['run', 'home', '--', ...words])).toEqual(['run', '--', 'home', ...words]);
      }),
      { seed: 1 },
    );
  });
});

describe('the arguments of exec, ssh and docker', () => {
  it.each([
    ['exec home shop_db', 'exec home shop_db'],
    ['exec home shop_db ls -l --node x', 'exec home shop_db -- ls -l --node x'],
    [
      'exec --user root home shop_db --replica 2 --no-tty id',
      'exec --user root home shop_db --replica 2 --no-tty -- id',
    ],
    ['exec home shop_db -- rm -- -x', 'exec home shop_db -- rm -- -x'],
    ['exec home shop_db --nod n1', 'exec home shop_db --nod -- n1'],
    ['ssh home n1 df -h', 'ssh home n1 -- df -h'],
    ['docker home --version', 'docker home -- --version'],
    ['docker home --node=n2 ps --help', 'docker home --node=n2 -- ps --help'],
    ['docker home --help', 'docker home --help'],
  ])('%s are parsed as %s', (typed, parsed) => {
    expect(separateRemoteCommand(typed.split(' ')).join(' ')).toBe(parsed);
  });

  it('keep their order, and gain at most a separator', async () => {
    const word = fc.oneof(fc.string(), fc.constantFrom('--', '--node', '--no-tty', '-h', 'home'));
    await fc.assert(
      fc.property(fc.constantFrom('exec', 'ssh', 'docker'), fc.array(word), (name, words) => {
        const parsed = separateRemoteCommand([name, ...words]);
        expect(parsed.filter((one) => one !== '--')).toEqual([name, ...words.filter((one) => one !== '--')]);
        expect([1, 2]).toContain(parsed.length - words.length);
      }),
      { seed: 1 },
    );
  });
});

describe('the command for the nodes', () => {
  it.each([
    [['sh', '-c', 'echo "a  b"'], 'a  b'],
    [['env', '/bin/bash', '-e', '-c', "echo 'a  b'"], 'a  b'],
    [['sh', '-c', "'echo a'"], 'a'],
    [['echo a | tr a b'], 'b'],
    [['echo', 'a', '|', 'tr a b'], 'b'],
    [['echo', '$((1+1))'], '2'],
  ])('%j prints %s', (words, output) => {
    expect(inShell(words)).toBe(`${output}\n`);
  });

  it('reports an argument that the shell will split', () => {
    const lines = [['ls', 'my files'], ['ls', '"my files"'], ['ls -l']];
    expect(lines.map((words) => remoteCommand(words).splitsWords)).toEqual([true, false, false]);
  });

  it('gets any words unchanged with --literal', async () => {
    await fc.assert(
      fc.property(fc.array(fc.string(), { minLength: 1 }), (words) => {
        expect(inShell(['printf', '%s\\n', ...words], true)).toBe(`${words.join('\n')}\n`);
        expect(remoteCommand(words, true).splitsWords).toBe(false);
      }),
      { seed: 1, numRuns: 50 },
    );
  });
});
