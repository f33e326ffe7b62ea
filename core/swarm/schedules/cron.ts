/** Parses schedules in the format of crontab(5), and checks time zones. */

/** The times of a schedule, as ascending numbers. */
export interface CronTimes {
  minutes: number[];
  hours: number[];
  days: number[];
  months: number[];
  /** 0 is Sunday. */
  weekdays: number[];
  /** Whether a date has to be among `days` and `weekdays`, or only among one of them. */
  dayRule: 'and' | 'or';
}

interface Field {
  name: string;
  least: number;
  most: number;
  /** Default: `most`. Steps of 60 minutes and of 24 hours are usual in crontabs, and select only the first value. */
  longestStep?: number;
  /** Names of the values, from `least` on. */
  names?: readonly string[];
}

const FIELDS: readonly Field[] = [
  { name: 'minute', least: 0, most: 59, longestStep: 60 },
  { name: 'hour', least: 0, most: 23, longestStep: 24 },
  { name: 'day of the month', least: 1, most: 31 },
  { name: 'month', least: 1, most: 12, names: 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' ') },
  { name: 'day of the week', least: 0, most: 7, names: 'sun mon tue wed thu fri sat sun'.split(' ') },
];

const NICKNAMES = new Map([
  ['@hourly', '0 * * * *'],
  ['@daily', '0 0 * * *'],
  ['@midnight', '0 0 * * *'],
  ['@weekly', '0 0 * * 0'],
  ['@monthly', '0 0 1 * *'],
  ['@yearly', '0 0 1 1 *'],
  ['@annually', '0 0 1 1 *'],
]);

const DAYS_IN_MONTH = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/** Matches `*`, `5`, `1-5` or `mon-fri`, each with an optional step such as `/2`. Captures first, last and step. */
const ITEM = /^(?:\*|(\w{1,9})(?:-(\w{1,9}))?)(?:\/(\d{1,9}))?$/;

/** Returns the times of an expression such as `15 4 * * 1-5`, or what is wrong with it. */
export function parseCron(expression: string): CronTimes | { problem: string } {
  const [prefix, zone] = /^\s*(?:CRON_)?TZ=(\S*)/.exec(expression) ?? [];
  if (prefix !== undefined)
    return { problem: `remove ${prefix.trim()}, and set \`timeZone: ${zone}\` beside the schedule` };
  const text = expression.trim().toLowerCase();
  const fieldTexts = (NICKNAMES.get(text) ?? text).split(/[ \t]+/);
  if (fieldTexts.length !== FIELDS.length) {
    const fields = FIELDS.map(({ name }) => name).join(', ');
    return { problem: `must be five fields (${fields}) as in '15 4 * * 1-5', or @hourly, @daily, @weekly, @monthly` };
  }
  const values: number[][] = [];
  for (const [index, field] of FIELDS.entries()) {
    const items = (fieldTexts[index] ?? '').split(',').map((item) => parseItem(item, field));
    const problem = items.find((item) => typeof item === 'string');
    if (problem !== undefined) return { problem: `${field.name}: ${problem}` };
    values.push(ascending(items.flat() as number[]));
  }
  const [minutes = [], hours = [], days = [], months = [], weekdays = []] = values;
  // If both the day of the month and the weekday are restricted, either may match: `0 0 1 * mon` runs on the 1st and on
  // Mondays. As in Vixie cron and cronie, a field that begins with * counts as unrestricted, even with a step.
  const dayRule = [fieldTexts[2], fieldTexts[4]].some((fieldText) => fieldText?.startsWith('*')) ? 'and' : 'or';
  const hasRealDate = months.some((month) => days.some((day) => day <= (DAYS_IN_MONTH[month - 1] ?? 0)));
  if (dayRule === 'and' && !hasRealDate) {
    return { problem: 'would never run: its months have no such day' };
  }
  return { minutes, hours, days, months, weekdays: ascending(weekdays.map((day) => day % 7)), dayRule };
}

/** Returns the values of one item of a field, such as 1, 3 and 5 for `1-5/2`; or a string with its problem. */
function parseItem(item: string, { least, most, longestStep = most, names = [] }: Field): number[] | string {
  const match = ITEM.exec(item);
  if (!match) return 'must be *, a number, a range such as 1-5, a step such as */2, or a list of these';
  const [, first, last, step] = match;
  const valueOf = (word: string, nameIndex: number): number => {
    if (/^\d+$/.test(word)) return Number(word);
    return nameIndex === -1 ? NaN : least + nameIndex;
  };
  const from = first === undefined ? least : valueOf(first, names.indexOf(first));
  // Without an end, `*` and `5/10` run up to the field's last value, and a plain `5` is only itself.
  const openEnd = first === undefined || step !== undefined ? most : from;
  // Sunday is both 0 and 7: `fri-sun` ends at 7, but `sun-sun` ends where it begins.
  const to = last === undefined ? openEnd : valueOf(last, last === first ? from - least : names.lastIndexOf(last));
  if (![from, to].every((value) => value >= least && value <= most)) {
    return `${item} is not within ${least}-${most}${names.length > 0 ? ` or ${names[0]}-${[...new Set(names)].at(-1)}` : ''}`;
  }
  if (from > to) return `${item} runs backwards; write two ranges, with a comma`;
  const stride = Number(step ?? 1);
  if (stride < 1 || stride > longestStep) return `the step of ${item} is not within 1-${longestStep}`;
  return Array.from({ length: Math.floor((to - from) / stride) + 1 }, (_, index) => from + index * stride);
}

function ascending(values: readonly number[]): number[] {
  return [...new Set(values)].sort((one, other) => one - other);
}

/**
 * Formats the times for the shell program that starts scheduled jobs on the managers: `15 4 * * 1,2,3,4,5 and`, where *
 * stands for all values.
 */
export function formatTimes({ minutes, hours, days, months, weekdays, dayRule }: CronTimes): string {
  const list = (values: readonly number[], count: number): string => (values.length === count ? '*' : values.join());
  return [list(minutes, 60), list(hours, 24), list(days, 31), list(months, 12), list(weekdays, 7), dayRule].join(' ');
}

/** Leaves out old names such as US/Eastern, which Debian 13 and Ubuntu 24.04 have moved out of the package tzdata. */
const ZONE = /^(?:UTC|[A-Z][a-z]+(?:\/[A-Z][\w+-]*){1,2})$/;

/** Returns what is wrong with the name of a time zone, if anything. Managers look it up as a file, so case matters. */
export function timeZoneProblem(name: string): string | undefined {
  const problem = 'must be UTC, or a region and city of the tz database such as Europe/Berlin';
  const known = knownZone(name);
  if (known === undefined) return problem;
  // Node.js may return an entirely different name for a valid one, if the zone has two.
  const hasWrongCase = known !== name && known.toLowerCase() === name.toLowerCase();
  if (ZONE.test(name) && !hasWrongCase) return undefined;
  // Suggest the name that Node.js has, except for an abbreviation, whose zone is rarely meant: EST is America/Panama.
  const isAbbreviation = /^[a-z]{3}$/i.test(name) && known !== 'UTC';
  return ZONE.test(known) && !isAbbreviation ? `must be written ${known}` : problem;
}

/** Returns the name that Node.js has for a time zone; undefined if it has none. */
function knownZone(name: string): string | undefined {
  try {
    return new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions().timeZone;
  } catch {
    return undefined;
  }
}
