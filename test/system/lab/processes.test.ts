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

test('ending waits for a child that outlives its leader', () => {
  // The kernel ends the members of a group in any order. This `kill` lets the child be the last, by half a second.
  const left = bash(`
    start_process ${FOLDER}/machine /dev/null bash -c 'sleep 61 & wait'
    kill() {
      [ "$1" = -KILL ] || { builtin kill "$@"; return; }
      builtin kill -KILL "\${3#-}"
      (sleep 0.5 && builtin kill "$@") &
    }
    sleep 0.2
    end_below ${FOLDER}
    grep -lsF LAB_PROCESS=${FOLDER}/ /proc/[0-9]*/environ || true
  `);
  expect(left).toEqual([]);
});

test('the console of a crashed or hung machine is kept, and that of a sound one is not', () => {
  const kept = bash(`
    source ${join(PROCESSES, '../machine.sh')}
    say() { :; }
    LAB=trial LAB_CACHE=$(mktemp -d) && cd "$LAB_CACHE" && mkdir node1 node2 node4
    echo 'Kernel panic - not syncing' >node1/console.log && echo booted >node2/console.log
    echo 'lab: the boot has hung' >node4/console.log
    for machine in node1 node2 node3 node4; do keep_console "$LAB_CACHE/$machine"; done
    grep . crashes/*
    rm -r "$LAB_CACHE"
  `);
  expect(kept).toEqual([
    'crashes/trial-node1.log:Kernel panic - not syncing',
    'crashes/trial-node4.log:lab: the boot has hung',
  ]);
});

test('a process id that now belongs to another process is left alone', async () => {
  const stranger = spawn('sleep', ['60'], { detached: true });
  const ended = once(stranger, 'exit');
  bash(`end_processes is_of_lab ${stranger.pid}`);
  // It would have been killed at once.
  expect(stranger.kill('SIGTERM')).toBe(true);
  expect(await ended).toEqual([null, 'SIGTERM']);
});
