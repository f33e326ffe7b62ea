import * as fc from 'fast-check';
import { formatTimes, parseCron, timeZoneProblem } from '../../../../../core/swarm/schedules/cron';

const read = (expression: string): string => {
  const times = parseCron(expression);
  return 'problem' in times ? times.problem : formatTimes(times);
};

describe('a cron expression', () => {
  it.each([
    ['15 4 * * 1-5', '15 4 * * 1,2,3,4,5 and'],
    [' */20\t8-18/5  * JAN,jul * ', '0,20,40 8,13,18 * 1,7 * and'],
    ['50/4 0-23 * * fri-sun', '50,54,58 * * * 0,5,6 and'],
    ['00 09 * * 7,0,sun-sun', '0 9 * * 0 and'],
    ['0 6 1,15 * fri', '0 6 1,15 * 5 or'],
    ['0 6 30 2 1', '0 6 30 2 1 or'],
    ['0 6 */15 * 1', '0 6 1,16,31 * 1 and'],
    ['0 0 29 2 *', '0 0 29 2 * and'],
    ['*/60 * * * *', '0 * * * * and'],
    ['0 */24 * * *', '0 0 * * * and'],
    ['@weekly', '0 0 * * 0 and'],
  ])('%j has the times %j', (expression, times) => {
    expect(read(expression)).toBe(times);
  });

  it.each([
    ['', 'must be five fields'],
    ['0 15 4 * * *', 'must be five fields'],
    ['CRON_TZ=Asia/Tokyo 0 3 * * *', 'remove CRON_TZ=Asia/Tokyo, and set `timeZone: Asia/Tokyo`'],
    ['TZ=UTC @daily', 'set `timeZone: UTC`'],
    ['@reboot', 'must be five fields'],
    ['60 * * * *', 'minute: 60 is not within 0-59'],
    ['0 24 * * *', 'hour: 24 is not within 0-23'],
    ['0 0 0 * *', 'day of the month: 0 is not within 1-31'],
    ['0 0 * * monday', 'day of the week: monday is not within 0-7 or sun-sat'],
    ['0 22-2 * * *', 'hour: 22-2 runs backwards'],
    ['*/0 * * * *', 'minute: the step of */0 is not within 1-60'],
    ['*/90 * * * *', 'minute: the step of */90 is not within 1-60'],
    ['1,,2 * * * *', 'minute: must be *, a number'],
    ['0 0 ? * 5#2', 'day of the month: must be *, a number'],
    ['0 0 31 2,4 *', 'would never run'],
  ])('%j is refused: %s', (expression, problem) => {
    expect(read(expression)).toContain(problem);
  });

  it('of any text is refused, or has times that are only numbers', async () => {
    const word = fc.constantFrom('*', '/', '-', ',', '0', '1', '7', '31', '59', 'sun', 'dec', '$(', '"', '\n', 'é');
    const field = fc.oneof(fc.constant('*'), fc.string({ unit: word, minLength: 1, maxLength: 4 }));
    const fields = fc.array(field, { minLength: 5, maxLength: 5 }).map((all) => all.join(' '));
    const check = (text: string): boolean =>
      'problem' in parseCron(text) || /^(?:(?:\*|\d+(?:,\d+)*) ){5}(?:and|or)$/.test(read(text));
    await fc.assert(fc.property(fc.oneof(fields, fc.string()), check), { seed: 1, numRuns: 2000 });
  });
});

describe('a time zone', () => {
  it.each(['UTC', 'Europe/Berlin', 'Asia/Kolkata', 'America/Argentina/Buenos_Aires', 'Etc/GMT+5'])(
    '%s is accepted',
    (name) => {
      expect(timeZoneProblem(name)).toBeUndefined();
    },
  );

  it.each(['', 'CEST', 'EST', '+01:00', 'Europe/Atlantis', 'Europe/../UTC'])('%j is refused', (name) => {
    expect(timeZoneProblem(name)).toContain('such as Europe/Berlin');
  });

  it.each([
    ['America/New_york', 'America/New_York'],
    ['europe/berlin', 'Europe/Berlin'],
    ['US/Eastern', 'America/New_York'],
    ['utc', 'UTC'],
  ])('%s gets the name %s', (name, right) => {
    expect(timeZoneProblem(name)).toBe(`must be written ${right}`);
  });
});
