import { spawnSync } from 'node:child_process';
import { projectRoot } from '../../support/plugin';

it('lint runs the linters of npm on a computer without the others, and names those', () => {
  const script = `source setup/lib.sh; source tools/lint.sh
    results=$(mktemp -d)
    check() { echo "runs $1"; }
    skip() { echo "$1 needs $2"; }
    command() { case $2 in shellcheck | actionlint) return 1 ;; *) builtin command "$@" ;; esac; }
    go() { return 127; }
    lint
    rm -r "$results"`;
  const { stdout } = spawnSync('bash', ['-c', script], { cwd: projectRoot, encoding: 'utf8' });
  expect(stdout.trim().split('\n').sort()).toEqual([
    'actionlint needs the program actionlint, or Go and its module proxy',
    'go vet needs Go',
    'gofmt needs Go',
    'runs imports',
    'runs knip',
    'runs oxlint',
    'runs prettier',
    'runs tsc',
    'shellcheck needs the program shellcheck',
  ]);
});
