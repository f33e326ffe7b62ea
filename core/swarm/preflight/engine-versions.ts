/**
 * Some versions of Docker exchange no traffic with each other on encrypted networks. This preflight check predicts the
 * version that each new machine will run, and reports those that don't fit the first machine's. A machine whose version
 * can't be predicted is skipped: the real version is checked when the node joins.
 */
import type { ApiInfo } from '../../docker/machine-types';
import { canEncryptTogether, GOOD_RELEASE } from '../../engine/known-faults';
import { keepsInstalled } from '../../engine/source';
import { WITHOUT_ENCRYPTION } from '../encryption';
import { sameVersionFix } from '../split-encryption';
import type { DeclaredEngine } from '../takeover/intent';
import type { PreflightFinding } from './machine';

export interface NewEngine {
  name: string;
  /** Such as `debian 13`. */
  distribution: string;
  hasDocker: boolean;
  /** Undefined if no engine runs. */
  info?: Pick<ApiInfo, 'ServerVersion' | 'OperatingSystem'>;
}

/** Systems for which Docker's repository has its current version. */
const GETS_NEWEST = /^(debian 1[2-9]|ubuntu 2[2-9])\b/;

export function engineVersionFindings(
  machines: readonly NewEngine[],
  { source, version }: DeclaredEngine,
): PreflightFinding[] {
  // All machines get the same Docker if the user sets `engine.version`, or a source that replaces an installed Docker.
  if (version !== undefined || (source && !keepsInstalled(source))) return [];
  const installsNewest = source?.kind === 'docker' && source.url === undefined;
  const predictions = machines.flatMap(({ name, distribution, hasDocker, info }) => {
    if (info) return { name, version: info.ServerVersion, text: `keeps Docker ${info.ServerVersion}` };
    const getsNewest = !hasDocker && installsNewest && GETS_NEWEST.test(distribution);
    return getsNewest ? { name, version: GOOD_RELEASE.join('.'), text: 'gets the newest Docker' } : [];
  });
  const [first, ...others] = predictions;
  if (!first) return [];
  return others
    .filter((other) => !canEncryptTogether(first.version, other.version))
    .map(({ name, text }) => ({
      subject: name,
      severity: 'error',
      cause: `it ${text}, and ${first.name} ${first.text}`,
      why: 'these versions exchange no traffic on encrypted networks',
      fix: `${sameVersionFix(machines.flatMap(({ info }) => info?.OperatingSystem ?? []))}; ${WITHOUT_ENCRYPTION}`,
    }));
}
