import { execFileSync } from 'node:child_process';
import fc from 'fast-check';
import { remoteCommand, separateRemoteCommand } from '../../../command/remote-command';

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

  it('are never changed after --', () => {
    const word = fc.oneof(fc.string(), fc.constantFrom('--', '--nodes', '--json', '-h'));
    fc.assert(
      fc.property(fc.array(word), (words) => {
        expect(separateRemoteCommand(['run', 'home', '--', ...words])).toEqual(['run', '--', 'home', ...words]);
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

  it('gets any words unchanged with --literal', () => {
    fc.assert(
      fc.property(fc.array(fc.string(), { minLength: 1 }), (words) => {
        expect(inShell(['printf', '%s\\n', ...words], true)).toBe(`${words.join('\n')}\n`);
        expect(remoteCommand(words, true).splitsWords).toBe(false);
      }),
      { seed: 1, numRuns: 50 },
    );
  });
});
