/**
 * Prints the result of a test run from the files that tools/test writes: one line for each part, what was skipped, the
 * names of failed tests, and as the last line `N passed, N failed, N skipped`. The exit status is 1 if anything failed.
 * With TEST_MAY_SKIP=no, as in the project's CI, a skip is a failure.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

/** The format of a part's results: a single verdict, Jest, `go test -json`, or why the part can't run here. */
type Kind = 'check' | 'jest' | 'go' | 'skipped';

/** One part of a test run. */
export interface Part {
  name: string;
  kind: Kind;
  /** Exit status of the part's command. */
  status: number;
  seconds: number;
  /** Output of Jest or Go, or the reason of a skip; undefined if the test runner crashed before writing it. */
  results?: string;
}

/** A test, test file or linter that didn't run. */
interface Skip {
  name: string;
  reason: string;
}

/** Number of tests, of one part or in total. */
export interface Count {
  passed: number;
  failed: number;
  skips: Skip[];
  /** Names of the failed tests, with the first lines of the error if there is one. */
  failures: string[];
}

/** The used parts of Jest's JSON report (https://jestjs.io/docs/cli#--json). */
interface JestReport {
  testResults: JestFile[];
}

interface JestFile {
  name: string;
  status: string;
  assertionResults: { fullName: string; status: string; failureMessages?: string[] }[];
}

/** One line of `go test -json` (`go doc test2json`). */
interface GoEvent {
  Action: string;
  Package?: string;
  Test?: string;
  Output?: string;
}

const NONE: Count = { passed: 0, failed: 0, skips: [], failures: [] };

const UNEXPLAINED = 'skipped in its source';

/** Counts a part's tests. If it failed without any failed test, that counts as one failure. */
export function countPart(part: Part): Count {
  const count = countTests(part);
  const unexplained = part.status !== 0 && count.failed === 0;
  return unexplained ? { ...count, failed: 1, failures: [`ended with status ${part.status}`] } : count;
}

function countTests({ name, kind, status, results }: Part): Count {
  if (kind === 'skipped') return { ...NONE, skips: [{ name, reason: results ?? UNEXPLAINED }] };
  if (kind === 'check') return status === 0 ? { ...NONE, passed: 1 } : { ...NONE, failed: 1, failures: ['see above'] };
  try {
    const count = kind === 'jest' ? countJest(results ?? '') : countGo(results ?? '');
    if (count.passed + count.failed + count.skips.length > 0) return count;
    return { ...NONE, failed: 1, failures: ['ran no test'] };
  } catch {
    return { ...NONE, failed: 1, failures: ['left no readable results'] };
  }
}

function countJest(results: string): Count {
  const suites = (JSON.parse(results) as JestReport).testResults;
  const tests = suites.flatMap((suite) => suite.assertionResults);
  const failures = tests
    .filter(({ status }) => status === 'failed')
    .map(({ fullName, failureMessages }) => fullName + firstLines(failureMessages?.[0] ?? ''));
  for (const { name, status, assertionResults } of suites) {
    if (status === 'failed' && !assertionResults.some((test) => test.status === 'failed')) {
      failures.push(`${name} could not run`);
    }
  }
  const passed = tests.filter(({ status }) => status === 'passed').length;
  return { passed, failed: failures.length, skips: suites.flatMap(skipsIn), failures };
}

/** A file that this computer can't run has one test, whose name is the reason (test/support/jest/runner.js). */
function skipsIn({ name, assertionResults }: JestFile): Skip[] {
  return assertionResults
    .filter(({ status }) => !['passed', 'failed'].includes(status))
    .map(({ fullName }) =>
      fullName.startsWith('needs ')
        ? { name: name.replace(/^.*\/test\/|\.test\.ts$/g, ''), reason: fullName }
        : { name: fullName, reason: UNEXPLAINED },
    );
}

/**
 * Returns the first lines of an error, indented, and of the diagnostics that end Pulumi's output. Often only the end of
 * a log is kept, without the error itself.
 */
function firstLines(message: string): string {
  const lines = stripVTControlCharacters(message)
    .split('\n')
    .filter((line) => line.trim() !== '' && !/^\s+at /.test(line));
  const diagnostics = lines.findIndex((line) => line.trim().startsWith('Diagnostics:'));
  const shown = diagnostics > 3 ? [...lines.slice(0, 3), ...lines.slice(diagnostics)] : lines;
  return shown
    .slice(0, 15)
    .map((line) => `\n    ${line.slice(0, 300)}`)
    .join('');
}

function countGo(results: string): Count {
  const events = goEvents(results);
  // Tests with subtests have an entry of their own, so only those without subtests are counted.
  const names = new Set(events.map(({ Package, Test }) => `${Package ?? ''} ${Test ?? ''}`));
  const isLeaf = ({ Package, Test }: GoEvent) =>
    ![...names].some((name) => name.startsWith(`${Package ?? ''} ${Test ?? ''}/`));
  const ended = (action: string) => events.filter((event) => event.Action === action && event.Test && isLeaf(event));
  const failures = ended('fail').map(({ Test }) => Test ?? '');
  for (const { Action, Package, Test } of events) {
    const named = events.some((event) => event.Action === 'fail' && event.Package === Package && event.Test);
    if (Action === 'fail' && Test === undefined && !named) failures.push(`${Package ?? 'package'} could not run`);
  }
  const skips = ended('skip').map(({ Test }) => ({ name: Test ?? '', reason: UNEXPLAINED }));
  return { passed: ended('pass').length, failed: failures.length, skips, failures };
}

function goEvents(results: string): GoEvent[] {
  return results.split('\n').flatMap((line) => {
    try {
      return [JSON.parse(line) as GoEvent];
    } catch {
      // Compiler output, or an incomplete line after an interruption.
      return [];
    }
  });
}

/** Returns the output of failed Go tests. Jest prints its own. */
export function goOutput({ kind, status, results }: Part): string {
  if (kind !== 'go' || status === 0) return '';
  return goEvents(results ?? '')
    .map(({ Output }) => Output ?? '')
    .join('');
}

/** Returns the report: one line for each part, the skips by their reason, the failed tests, and the total. */
export function renderReport(parts: Part[], { maySkip = true } = {}): { text: string; failed: number } {
  const counts = parts.map((part) => ({ part, count: maySkip ? countPart(part) : skipsAsFailures(countPart(part)) }));
  const width = Math.max(...parts.map(({ name }) => name.length), 0);
  const lines = counts.map(({ part, count }) => `${part.name.padEnd(width)}  ${sum(count)}  (${part.seconds} s)`);
  const failures = counts.flatMap(({ part, count }) => count.failures.map((name) => `FAILED ${part.name}: ${name}`));
  const total = counts.map(({ count }) => count).reduce(add, NONE);
  return { text: [...lines, ...skipLines(total.skips), ...failures, sum(total)].join('\n'), failed: total.failed };
}

function skipsAsFailures({ passed, failed, skips, failures }: Count): Count {
  const skipped = skips.map(({ name, reason }) => `${name} may not be skipped in CI: ${reason}`);
  return { passed, failed: failed + skips.length, skips: [], failures: [...failures, ...skipped] };
}

function skipLines(skips: readonly Skip[]): string[] {
  return [...new Set(skips.map(({ reason }) => reason))].map((reason) => {
    const names = skips.filter((skip) => skip.reason === reason).map(({ name }) => name);
    return `SKIPPED (${reason}): ${names.sort().join(', ')}`;
  });
}

function add(a: Count, b: Count): Count {
  return {
    passed: a.passed + b.passed,
    failed: a.failed + b.failed,
    skips: [...a.skips, ...b.skips],
    failures: [...a.failures, ...b.failures],
  };
}

/** Returns the total as text: `3 passed, 0 failed`. */
export function sumOf(counts: readonly Count[]): string {
  return sum(counts.reduce(add, NONE));
}

function sum({ passed, failed, skips }: Count): string {
  return `${passed} passed, ${failed} failed${skips.length > 0 ? `, ${skips.length} skipped` : ''}`;
}

/**
 * Reads the parts that tools/test recorded, one a line, with tabs between name, kind, status, seconds and results file.
 */
export function readParts(folder: string): Part[] {
  const rows = readFileSync(join(folder, 'parts.tsv'), 'utf8').split('\n').filter(Boolean);
  return rows.map((row) => {
    const [name = '', kind = '', status = '', seconds = '', file = ''] = row.split('\t');
    return {
      name,
      kind: kind as Kind,
      status: Number(status),
      seconds: Number(seconds),
      ...(file !== '' && { results: readResults(join(folder, file)) }),
    };
  });
}

/** Returns the results, or undefined if a test runner crashed before writing them. */
export function readResults(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return undefined;
  }
}

function main(folder = '.'): void {
  const parts = readParts(folder);
  const { text, failed } = renderReport(parts, { maySkip: process.env.TEST_MAY_SKIP !== 'no' });
  console.log(`${parts.map(goOutput).join('')}\n${text}`);
  process.exitCode = failed > 0 ? 1 : 0;
}

if (require.main === module) main(process.argv[2]);
