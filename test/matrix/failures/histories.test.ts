/** The six rules on lab machines. The weekly workflow also draws histories for them. */
import { historyPlayer } from '../../support/histories/for-jest';
import { parseHistory } from '../../support/histories/history';
import { LabWorld } from '../../support/histories/lab-world';

/** tools/histories numbers its labs from 0. */
const LAB = 100;

const violationOf = historyPlayer(() => LabWorld.start(LAB), '--lab');

jest.setTimeout(40 * 60_000);

it.each([
  '1+1: scale-by-hand web 1, remove-by-hand worker, prune, up, up-refresh, move-tags, rename-stack shop, remove-node node2, source, up',
  '1+0 above: variable db, up, change-image, up, correct, prune-volumes db-restarted',
  '1+0: source, slow-upgrade up',
])('%s', async (history) => {
  expect(await violationOf(parseHistory(history))).toBe('');
});
