/** Defines the findings of the health report that `status` prints: their codes, kinds, severities and texts. */
import { headline, type Report, reportText } from '../../core/errors';
import { type RepairStep } from '../../core/swarm/examination/ladder';

/** The kind of each code. `status --json` prints both, and docs/operation-details.md lists them. */
export const FINDING_KINDS = {
  'node-missing': 'membership',
  'no-quorum': 'node',
  'node-down': 'node',
  'node-drained': 'node',
  'machine-problem': 'machine',
  'machine-unknown': 'machine',
  'check-unfinished': 'machine',
  'hostname-changed': 'machine',
  'unit-stopped': 'machine',
  'split-encryption': 'machine',
  'deployment-failed': 'deployment',
  'deployment-unfinished': 'deployment',
  'change-running': 'deployment',
  'change-pending': 'deployment',
  'rolled-back': 'deployment',
  'service-missing': 'service',
  'service-failing': 'service',
  'service-restarted': 'service',
  'service-stopped': 'service',
  'service-paused': 'service',
  'service-drained': 'service',
  'service-changed': 'service',
  'data-missing': 'data',
  'data-unnamed': 'data',
  'data-at-risk': 'data',
  'record-missing': 'data',
  'image-missing': 'image',
  'port-unreachable': 'port',
  'port-unknown': 'port',
  'port-unused': 'port',
  'port-unfiltered': 'port',
  'site-unreachable': 'site',
  'site-unknown': 'site',
  'site-failing': 'site',
  'site-in-maintenance': 'site',
  'certificate-problem': 'certificate',
  'job-problem': 'job',
  'backup-problem': 'backup',
  'backup-warning': 'backup',
  'no-backup': 'backup',
  'restore-unfinished': 'backup',
  'guest-unhealthy': 'guest',
  'logs-unlimited': 'logs',
  'no-alarms': 'alarms',
} as const;

export type FindingCode = keyof typeof FINDING_KINDS;
export type FindingKind = (typeof FINDING_KINDS)[FindingCode];

export interface Finding extends Report<FindingCode> {
  code: FindingCode;
  /**
   * - `problem`: makes the environment unhealthy.
   * - `warning`: something is wrong or unknown, but the environment still counts as healthy.
   * - `intended`: differs from normal operation on purpose.
   * - `advice`: a risk, such as a volume without a backup.
   */
  severity: 'problem' | 'warning' | 'intended' | 'advice';
  /**
   * Names of the affected services. A problem fails a command that is responsible for one of them (settle.ts). So this
   * is absent if the cause is the user's own maintenance.
   */
  services?: string[];
  fix?: string;
  /** The step that `repair` would take. */
  step?: RepairStep;
}

const PREFIXES = { problem: '', warning: 'warning: ', intended: 'on purpose: ', advice: 'note: ' };

export function kindOf({ code }: Finding): FindingKind {
  return FINDING_KINDS[code];
}

export function findingText(finding: Finding): string {
  return PREFIXES[finding.severity] + reportText(finding);
}

/** Returns a finding as `status --json` prints it. */
export function findingJson(finding: Finding): Finding & { kind: FindingKind; message: string } {
  return { ...finding, kind: kindOf(finding), message: headline(finding) };
}

/** Sorts findings with the problems first. */
export function bySeverity(findings: readonly Finding[]): Finding[] {
  return Object.keys(PREFIXES).flatMap((severity) => findings.filter((finding) => finding.severity === severity));
}

export function isProblem({ severity }: Finding): boolean {
  return severity === 'problem';
}
