/** Writes the results of fault injections to their section of docs/measurements.md. */
import { readFileSync, writeFileSync } from 'node:fs';
import { section, withSection } from '../../tools/bench/report/page';
import { type Outcome } from './pulumi/outcome';

export interface FaultReport {
  /** Description of the fault. */
  fault: string;
  /** Result of the interrupted run, and the manual steps before the next one. */
  happened: string;
  /** Time from the fault until the swarm was in its desired state, including both runs. */
  secondsToRecover: number;
  /** Number of requests of the client that was running all the time. */
  requests: number;
  failed: number;
  /** Nodes, labels, tasks or state that were missing or different at the end. */
  lost: string[];
}

/** Returns the section as Markdown. */
export function renderReliability(reports: readonly FaultReport[], measured: string): string {
  const rows = reports.map(({ fault, happened, secondsToRecover, requests, failed }) =>
    [fault, happened, `${Math.round(secondsToRecover)}`, `${failed} of ${requests}`]
      .map((cell) => cell.replaceAll('|', '\\|'))
      .join(' | '),
  );
  const head = ['fault | run, and manual steps | seconds to recover | failed requests', '--- | --- | ---: | ---:'];
  const losses = reports.flatMap(({ fault, lost }) =>
    lost.length > 0 ? `Lost when ${fault}: ${lost.join('; ')}.` : [],
  );
  return section('Faults during a run', [
    'Each fault hits a `pulumi up` on three managers and one or two workers in the lab, and the next run completes. A ' +
      `client keeps asking a service with three replicas, and tries the next node if one doesn’t answer. ${measured}`,
    [...head, ...rows].map((row) => `| ${row} |`).join('\n'),
    losses.join('\n') || 'No node, label or task was lost.',
  ]);
}

/** Writes the section to RELIABILITY_FILE, which `make reliability` sets. Does nothing in other test runs. */
export function writeReliability(reports: readonly FaultReport[], file = process.env.RELIABILITY_FILE): void {
  if (file === undefined) return;
  const measured = `Measured on ${new Date().toISOString().slice(0, 10)}.`;
  writeFileSync(file, withSection(readFileSync(file, 'utf8'), renderReliability(reports, measured)));
}

/** Lines that Pulumi prints for any failure, without its cause. */
const NO_CAUSE = ['update failed', '1 error occurred:'];

/** Longer causes end with the output of another program, such as dpkg. */
const LONGEST_CAUSE = 120;

const shortened = (cause: string): string =>
  cause.length > LONGEST_CAUSE ? cause.replace(/ failed: .*/, ' failed: …') : cause;

/**
 * Describes the result of a run: that it was completed, or the first lines of its errors.
 * @param folder of the project, which paths leave out
 */
export function describeEnd({ succeeded, text }: Pick<Outcome, 'succeeded' | 'text'>, folder = process.cwd()): string {
  if (succeeded) return 'completed';
  const errors = [...text.replaceAll(`${folder}/`, '').matchAll(/^\s+(?:error:|\*) (.*)$/gm)].map(([, line = '']) =>
    line.trim(),
  );
  const causes = new Set(errors.filter((line) => !NO_CAUSE.includes(line)).map(shortened));
  return `failed with “${[...causes].join('”, “') || 'no message'}”`;
}
