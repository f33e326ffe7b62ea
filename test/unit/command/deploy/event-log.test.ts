import { appendFileSync, existsSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { EventLog } from '../../../../command/project/pulumi/event-log';

let log: EventLog;
let file: string;
let seen: number[];

const line = (sequence: number): string => `{"sequence":${sequence}}\n`;
const poll = (): void => {
  jest.advanceTimersByTime(1000);
};

beforeEach(() => {
  jest.useFakeTimers();
  seen = [];
  log = new EventLog(({ sequence }) => seen.push(sequence), tmpdir());
  file = log.args[1] ?? '';
});
afterEach(() => {
  jest.useRealTimers();
});

it('reports each event once, also one that is written in two parts', () => {
  appendFileSync(file, `${line(1)}{"sequ`);
  poll();
  expect(seen).toEqual([1]);
  appendFileSync(file, 'ence":2}\n');
  log.close();
  expect(seen).toEqual([1, 2]);
});

it('goes on when Pulumi writes the file again after a preview, shorter or longer', () => {
  for (const events of [[1, 2], [3], [1000, 4]]) {
    writeFileSync(file, events.map(line).join(''));
    poll();
  }
  log.close();
  expect(seen).toEqual([1, 2, 3, 4]);
});

it('keeps the file in a private folder, and removes that', () => {
  expect(statSync(path.dirname(file)).mode & 0o777).toBe(0o700);
  log.close();
  expect(existsSync(path.dirname(file))).toBe(false);
});
