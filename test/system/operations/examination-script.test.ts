import { execFileSync } from 'node:child_process';
import { QUESTIONS_SCRIPT } from '../../../operations/examination/ask';
import { needs } from '../../support/needs';

needs('namespaces');

/** Runs the questions with an empty /var/lib of their own. */
function linesAfter(prepare: string): string[] {
  const input = `mount -t tmpfs none /var/lib && mkdir /var/lib/docker && ${prepare}\n${QUESTIONS_SCRIPT}\nls -A /var/lib /var/lib/docker`;
  return execFileSync('unshare', ['--map-root-user', '--mount', 'sh'], { input, encoding: 'utf8' }).split('\n');
}

it('the questions of an examination all end, and leave no file behind', () => {
  const lines = linesAfter('true');
  expect(lines.filter((line) => line.startsWith('answered=')).sort()).toEqual(
    [0, 1, 2, 3, 4].map((at) => `answered=${at}`),
  );
  expect(lines.join('\n')).not.toMatch(/unwritable|write-test/);
});

it('a read-only disk is named by its mount point', () => {
  expect(linesAfter('mount -o remount,ro /var/lib')).toContain('unwritable=/var/lib: Read-only file system');
});
