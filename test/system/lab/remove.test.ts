/** What is mounted in a folder that the lab removes, in a mount namespace of the test's own. */
import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { needs } from '../../support/needs';

needs('namespaces');

const remove = resolve(__dirname, '../../../lab/lib/remove.sh');

test('what an interrupted preparation has left mounted is unmounted, not removed', () => {
  const script = `set -e
    work="$(mktemp -d)/a folder" && mkdir -p "$work/ours" "$work/made.partial/root/sys"
    echo kept >"$work/ours/file"
    mount --bind "$work/ours" "$work/made.partial/root/sys"
    source '${remove}'
    unmount_and_remove "$work/made.partial"
    cat "$work/ours/file"
    ls "$work"
    rm -r "$(dirname "$work")"`;
  const { stdout, stderr } = spawnSync('unshare', ['--mount', 'bash', '-c', script], { encoding: 'utf8' });
  expect([stdout, stderr]).toEqual(['kept\nours\n', '']);
});
