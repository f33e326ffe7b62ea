/**
 * The record of a deployment that has left something unfinished. Pulumi's state has no trace of a failed build, or of a
 * node that never joined. The record is a config of the swarm, so that `status` finds it in every checkout.
 */
import { randomUUID } from 'node:crypto';
import { stripVTControlCharacters } from 'node:util';
import type { ApiSwarmFile } from '../../docker/types';
import { splitAtFixes } from '../../errors';
import { type FailureFacts } from '../../failure-facts';
import { RECORD_FORMATS, upgradeRecord } from '../../old-formats/swarm-records';
import { printable } from '../../text/printable';

/** Label of the record; its value is the version of the format. */
export const UNFINISHED_LABEL = 'pulumi-swarm.unfinished';
const FORMAT = RECORD_FORMATS[UNFINISHED_LABEL];

/** Why the change of a resource has failed. */
export interface RecordedFailure extends Partial<Omit<FailureFacts, 'summary'>> {
  error: string;
}

/** A resource that isn't as the last deployment has declared it. It has no failure if its change was never begun. */
export interface UnfinishedStep extends Partial<RecordedFailure> {
  urn: string;
  /** When the step was left unfinished. Only set if that was in an earlier deployment than the last one. */
  time?: string;
}

export interface UnfinishedDeployment {
  /** In the format of RFC 3339. */
  time: string;
  /** Empty if the deployment was interrupted between two steps. */
  steps: UnfinishedStep[];
}

export function unfinishedConfig(deployment: UnfinishedDeployment): {
  name: string;
  data: Buffer;
  labels: Record<string, string>;
} {
  return {
    // A config can't be changed, so each record has a name of its own.
    name: `${UNFINISHED_LABEL}.${randomUUID()}`,
    data: Buffer.from(JSON.stringify(deployment)),
    labels: { [UNFINISHED_LABEL]: String(FORMAT) },
  };
}

export function isUnfinishedConfig({ Spec: { Labels = {} } }: Pick<ApiSwarmFile, 'Spec'>): boolean {
  return UNFINISHED_LABEL in Labels;
}

/** Returns the newest record among these configs; undefined if there is none in a known format. */
export function unfinishedAmong(configs: readonly ApiSwarmFile[]): UnfinishedDeployment | undefined {
  const formatOf = ({ Spec }: ApiSwarmFile): number => Number(Spec.Labels?.[UNFINISHED_LABEL]);
  const [newest] = configs
    .filter((config) => formatOf(config) <= FORMAT)
    .sort((one, other) => other.Version.Index - one.Version.Index);
  if (!newest) return undefined;
  const record: unknown = JSON.parse(Buffer.from(newest.Spec.Data ?? '', 'base64').toString());
  return upgradeRecord(UNFINISHED_LABEL, formatOf(newest), record) as UnfinishedDeployment;
}

/** Returns the record without the step of a resource that is as declared again. */
export function withoutStep(stored: UnfinishedDeployment | undefined, urn: string): UnfinishedDeployment | undefined {
  if (!stored?.steps.some((step) => step.urn === urn)) return stored;
  const steps = stored.steps.filter((step) => step.urn !== urn);
  return steps.length > 0 ? { ...stored, steps } : undefined;
}

/** Returns the record after a deployment that has left these steps unfinished. */
export function withSteps(
  stored: UnfinishedDeployment | undefined,
  steps: readonly UnfinishedStep[],
): UnfinishedDeployment {
  const earlier = stored?.steps.map((step) => ({ time: stored.time, ...step })) ?? [];
  const kept = earlier.filter(({ urn }) => !steps.some((step) => step.urn === urn));
  // A step that this deployment hasn't begun has no error, so it keeps the error of its earlier failure.
  const withCause = (step: UnfinishedStep): UnfinishedStep =>
    [step, ...earlier].find(({ urn, error }) => urn === step.urn && error !== undefined) ?? step;
  return { time: new Date().toISOString(), steps: [...steps.map(withCause), ...kept] };
}

/**
 * Returns the record without the steps that a later, complete deployment has settled; undefined if nothing remains. The
 * stored record can have such steps: after a bad edit is taken back, a plain `pulumi up` may have nothing to change, so
 * it contacts no machine and can't update the record.
 */
export function stillUnfinished(
  stored: UnfinishedDeployment | undefined,
  wasDeployedSince: (time: string) => boolean,
): UnfinishedDeployment | undefined {
  if (!stored || wasDeployedSince(stored.time)) return undefined;
  const repaired = [...new Set(stored.steps.flatMap(({ time }) => time ?? []))].filter(wasDeployedSince);
  const steps = stored.steps.filter(({ time = '' }) => !repaired.includes(time));
  // A record that never had steps stays, as it stands for an interrupted deployment.
  return steps.length === 0 && repaired.length > 0 ? undefined : { ...stored, steps };
}

const LONGEST_LINE = 400;
const MAX_LINES = 20;

/** Returns what to record of an error. @param text the whole error, without secrets */
export function recordedFailure(text: string, { summary, ...facts }: Partial<FailureFacts> = {}): RecordedFailure {
  return { ...facts, error: shortened(summary?.split('\n') ?? causeLines(text)) };
}

/** Leaves out the fix, and details such as the output of a build. A heading without a cause needs its further lines. */
function causeLines(text: string): string[] {
  const [cause = ''] = splitAtFixes(stripVTControlCharacters(text).trim());
  const [heading = '', ...rest] = cause.split('\n');
  return heading.includes(': ') ? [heading] : [heading, ...rest.map((line) => line.replace(/^ {2}/, ''))];
}

function shortened(lines: readonly string[]): string {
  // The last lines say what has become of the services.
  const kept =
    lines.length > MAX_LINES ? [...lines.slice(0, MAX_LINES / 2), '…', ...lines.slice(-MAX_LINES / 2)] : lines;
  return kept
    .filter((line) => line.trim() !== '')
    .map((line) => printable(stripVTControlCharacters(line)))
    .map((line) => (line.length > LONGEST_LINE ? `${line.slice(0, LONGEST_LINE)}…` : line))
    .join('\n');
}
