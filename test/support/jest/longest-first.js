/**
 * Starts the longest tests first, even if there are no measurements from earlier runs, so that no processor is idle at the
 * end.
 */
'use strict';
const { default: Sequencer } = require('@jest/test-sequencer');

/** Ends of their paths. */
const FIRST = [
  'provider/package',
  'provider/compatibility/released',
  'provider/compatibility/released-aliases',
  'provider/histories',
  'provider/library',
  'provider/swarm/takeover',
  'provider/compatibility/released-labs',
  'provider/compatibility/released-guests',
  'provider/pulumi-cloud',
  'provider/hosts',
  'provider/command/screens',
  'unit/plan',
  'unit/command/review/every-key',
].map((name) => `${name}.test.ts`);

function rank({ path }) {
  const index = FIRST.findIndex((end) => path.endsWith(end));
  return index < 0 ? FIRST.length : index;
}

module.exports = class LongestFirst extends Sequencer {
  sort(tests) {
    return super.sort(tests).toSorted((one, other) => rank(one) - rank(other));
  }
};
