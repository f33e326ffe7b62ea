/** Short histories that have broken one of the six rules, on simulated machines. */
import { historyPlayer } from '../../support/histories/for-jest';
import { parseHistory } from '../../support/histories/history';
import { SimulatedWorld } from '../../support/histories/simulated-world';

const violationOf = historyPlayer(() => new SimulatedWorld());

it.each([
  ['a slow conversion is not interrupted', '1+0: source, slow-upgrade pulumi-up, up'],
  ['a drained proxy is no fault', '1+1: drain node2, up'],
  ['a restart brings a pruned image back', '1+0: add-node, up, prune, restart web'],
  ['a release keeps off a node that leaves in the same run', '1+1: remove-node node2, source, up'],
  ['a renamed database keeps its image', '1+0: move-tags, rename-service db, up'],
  ['the database of a renamed stack keeps its image', '1+0: move-tags, rename-stack shop, up'],
  ['a database that is created again keeps its image', '1+0: break worker, up, move-tags, remove-by-hand db'],
  ['a rollback keeps a moved port', '1+0: move-port web, source, up, rollback shop'],
  ['a rollback gives a removed service its port', '1+0: source, up, remove-by-hand web, rollback shop'],
  ['a rollback doesn’t take a site’s service away', '1+0: rename-service web, up, rollback shop'],
  ['a rollback with nothing to do checks the services', '3+0: break worker, up, off node1, rollback shop'],
  ['a new stack can be removed after a kill', '1+0: add-stack, up-killed 4, remove-stack, up'],
  ['a new stack can be changed after a kill', '1+0: add-stack, up-killed 4, variable blog, up'],
  ['a restart doesn’t hide a killed run', '1+0: variable migrate, variable web, up-killed 1, restart worker'],
  [
    'a failed demotion leaves a readable state',
    '3+0: allow db friend, off node2, demote node1 node2, off node1, up-refresh',
  ],
  ['an image’s VOLUME below a volume survives a release', '1+0 above: variable db, up'],
  ['a database without a mount survives a restart', '1+0 unmounted: restart db'],
  ['a new image with another VOLUME is refused', '1+0 exact: change-image, up'],
  ['a new image with another folder in the same volume is refused', '1+0 above: change-image, up'],
  ['a removed mount is refused', '1+0: change-mount removed, up'],
  ['a folder in place of a volume is refused', '1+0: change-mount folder, up'],
  ['a mount with another target is refused', '1+0: change-mount target, up'],
  ['a pulled image doesn’t hide another target', '1+0: move-tags, pull, change-mount target, up'],
  ['a database doesn’t start after its volume was pruned', '1+0: prune-volumes db-stopped, up-refresh'],
  ['a volume that swarm has created again is unhealthy', '1+0: prune-volumes db-restarted'],
  ['a renamed stack doesn’t start on a pruned volume', '1+0: prune-volumes db-stopped, rename-stack shop, up'],
  ['a renamed stack doesn’t hide a new VOLUME', '1+0 exact: rename-stack shop, change-image, up'],
  ['a renamed stack doesn’t hide a changed mount', '1+0 above: rename-stack shop, change-mount folder, up'],
  ['a renamed service doesn’t hide a removed mount', '1+0: rename-service db, change-mount removed, up'],
  [
    'the fix for a pruned volume works on a drained node',
    '1+1 above: drain node1, up, prune-volumes, activate node1, drain node2, up',
  ],
  ['an agreed empty start creates the folder of an image’s VOLUME', '1+0 above: prune-volumes db-restarted'],
  ['a port stays until its site works', '1+0: only-port, up, add-stack, break-start blog memory, only-site, pulumi-up'],
  ['a renamed stack comes back if its successor fails', '1+0: rename-stack shop, break-source deaf, pulumi-up'],
  ['a new parent removes nothing', '1+0: parent agreed, pulumi-up'],
  [
    'a failed release in a move keeps the old port open',
    '1+0: move-port web, break-source crashing, parent agreed, up',
  ],
  ['a move doesn’t take a swarm over without its manager', '1+1: parent agreed, remove-node node1, up'],
  ['a move doesn’t start on a pruned volume', '1+0: prune-volumes db-stopped, parent agreed, rename-stack shop, up'],
  [
    'a stack whose --replace has failed doesn’t start on a pruned volume',
    '1+0: break-start web memory, replace Stack shop, correct, prune-volumes, up',
  ],
  [
    'the successor of a removed stack starts',
    '1+0: break-start web memory, replace Stack shop, correct, prune-volumes, rename-stack shop, up',
  ],
  ['a database may leave a pruned volume for a folder', '1+0: prune-volumes db-stopped, change-mount folder, up'],
  ['the successor of a removed service starts', '1+0 unmounted: rename-stack shop, remove-by-hand db, up-refresh'],
  ['the only manager isn’t replaced', '1+0: replace Node node1'],
  [
    'a worker that was down replaces the only manager',
    '1+1: off node2, source, up, remove-node node1, on node2, source',
  ],
  ['a first up doesn’t start a database beside that of compose', '1+0 compose:'],
  ['a restart doesn’t start a database beside that of compose', '1+0: compose-up owner writable, restart db'],
  ['a preview doesn’t get the owner’s volume', '1+0: preview-up owner'],
  ['a preview doesn’t get the volume that a guest has left', '1+0: guest-up, guest-down, preview-up guest'],
  ['a folder is restored beside a container with a tmpfs', '1+1 folder: night, restore owner node2'],
  ['a refused restore leaves the database running', '1+0: night, compose-up owner read-only, restore owner'],
  [
    'a restore skips the backup of a volume that was lost after a move',
    '1+1: night, restore owner node2, prune-volumes db-restarted, night, restore owner',
  ],
])('%s: %s', async (_, history) => {
  expect(await violationOf(parseHistory(history))).toBe('');
});
