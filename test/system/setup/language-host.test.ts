/** The script in front of the Node.js language host that is built from Go modules. */
import { Clone } from '../../support/command/clone';

let clone: Clone;
beforeEach(() => {
  clone = new Clone();
});
afterEach(() => {
  clone.remove();
});

test.each([
  ['turns TypeScript off', 'options:\n    typescript: false', '-typescript=false 127.0.0.1:1'],
  ['turns TypeScript off', 'options: { typescript: false }', '-typescript=false 127.0.0.1:1'],
  ['leaves TypeScript on', 'options:\n    typescript: true', '127.0.0.1:1'],
  ['leaves TypeScript on', '# typescript: false', '127.0.0.1:1'],
])('the built language host %s if Pulumi.yaml has %j', (_, options, args) => {
  clone.write('Pulumi.yaml', `runtime:\n  name: nodejs\n  ${options}\n`);
  clone.write('setup/libexec/pulumi-language-nodejs', '#!/bin/sh\necho "$@"\n');
  const script = 'setup/language-nodejs/pulumi-language-nodejs';
  expect(clone.bash(`chmod +x setup/libexec/* && ${script} 127.0.0.1:1`).stdout).toBe(`${args}\n`);
});
