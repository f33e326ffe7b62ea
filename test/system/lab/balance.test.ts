/** Which machine of the lab moves to another processor. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

const PROGRAM = join(__dirname, '../../../lab/lib/balance.awk');

interface Machine {
  session: number;
  processor: number;
  /** Time that its processes have used until a look, in hundredths of a second. */
  used: number;
}

/** What is told of a look; busy: time used until then on each processor, of 100 hundredths between two looks. */
function look(number: number, busy: number[], machines: Machine[]): string {
  const processors = busy.map((used, index) => `cpu${index} ${used} 0 0 ${number * 100 - used} 0 0 0 0 0 0`);
  const processes = machines.flatMap(({ session, used }) => [
    `${session} (linux) S 1 ${session} ${session} 0 -1 4194560 0 0 0 0 ${used / 2} 0 0 0 20 0`,
    `${session + 1} (a (b) c) S 1 ${session} ${session} 0 -1 4194560 0 0 0 0 0 ${used / 2} 0 0 20 0`,
  ]);
  const known = machines.map(({ session, processor }) => `machine ${session} ${processor}`);
  return [
    'look',
    ...known,
    'cpu 1 2 3',
    ...processors,
    ...processes,
    '7 (sh) S 1 7 7 0 -1 0 0 0 0 0 9 9 9 9',
    'decide',
  ].join('\n');
}

/** The moves after two looks, between which each machine uses what is given as `[processor, hundredths]`. */
function moves(busy: number[], uses: [number, number][]): string[] {
  const machines = uses.map(([processor, used], index) => ({ session: 100 * (index + 1), processor, used }));
  const before = look(
    1,
    busy.map(() => 0),
    machines.map((machine) => ({ ...machine, used: 0 })),
  );
  const input = [before, look(2, busy, machines)].join('\n');
  return execFileSync('awk', ['-f', PROGRAM], { input, encoding: 'utf8' }).split('\n').filter(Boolean);
}

test('the machine that evens out the load best moves from a full processor to an idle one', () => {
  expect(
    moves(
      [100, 10],
      [
        [0, 20],
        [0, 45],
        [0, 35],
        [1, 10],
      ],
    ),
  ).toEqual(['200 1']);
});

test('no machine moves while no processor is full, or when it would only fill the other one', () => {
  expect(
    moves(
      [80, 10],
      [
        [0, 40],
        [0, 40],
        [1, 10],
      ],
    ),
  ).toEqual([]);
  expect(
    moves(
      [100, 10],
      [
        [0, 100],
        [1, 10],
      ],
    ),
  ).toEqual([]);
  expect(
    moves(
      [100, 95],
      [
        [0, 50],
        [0, 50],
        [1, 95],
      ],
    ),
  ).toEqual([]);
});

test('no machine moves at the first measurement, nor if there is none', () => {
  expect(moves([100, 10], [])).toEqual([]);
  expect(
    execFileSync('awk', ['-f', PROGRAM], { input: look(2, [200, 0], [{ session: 1, processor: 0, used: 200 }]) }),
  ).toHaveLength(0);
});

test('a machine moves to the least used of four processors', () => {
  expect(
    moves(
      [100, 60, 5, 20],
      [
        [0, 40],
        [0, 60],
        [1, 60],
        [2, 5],
        [3, 20],
      ],
    ),
  ).toEqual(['100 2']);
});
