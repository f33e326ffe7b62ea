/** The six rules in histories from fixed seeds, with the packed package and the real Pulumi engine on simulated machines. */
import { historyPlayer } from '../support/histories/for-jest';
import { historyOf } from '../support/histories/history';
import { SimulatedWorld } from '../support/histories/simulated-world';

const violationOf = historyPlayer(() => new SimulatedWorld());

// Short ones, with plain Pulumi, a node that is off, refused releases, moved ports, changes by hand, a rollback, rows in
// an image's VOLUME, a changed mount and a pruned volume.
it.each([6055, 55072, 56901])('the history of seed %i breaks no rule', async (seed) => {
  expect(await violationOf(historyOf(seed))).toBe('');
});
