/** The journal of `make up` with `checkpoints: false`; test/matrix/failures/no-checkpoints has the same with the real Pulumi. */
import { Clone } from '../../../support/command/clone';

let clone: Clone;
beforeEach(() => {
  clone = new Clone();
  clone.deploy('home');
  clone.pulumi('[ "$1" != up ] || { echo "skips: $PULUMI_SKIP_CHECKPOINTS"; eval "$END"; }');
});
afterEach(() => {
  clone.remove();
});

/** @param end the shell command by which Pulumi ends */
function up(stack: string, end: string, options = '') {
  clone.environment('home', `machines: { kind: existing }, checkpoints: false, stacks: { ${stack}: {} }`);
  return clone.command(`up home --verbose -- ${options}`, { END: end });
}

it('is not kept after a run that fails, which has written the state', () => {
  expect(up('web', 'exit 1')).toMatchObject({ status: 1, stdout: 'skips: true\n' });
  const { status, stdout } = up('shop', 'true');
  expect([status, stdout.match(/^skips: .*/gm)]).toEqual([0, ['skips: true']]);
});

it('lets SIGINT reach Pulumi and its plugins', () => {
  expect(up('web', 'trap "exit 8" INT; kill -INT $$').status).toBe(8);
});

it('keeps a stack in the file after a killed run, until a whole run has succeeded', () => {
  expect(up('web', 'kill -KILL $$').status).toBe(137);
  up('web', 'exit 1');
  up('web', 'true', '--target some-urn');
  expect(up('shop', 'true').stderr).toContain(
    'may have created parts that are no longer in the environment file: stack web\n',
  );
  expect(clone.command('down home').stderr).toContain('has not written the state');
  up('web', 'true');
  expect(up('shop', 'true').status).toBe(0);
});
