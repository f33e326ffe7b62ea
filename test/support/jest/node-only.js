/**
 * Jest's environment for unit tests, which need nothing but Node.js and the npm packages. A file that starts any other
 * program fails, even if this computer has that program, and even if the code under test ignores the error.
 */
'use strict';
const childProcess = require('node:child_process');
const path = require('node:path');
const WithBundledPackages = require('../packages/environment');

/** The functions that all others of child_process use, and how to find the program in their first argument. */
const STARTERS = [
  [childProcess.ChildProcess.prototype, 'spawn', ({ file }) => file],
  [childProcess, 'spawnSync', (file) => file],
  [childProcess, 'execFileSync', (file) => file],
  [childProcess, 'execSync', () => 'sh'],
].map(([owner, name, programOf]) => ({ owner, name, programOf, original: owner[name] }));

const isAllowed = (program) => program === process.execPath || program.includes(`${path.sep}node_modules${path.sep}`);

module.exports = class extends WithBundledPackages {
  #refused = new Set();

  async setup() {
    await super.setup();
    const refused = this.#refused;
    for (const { owner, name, programOf, original } of STARTERS) {
      owner[name] = function (...args) {
        const program = programOf(args[0]);
        if (isAllowed(program)) return original.apply(this, args);
        refused.add(program);
        throw refusal([program]);
      };
    }
  }

  handleTestEvent({ name }, state) {
    if (name === 'run_finish' && this.#refused.size > 0) state.unhandledErrors.push(refusal([...this.#refused]));
  }

  async teardown() {
    for (const { owner, name, original } of STARTERS) owner[name] = original;
    await super.teardown();
  }
};

function refusal(programs) {
  return new Error(`a unit test may not start ${programs.join(', ')}; mock the call, or move the test to test/system`);
}
