/** The journal of `make up` with `checkpoints: false`; test/matrix/no-checkpoints has the same with the real Pulumi. */
import { readFileSync } from 'node:fs';
import { Clone } from './clone';

let clone: Clone;
beforeEach(() => {
  clone = new Clone();
  clone.write('tools/setup', '');
  clone.write('.state/.pulumi/stacks/swarm/home.json', '{}');
  clone.pulumi(`echo "$PULUMI_SKIP_CHECKPOINTS $*" >>'${clone.calls}'; eval "$END"`);
});
afterEach(() => {
  clone.remove();
});

/** @param end the shell command by which Pulumi ends */
function up(stack: string, end: string, options = '') {
  const settings = `{ machines: { kind: existing }, checkpoints: false, stacks: { ${stack}: {} } }`;
  clone.write('Pulumi.home.yaml', `config:\n  swarm:environment: ${settings}\n`);
  return clone.bash(`chmod +x tools/setup && tools/change up home ${options}`, { END: end });
}

it('is not kept after a run that fails, which has written the state', () => {
  expect(up('web', 'exit 1').status).toBe(1);
  expect(up('shop', 'true').status).toBe(0);
  expect(readFileSync(clone.calls, 'utf8')).toMatch(/^(true up .*\n){2}$/);
});

it('lets SIGINT reach Pulumi and its plugins', () => {
  expect(up('web', 'trap "exit 8" INT; kill -INT $$').status).toBe(8);
});

it('keeps a stack in the file after a killed run, until a whole run has succeeded', () => {
  expect(up('web', 'kill -KILL $$').status).toBe(137);
  up('web', 'exit 1');
  up('web', 'true', '--target some-urn');
  expect(up('shop', 'true').stderr).toContain('may have created what has left the file since: stack web\n');
  expect(clone.bash('tools/destroy home').stderr).toContain('has not written the state');
  up('web', 'true');
  expect(up('shop', 'true').status).toBe(0);
});
