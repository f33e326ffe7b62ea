/** What the verdict on an environment consists of. */
import { withFix } from '../../core/errors';

export interface Finding {
  /**
   * `problem`: makes the environment unhealthy. `warning`: isn't right, or is unknown. `intended`: differs from normal
   * operation on purpose. `advice`: will hurt later.
   */
  severity: 'problem' | 'warning' | 'intended' | 'advice';
  /** `membership`: a declared node isn't in the swarm. `node`: a declared node is down. `machine`: its disk, clock or name. */
  kind:
    | 'membership'
    | 'node'
    | 'machine'
    | 'deployment'
    | 'service'
    | 'image'
    | 'port'
    | 'site'
    | 'certificate'
    | 'job'
    | 'backup'
    | 'logs'
    | 'alarms';
  /** Names of the services whose work it disturbs. Absent if the reason is a user's maintenance. */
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
