/** How the lab finds and ends what it has started. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

const PROCESSES = join(__dirname, '../../../lab/lib/processes.sh');
const FOLDER = `/nowhere/lab-${process.pid}`;

const bash = (script: string): string[] =>
  execFileSync('bash', ['-euc', `source ${PROCESSES}\n${script}`], { encoding: 'utf8' })
    .split('\n')
    .filter(Boolean);

test('a process of the lab is found once, whatever it has started, and is ended with its children', () => {
  const [found, ...left] = bash(`
    start_process ${FOLDER}/machine /dev/null bash -c 'sleep 61 & sleep 62 & wait'
    sleep 0.2
    lab_processes ${FOLDER}
    end_below ${FOLDER}
    grep -lsF LAB_PROCESS=${FOLDER}/ /proc/[0-9]*/environ || true
  `);
  expect(found).toMatch(new RegExp(`^\\d+ ${FOLDER}/machine$`));
  expect(left).toEqual([]);
});

test('a process id that now belongs to another process is left alone', async () => {
  const stranger = spawn('sleep', ['60'], { detached: true });
  const ended = once(stranger, 'exit');
  bash(`end_processes is_of_lab ${stranger.pid}`);
  // It would have been killed at once.
  expect(stranger.kill('SIGTERM')).toBe(true);
  expect(await ended).toEqual([null, 'SIGTERM']);
});
