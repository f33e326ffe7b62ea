import { spawnSync } from 'node:child_process';
import { type RemoteScript, scriptCall } from '../../../core/ssh/script';

const ODD = `it's "$HOME" \\n \`id\`\n}\n`;

function run(script: RemoteScript, more = ''): { status: number | null; stdout: string } {
  const { command, stdin } = scriptCall(script);
  const { status, stdout } = spawnSync('sh', ['-c', command], { input: stdin + more, encoding: 'utf8' });
  return { status, stdout };
}

describe.each(['sh', 'bash'] as const)('a script for %s', (shell) => {
  it('gets its variables and parameters unchanged, and ends with its own status', () => {
    const text = 'printf "%s|" "$VALUE" "$@"; exit 3';
    expect(run({ shell, text, variables: { VALUE: ODD }, parameters: ['-x', '', ODD] })).toEqual({
      status: 3,
      stdout: `${ODD}|-x||${ODD}|`,
    });
  });

  it('has no value in its arguments or its environment', () => {
    const text = 'cat /proc/$$/cmdline; env';
    const { stdout } = run({ shell, text, variables: { VALUE: 'sesame' }, parameters: ['sesame'] });
    expect(stdout).toMatch(new RegExp(`^${shell}`));
    expect(stdout).not.toContain('sesame');
  });

  it('is not consumed by a command that reads its input', () => {
    expect(run({ shell, text: 'cat\necho end' })).toEqual({ status: 0, stdout: 'end\n' });
  });
});

it('a streamed script reads what follows it, and the shell runs none of that', () => {
  const streamed = (text: string) => run({ shell: 'bash', text, isStreamed: true }, 'echo data\n');
  expect(streamed('cat')).toEqual({ status: 0, stdout: 'echo data\n' });
  expect(streamed('false')).toEqual({ status: 1, stdout: '' });
});
