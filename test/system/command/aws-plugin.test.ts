/** Pulumi's plugin for AWS is hundreds of megabytes: who fetches it, and who doesn't. */
import { devDependencies } from '../../../package.json';
import { Clone } from '../../support/command/clone';

const VERSION = devDependencies['@pulumi/aws'];
const FETCH = `plugin install resource aws ${VERSION}`;

let clone: Clone;
beforeEach(() => {
  clone = new Clone();
  for (const [name, kind] of Object.entries({ cloud: 'aws', home: 'existing' })) {
    clone.environment(name, `machines: { kind: ${kind} }`);
    clone.deploy(name);
  }
});
afterEach(() => {
  clone.remove();
});

/** What Pulumi is asked to do. */
function callsOf(command: string): string[] {
  expect(clone.bash(command).stderr).not.toContain('error');
  return clone.takeCalls();
}

test.each([
  ['setup/command preview', /^preview --stack cloud --suppress-outputs$/],
  ['setup/command up', /^up --stack cloud --yes/],
  ['setup/command down', /^destroy --stack cloud --yes$/],
])('%s fetches it first for an environment on AWS', (command, operation) => {
  const [first, ...others] = callsOf(`${command} cloud`);
  expect([first, others]).toEqual([FETCH, expect.arrayContaining([expect.stringMatching(operation)]) as string[]]);
});

test.each(['setup/command preview', 'setup/command up', 'setup/command down'])(
  '%s leaves it alone for any other',
  (command) => {
    const calls = callsOf(`${command} home`);
    expect(calls).toContainEqual(expect.stringContaining('--stack home'));
    expect(calls).not.toContain(FETCH);
  },
);

test('is not fetched again where it is', () => {
  const folder = `${clone.cache}/pulumi/plugins/resource-aws-v${VERSION}`;
  const install = `mkdir -p ${folder} && install -m 755 /bin/true ${folder}/pulumi-resource-aws`;
  expect(callsOf(`${install} && setup/command preview cloud`)).not.toContain(FETCH);
  clone.program('pulumi-resource-aws', 'true');
  expect(callsOf(`rm -r ${folder} && setup/command preview cloud`)).not.toContain(FETCH);
});
