import { Clone } from '../../support/command/clone';

let clone: Clone;
beforeEach(() => {
  clone = new Clone();
  clone.environment('dev', 'machines: { kind: uml }');
  clone.environment('odroid');
  clone.script('setup/install', 'echo "$@"');
});
afterEach(() => {
  clone.remove();
});

it.each([
  ['odroid', 'npm\ntoolchain\n'],
  ['dev', 'npm\ntoolchain lab\n'],
])('make setup installs what the machines of %s need', (environment, parts) => {
  expect(clone.command(`setup ${environment}`).stdout).toBe(parts);
});

it('make setup starts no installation if nothing is missing', () => {
  clone.program('pulumi-resource-command', '');
  clone.bash('source setup/lib.sh; digest package-lock.json >"$NPM_STAMP"');
  expect(clone.command('setup odroid')).toMatchObject({ status: 0, stdout: '' });
});

describe('on macOS', () => {
  const check = (environment: string) => {
    clone.write('../macos.js', `require('os').type = () => 'Darwin';`);
    return clone.command(`setup --check ${environment}`, { NODE_OPTIONS: `--require ${clone.base}/macos.js` });
  };

  test('an environment of the lab is refused in one line that names the others', () => {
    const { status, stderr } = check('dev');
    expect(status).toBe(1);
    expect(stderr.trimEnd().split('\n')).toHaveLength(1);
    expect(stderr).toContain('runs Darwin');
    expect(stderr).toContain('setup/command up odroid');
  });

  test('an environment of existing machines is accepted', () => {
    expect(check('odroid').status).toBe(0);
  });
});

test('an environment without a file is refused, and the others are named', () => {
  const { status, stderr } = clone.command('setup --check lab');
  expect(status).toBe(1);
  expect(stderr).toContain('Pulumi.lab.yaml');
  expect(stderr).toContain('dev odroid');
});
