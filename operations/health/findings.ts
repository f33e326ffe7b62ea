/** The findings that make up the verdict on an environment. */
import { withFix } from '../../core/errors';

export interface Finding {
  /**
   * - `problem`: makes the environment unhealthy.
   * - `warning`: something is wrong or unknown, but the environment still counts as healthy.
   * - `intended`: differs from normal operation on purpose.
   * - `advice`: a risk, such as a volume without a backup.
   */
  severity: 'problem' | 'warning' | 'intended' | 'advice';
  /** `membership`: a declared node isn't in the swarm. `node`: a declared node is down. `machine`: its disk, clock or name. */
  kind:
    | 'membership'
    | 'node'
    | 'machine'
    | 'deployment'
    | 'service'
    | 'data'
    | 'image'
    | 'port'
    | 'site'
    | 'certificate'
    | 'job'
    | 'backup'
    | 'logs'
    | 'alarms';
  /** Names of the affected services. Absent if the cause is the user's own maintenance. */
  services?: string[];
  /** One line, with the subject and the cause. */
  message: string;
  details?: string[];
  fix?: string;
}

const PREFIXES = { problem: '', warning: 'warning: ', intended: 'on purpose: ', advice: 'note: ' };

export function findingText({ severity, message, details = [], fix }: Finding): string {
  const lines = [PREFIXES[severity] + message, ...details];
  return fix === undefined ? lines.join('\n  ') : withFix(lines, fix);
}

/** Sorts findings with the problems first. */
export function bySeverity(findings: readonly Finding[]): Finding[] {
  return Object.keys(PREFIXES).flatMap((severity) => findings.filter((finding) => finding.severity === severity));
}

export function isProblem({ severity }: Finding): boolean {
  return severity === 'problem';
}
