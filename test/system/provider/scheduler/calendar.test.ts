/** Runs the managers' calendar in bash, with this computer's time zones. */
import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { quote } from '../../../../core/ssh/shell';
import { type CronTimes, formatTimes, parseCron } from '../../../../core/swarm/schedules/cron';
import calendar from '../../../../operations/schedules/program/calendar.sh';

interface Question {
  expression: string;
  zone: string;
  /** Seconds since 1970. */
  after: number;
}

const timesOf = (expression: string): CronTimes => parseCron(expression) as CronTimes;

/** Returns the next `count` times for each question, in seconds since 1970. */
function nextTimes(questions: readonly Question[], count: number): number[][] {
  const calls = questions.map(({ expression, zone, after }) => {
    const find = `find_next $next ${quote(formatTimes(timesOf(expression)))} ${zone}`;
    return `next=${after}; for _ in {1..${count}}; do ${find} || exit; printf '%s ' $next; done; echo`;
  });
  const output = execFileSync('bash', ['-s'], {
    input: [calendar, ...calls].join('\n'),
    encoding: 'utf8',
    stdio: 'pipe',
  });
  return output
    .trimEnd()
    .split('\n')
    .map((line) => line.trim().split(' ').map(Number));
}

/** Looks at the clock every five minutes, as a cron daemon would, with the time zones of Node.js. */
function byTheClock({ expression, zone, after }: Question, count: number): number[] {
  const { minutes, hours, days, months, weekdays, dayRule } = timesOf(expression);
  const format = new Intl.DateTimeFormat('sv', { timeZone: zone, dateStyle: 'short', timeStyle: 'short' });
  const matches = (wall: Date): boolean => {
    const dates = [days.includes(wall.getUTCDate()), weekdays.includes(wall.getUTCDay())];
    const isDay =
      months.includes(wall.getUTCMonth() + 1) && (dayRule === 'or' ? dates.some(Boolean) : dates.every(Boolean));
    return isDay && hours.includes(wall.getUTCHours()) && minutes.includes(wall.getUTCMinutes());
  };
  const found: number[] = [];
  let latest: number | undefined;
  for (let time = after - (after % 300) - 7200; found.length < count; time += 300) {
    const wall = Date.parse(`${format.format(time * 1000)}Z`);
    const passed: number[] = [];
    for (latest ??= wall; latest < wall;) passed.push((latest += 300_000));
    if (time > after && (hours.length === 24 ? [wall] : passed).some((one) => matches(new Date(one)))) found.push(time);
  }
  return found;
}

describe('the next times of a schedule', () => {
  it.each([
    ['skip the weekend', '15 4 * * 1-5', 'UTC', '2026-12-24T04:15', '12-25T04:15 12-28T04:15 12-29T04:15'],
    ['are on either of two days', '0 6 1 * fri', 'UTC', '2026-11-21T00:00', '11-27T06:00 12-01T06:00 12-04T06:00'],
    [
      'are on both if one begins with *',
      '0 6 */2 * fri',
      'UTC',
      '2026-11-01T00:00',
      '11-13T06:00 11-27T06:00 12-11T06:00',
    ],
    [
      'have the date of their zone',
      '0 0 * * mon',
      'Asia/Kathmandu',
      '2026-11-01T00:00',
      '11-01T18:15 11-08T18:15 11-15T18:15',
    ],
    [
      'make up for a skipped hour',
      '30 2 * * *',
      'Europe/Berlin',
      '2026-03-28T00:00',
      '03-28T01:30 03-29T01:00 03-30T00:30',
    ],
    [
      'are not repeated with the hour',
      '30 2 * * *',
      'Europe/Berlin',
      '2026-10-24T00:00',
      '10-24T00:30 10-25T00:30 10-26T01:30',
    ],
    [
      'of every hour go on in a repeated one',
      '30 * * * *',
      'Europe/Berlin',
      '2026-10-25T00:00',
      '10-25T00:30 10-25T01:30 10-25T02:30',
    ],
  ])('%s: %s in %s', (_, expression, zone, start, wanted) => {
    const [times = []] = nextTimes([{ expression, zone, after: Date.parse(`${start}Z`) / 1000 }], 3);
    expect(times.map((time) => new Date(time * 1000).toISOString().slice(5, 16)).join(' ')).toBe(wanted);
  });

  it('may be years away', () => {
    const after = Date.parse('2096-03-01') / 1000;
    expect(nextTimes([{ expression: '0 0 29 2 *', zone: 'UTC', after }], 1)).toEqual([
      [Date.parse('2104-02-29') / 1000],
    ]);
  });

  it('are not taken from UTC for a zone that is not installed', () => {
    expect(() => nextTimes([{ expression: '@daily', zone: 'Mars/Olympus', after: 0 }], 1)).toThrow('is not installed');
  });

  it('are those that a look at the clock finds, around changes of the offset', async () => {
    // Among them changes at midnight, and by half an hour.
    const changes = fc.constantFrom(
      ...['Europe/Berlin 2024-03-31T01', 'Europe/Berlin 2024-10-27T01', 'America/New_York 2024-11-03T06'],
      ...['America/Santiago 2024-04-07T03', 'America/Santiago 2024-09-08T04', 'Pacific/Auckland 2024-09-28T14'],
      ...['Australia/Lord_Howe 2024-04-06T15', 'Australia/Lord_Howe 2024-10-05T15'],
    );
    const fields = fc.tuple(
      fc.constantFrom('0', '30', '*/20', '15,45', '55'),
      fc.constantFrom('*', '0', '1', '2', '3', '23', '1-3', '*/2', '0,23'),
      fc.constantFrom('* * *', '* * *', '* * 0,1,6', '7,27,31 * 0,1,2'),
    );
    const cases = await fc.sample(fc.tuple(changes, fields, fc.integer({ min: -14_400, max: 5400 })), {
      seed: 1,
      numRuns: 60,
    });
    const questions = cases.map(([change, parts, seconds]): Question => {
      const [zone = '', hour = ''] = change.split(' ');
      return { expression: parts.join(' '), zone, after: Date.parse(`${hour}:00Z`) / 1000 + seconds };
    });
    const found = nextTimes(questions, 2);
    expect(questions.map((question, index) => [question, found[index]])).toEqual(
      questions.map((question) => [question, byTheClock(question, 2)]),
    );
  });
});
