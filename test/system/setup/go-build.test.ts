/** What a build from Go modules says while it runs. */
import { Clone } from '../../support/command/clone';

let clone: Clone;
beforeEach(() => {
  clone = new Clone();
});
afterEach(() => {
  clone.remove();
});

function run(script: string): { status: number | null; lines: string[] } {
  const { status, stdout, stderr } = clone.bash(`set -euo pipefail; . setup/lib.sh; . setup/go-build.sh; ${script}`);
  return { status, lines: (stdout + stderr).trimEnd().split('\n') };
}

/** Builds with a `go` that has three of five packages left to compile. @param compile what `go build` does */
function build(compile: string): ReturnType<typeof run> {
  clone.program('go', `case $1 in list) printf '\\n\\nfmt\\nnet/http\\nexample.org/a\\n' ;; build) ${compile} ;; esac`);
  return run('build_tool setup/pulumi github.com/pulumi/pulumi/pkg/v3 cmd/pulumi bin');
}

it('counts the packages that are left after an interruption', () => {
  expect(build("printf 'fmt\\nnet/http\\nexample.org/a\\n' >&2")).toEqual({
    status: 0,
    lines: [
      'downloading the Go modules of pulumi',
      'compiling pulumi: 0 of 3 packages',
      'compiling pulumi: 1 of 3 packages, about 1 min left',
      'compiling pulumi: 2 of 3 packages, about 1 min left',
    ],
  });
});

it('ends with the error of the compiler, although other packages were compiled after it', () => {
  const { status, lines } = build("printf 'fmt\\n# fmt\\ncompile: signal: killed\\nnet/http\\n' >&2; exit 1");
  expect(status).toBe(1);
  expect(lines.slice(-4, -1)).toEqual([
    '# fmt',
    'compile: signal: killed',
    expect.stringContaining('could not be built from Go modules'),
  ]);
});

it.each([
  [100, 10, ''],
  [300, 50, ', about 6 min left'],
  [300, 200, ', about 21 min left'],
  [1400, 280, ', about 1 min left'],
])('estimates from this computer’s speed: %i of 1500 packages in %i s', (done, seconds, estimate) => {
  expect(run(`time_left ${done} 1500 ${seconds}`).lines).toEqual([estimate]);
});
