/** The six rules in histories from fixed seeds, with the packed package and the real Pulumi engine on simulated machines. */
import { historyPlayer } from '../support/histories/for-jest';
import { historyOf } from '../support/histories/history';
import { SimulatedWorld } from '../support/histories/simulated-world';

const violationOf = historyPlayer(() => new SimulatedWorld());

// Short ones, with a node that is off, failed releases, moved ports and tags, changes by hand, a rollback, rows in an
// image's VOLUME, a changed mount and a pruned volume.
it.each([4329, 8284, 8542])('the history of seed %i breaks no rule', async (seed) => {
  expect(await violationOf(historyOf(seed))).toBe('');
});
