/** The six rules in histories that seeds have once given, with the packed package and the real Pulumi engine on simulated machines. */
import { historyPlayer } from '../support/histories/for-jest';
import { parseHistory } from '../support/histories/history';
import { SimulatedWorld } from '../support/histories/simulated-world';

const violationOf = historyPlayer(() => new SimulatedWorld());

// Short ones, with plain Pulumi, a node that is off, refused releases, moved ports, changes by hand, a rollback, rows in
// an image's VOLUME, a changed mount, a pruned volume, a slow upgrade, `--replace` and a new parent. The fourth has a guest.
// The last has a container of docker compose, backups, and a preview that wants the owner's volume.
it.each([
  '1+0 above: move-port web, up, rename-service worker, change-mount target, scale-by-hand web 4, add-stack, up, correct, prune-volumes, allow db friend, prune-volumes db-stopped',
  '1+1: move-port web, break-start web folder, off node2, prune-volumes db-restarted, pulumi-up, correct, prune-volumes db-restarted, on node2, source, move-port web',
  '1+0 above: replace Node node1, source, remove-service report, pull, move-port web, add-node, move-port web, source, pulumi-up, move-port web, allow db nobody, rollback shop, slow-upgrade up, parent agreed',
  '1+0: guest-up, guest-claim, guest-pulumi-up crashing, add-node, drain node1, pulumi-up, guest-down, activate node1, up',
  '1+1 compose: night, preview-up owner, preview-down, preview-up nobody, restore owner node1, compose-up owner writable, restart db',
])('%s', async (history) => {
  expect(await violationOf(parseHistory(history))).toBe('');
});
