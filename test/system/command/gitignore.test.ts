/** The passphrase of the state stays out of git. */
import { execFileSync } from 'node:child_process';
import { readFileSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { requireUntrackedPassphrase } from '../../../command/project/init/gitignore';
import { pulumiSettings } from '../../../command/project/pulumi/settings';
import { Project } from '../../../command/project/project';
import { commandInFolder } from '../../support/command/command';
import { needs } from '../../support/needs';

needs('git');

const { run, write, said, folder } = commandInFolder();
const git = (...args: string[]): string => execFileSync('git', args, { cwd: folder(), encoding: 'utf8' });
const at = (file: string): string => path.join(folder(), file);

beforeEach(() => {
  write('node_modules/pulumi-swarm/package.json', '{}');
  write('.state/passphrase', 'open sesame');
  const others = Object.entries(process.env).filter(([name]) => !/^(PULUMI|GIT)_/.test(name));
  jest.replaceProperty(process, 'env', Object.fromEntries(others));
});

describe('init', () => {
  const BOTH = '/node_modules/\n/.state/\n';

  it.each([
    ['nothing in it', '', BOTH],
    ['no final line end', 'dist', `\n${BOTH}`],
    ['the line ends of Windows', 'dist\r\n*.log', '\r\n/node_modules/\r\n/.state/\r\n'],
    ['a byte order mark, and one of the lines', '\xef\xbb\xbfnode_modules\r\n', '/.state/\r\n'],
    ['both lines in other spellings', '**/node_modules/ \n.state', ''],
    ['lines that only look alike', '# .state\n .state\n.state/logs\nweb/node_modules\n', BOTH],
    ['a line that is taken back', `${BOTH}!.state\n`, '/.state/\n'],
  ])('completes a .gitignore with %s, once', async (_, text, added) => {
    writeFileSync(at('.gitignore'), text, 'latin1');
    expect([await run('init', 'home'), await run('init', 'other')]).toEqual([0, 0]);
    expect(readFileSync(at('.gitignore'), 'latin1')).toBe(text + added);
    git('init', '--quiet');
    expect(git('status', '--porcelain')).not.toMatch(/\.state|node_modules/);
  });

  it.each([
    ['UTF-16, as PowerShell writes it', Buffer.from('\ufeff.state\r\n', 'utf16le')],
    ['Latin-1', Buffer.from('# gel\xf6scht\n', 'latin1')],
  ])('refuses a .gitignore in %s', async (_, bytes) => {
    writeFileSync(at('.gitignore'), bytes);
    const cause = '.gitignore: not UTF-8 text; save it with that encoding';
    expect([await run('init', 'home'), said.at(-1)]).toEqual([1, expect.stringContaining(cause)]);
  });
});

describe('a tracked passphrase', () => {
  const check = (): void => {
    requireUntrackedPassphrase(new Project(folder()));
  };
  const track = (): void => {
    git('init', '--quiet', '..');
    git('add', '--all');
  };

  it('is refused with a command that ends the refusal', () => {
    track();
    expect(check).toThrow(/^git tracks \.state\/passphrase[^]*git rm -rf --cached '?\.state'?\n/);
    git('rm', '-rf', '--cached', '.state');
    expect(check).not.toThrow();
  });

  it('is named behind a link, and where a variable names it', () => {
    renameSync(at('.state'), at('kept'));
    symlinkSync('kept', at('.state'));
    write('../pass phrase', 'open sesame');
    process.env.PULUMI_CONFIG_PASSPHRASE_FILE = '../pass phrase';
    track();
    expect(check).toThrow('kept/passphrase');
    git('rm', '-f', '--cached', 'kept/passphrase');
    expect(check).toThrow("'../pass phrase'");
  });

  it('is not assumed outside of a repository, or without git', () => {
    expect(check).not.toThrow();
    track();
    process.env.PATH = folder();
    expect(check).not.toThrow();
  });
});

it('git takes nothing of .state once Pulumi has its settings, in a project that init has not written', () => {
  write('Pulumi.yaml', 'name: shop\nruntime: nodejs\nplugins: { providers: [{ name: swarm, path: . }] }\n');
  git('init', '--quiet');
  expect(git('add', '--all', '--dry-run')).toContain('.state/passphrase');
  pulumiSettings(folder(), { searchPath: '', ownPlugin: '', isComplete: true });
  expect(git('add', '--all', '--dry-run')).not.toContain('.state');
});
