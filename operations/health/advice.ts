/** Advises on risks that aren't problems yet: volumes without backups, unlimited logs, and missing alarms. */
import { commandLine, page } from '../../core/command-line';
import { type ServiceSpec } from '../../core/docker/types';
import { mountedData } from '../../core/swarm/data/inventory';
import { dataVolumes } from '../../core/swarm/data/volumes/location';
import { hasUnlimitedLog, type LogDefault } from '../../core/swarm/services/log-limit';
import { isAnyJob } from '../../core/swarm/services/mode';
import { type DeclaredEnvironment } from './declared';
import { type Finding } from './findings';

/** The variables that give the visualizer a receiver: stacks/visualizer/alarms. */
const RECEIVER = /^VISUALIZER_(NTFY_URL|WEBHOOK_URL|MAIL_TO)(_FILE)?=./;

/**
 * @param specs the declared services, as they run
 * @param logDefaults the default log settings of each engine that has answered
 */
export function adviceOn(
  { name: environment, backupNodes }: Pick<DeclaredEnvironment, 'name' | 'backupNodes'>,
  specs: readonly ServiceSpec[],
  logDefaults: readonly LogDefault[],
): Finding[] {
  const findings: Finding[] = [];
  // Names of volumes, and paths of folders.
  const storage = specs.flatMap((spec) => dataVolumes(spec, specs));
  // A volume may be bound to a folder of its node. `storage` then has the folder, which is the volume's `device`.
  const bound = specs.flatMap((spec) => mountedData({ spec })).filter(({ device = '' }) => storage.includes(device));
  // A bound folder is reported under the name of its volume.
  const names = new Set(storage.map((name) => bound.find(({ device }) => device === name)?.source ?? name));
  // With backups, data only lacks one if the user has left it out.
  if (backupNodes.length === 0 && names.size > 0) {
    const cause = `volumes without a backup: ${[...names].sort().join(', ')}`;
    const fix = `add a backup section, or mark each as disposable; see ${page('backups.md')}`;
    findings.push({ severity: 'advice', code: 'no-backup', cause, fix });
  }
  // Jobs are left out, as the log of a job ends with its run.
  const growing = specs.filter((spec) => !isAnyJob(spec) && logDefaults.some((one) => hasUnlimitedLog(spec, one)));
  if (growing.length > 0) {
    const cause = `logs without a limit: ${growing
      .map(({ Name }) => Name)
      .sort()
      .join(', ')}`;
    const fix = `set logging.options.max-size for each, or a limit for the engines; see ${page('docker.md#logs-on-engines-without-a-limit')}`;
    findings.push({ severity: 'advice', code: 'logs-unlimited', cause, fix });
  }
  const sendsAlarms = ({ TaskTemplate }: ServiceSpec): boolean =>
    TaskTemplate.ContainerSpec?.Env?.some((variable) => RECEIVER.test(variable)) ?? false;
  if (specs.length > 0 && !specs.some(sendsAlarms)) {
    const fix = commandLine('add visualizer', environment, '--alarms ntfy');
    findings.push({
      severity: 'advice',
      code: 'no-alarms',
      cause: 'no alarms are set up, so nobody is notified of a failure',
      fix,
    });
  }
  return findings;
}
