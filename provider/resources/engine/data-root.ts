/** Prevents changes of Docker's data folder that would lose volumes and the membership in the swarm. */
import { StepError } from '../../../core/errors';
import { DATA_ROOT } from '../../../core/settings/machines';
import { type SshConnection } from '../../../core/ssh/session';
import { quote } from '../../../core/ssh/shell';
import { type DaemonConfiguration } from '../../../operations/access/daemon';
import { type OperationContext } from '../../protocol/resource';
import { type MachineFacts } from './facts';

/**
 * Keys of daemon.json that select the data folder. With userns-remap it is a subfolder of the data root (moby,
 * setupDaemonRoot).
 */
const DEFAULTS = { 'data-root': DATA_ROOT, 'userns-remap': '' };

/**
 * Refuses to move Docker to an empty data folder while the machine is in a swarm.
 * @throws StepError before anything changes
 */
export async function assertDataStays(
  ssh: SshConnection,
  wanted: DaemonConfiguration | undefined,
  { hasDocker, daemonFile }: MachineFacts,
  { signal }: OperationContext,
): Promise<void> {
  const keys = movingKeys(wanted, daemonFile).join(' and ');
  if (!hasDocker || keys === '') return;
  const hasMembershipUnder = (file: MachineFacts['daemonFile']): Promise<boolean> =>
    hasMembership(ssh, folderSettings(file), signal);
  const isInSwarm = await hasMembershipUnder(daemonFile);
  if (!isInSwarm) return;
  // The new folder may have the data already, as when the data folder is on its own disk.
  if (await hasMembershipUnder(wanted)) return;
  throw new StepError({
    subject: ssh.machine,
    step: `changing ${keys} in daemon.json`,
    outcome: 'nothing was changed',
    cause: 'Docker would start with an empty data folder: without its volumes, and no longer in the swarm',
    fix:
      `keep ${keys} in engine.daemon as it is on the machine; or first, on one machine after the other, stop Docker, move ` +
      'its data folder, change /etc/docker/daemon.json and start Docker again',
  });
}

/** Returns the keys of daemon.json whose change would make Docker use another data folder. */
function movingKeys(wanted: DaemonConfiguration | undefined, found: MachineFacts['daemonFile']): string[] {
  if (wanted === undefined) return [];
  const [before, after] = [folderSettings(found), folderSettings(wanted)];
  return (['data-root', 'userns-remap'] as const).filter((key) => before[key] !== after[key]);
}

/** Returns true if a data folder contains the certificate of a swarm member; works without a running engine. */
async function hasMembership(ssh: SshConnection, settings: typeof DEFAULTS, signal: AbortSignal): Promise<boolean> {
  // With userns-remap, the subfolder is named after a user id and a group id, such as `100000.100000`.
  const folder = `${quote(settings['data-root'])}${settings['userns-remap'] === '' ? '' : '/*.*'}`;
  // Unlike the failure of `ls`, an empty answer can only mean that the file is missing.
  const command = `for file in ${folder}/swarm/certificates/swarm-node.crt; do [ ! -e "$file" ] || echo "$file"; done`;
  return (await ssh.run('looking for the certificate of a swarm', command, { signal })) !== '';
}

function folderSettings(file: MachineFacts['daemonFile']): typeof DEFAULTS {
  return { ...DEFAULTS, ...(typeof file === 'object' ? file : {}) };
}
