/** Decides whether a swarm is lost with its data, and says how to get both back. */
import { type Agreements } from '../../../agreements';
import { commandLine } from '../../../command-line';
import { withFix } from '../../../errors';
import { HTTPS_STACK } from '../../../https/sites';
import { isRecord } from '../../../records';
import { type StoredResource } from '../../../state/exported';
import { stackEncoding } from '../../../state/stack-encoding';
import { type PropertyMap, SIGNATURE_KEY } from '../../../state/values';
import { type Cause } from '../../cause';
import { isFolder, policyOf, type VolumePolicies, volumesText } from '../volumes/local';
import { outlineOf } from '../volumes/outline';

/** What an environment had, according to its state. */
export interface StoredEnvironment {
  environment: string;
  agreements: Agreements;
  /** Names of the volumes with data on the nodes. Without any, the paths of the folders with data. */
  data: string[];
  hasBackups: boolean;
  /** True if Docker has a disk of its own, which may outlast a reinstallation. */
  hasDockerDisk: boolean;
}

/**
 * What a machine shows when it is contacted.
 * - `other key`: it has another SSH host key than the known one.
 * - `no manager`: it answers, and manages no swarm. `data` lists its volumes, and the environment's folders that have
 *   files there.
 * - `unknown`: anything else, including a manager of any swarm.
 */
export type MachineProbe = { name: string } & (
  | { kind: 'unreachable' | 'unknown' }
  | { kind: 'other key'; cause: string; hostKey: string }
  | { kind: 'no manager'; data: string[] }
);

export interface SwarmLoss {
  /**
   * - `everything`: the swarm is lost with all its data.
   * - `swarm`: the swarm is lost, but it had no data, or some data may be left.
   * - `other key`, `unreachable`: all managers show this, so the swarm may be lost.
   */
  kind: 'everything' | 'swarm' | 'other key' | 'unreachable';
  message: string;
}

/** Reads from the state which data and backups an environment had. @param resources their secrets may be encrypted */
export function storedEnvironmentIn(agreements: Agreements, resources: readonly StoredResource[]): StoredEnvironment {
  const inputsOf = (type: string): PropertyMap[] =>
    resources.filter((one) => one.type === `swarm:index:${type}`).map(({ inputs }) => ({ ...inputs }));
  const [stacks, backups] = [inputsOf('Stack'), inputsOf('Backup')];
  const remote = new Set<string>();
  const mounted: string[] = [];
  for (const inputs of stacks) {
    const services = Object.values(outlineOf(inputs.name as string, stackEncoding.decode(inputs).model) ?? {});
    for (const { volume, hasDevice } of services.flatMap(({ mounts = [] }) => mounts))
      if (hasDevice) remote.add(volume);
    // The volumes of the HTTPS proxies don't count as data, as the proxies can get new certificates.
    if (inputs.name === HTTPS_STACK) continue;
    const policies = inputs.volumes as VolumePolicies | undefined;
    for (const { Source, ReadOnly } of services.flatMap(({ data }) => data?.mounts ?? []))
      if (!ReadOnly && policyOf(Source, policies) !== 'disposable') mounted.push(Source);
  }
  // The volumes that the backup's settings list only count once a stack is deployed, as they don't exist before.
  const listed = stacks.length > 0 ? backups.flatMap(listedInBackup) : [];
  // Leaves out volumes whose files are elsewhere, as on NFS, and templates, whose names on the nodes are unknown.
  const all = [...new Set([...mounted, ...listed])].filter((name) => !remote.has(name) && !name.includes('{{')).sort();
  // Folders only count if there are no volumes, as a reinstalled system may have files in the same folder.
  const volumes = all.filter((name) => !isFolder(name));
  return {
    environment: agreements.environment,
    agreements,
    data: volumes.length > 0 ? volumes : all,
    hasBackups: backups.length > 0,
    hasDockerDisk: inputsOf('Host').some(({ dockerDisk }) => dockerDisk !== undefined),
  };
}

/** Names the volumes and folders that the inputs of a `Backup` list, as far as they aren't encrypted. */
function listedInBackup({ volumes, folders }: PropertyMap): string[] {
  const readable = [volumes, folders].filter((items) => isRecord(items) && !(SIGNATURE_KEY in items));
  return readable.flatMap((items) => Object.keys(items as object));
}

/**
 * Judges from the probes whether the swarm is lost, which needs the same result from all managers. Returns undefined if
 * the swarm may still have a manager that can be asked.
 */
export function judgeLoss(
  managers: readonly MachineProbe[],
  workers: readonly MachineProbe[],
  stored: StoredEnvironment,
): SwarmLoss | undefined {
  const { environment, data } = stored;
  const areAll = (kind: MachineProbe['kind']): boolean =>
    managers.length > 0 && managers.every((one) => one.kind === kind);
  const names = managers.map(({ name }) => name).join(', ');
  if (areAll('unreachable')) return { kind: 'unreachable', message: ifLostForGood(stored) };
  if (areAll('other key')) return { kind: 'other key', message: otherKeysText(managers, stored) };
  if (!areAll('no manager')) return undefined;
  // A volume or folder is only missing if every machine has answered, and lacks it.
  const missing = data.filter((name) =>
    [...managers, ...workers].every((one) => one.kind === 'no manager' && !one.data.includes(name)),
  );
  const cause = `the swarm of ${environment} is gone${withData(missing)}: ${names} ${managers.length === 1 ? 'answers, but manages' : 'answer, but manage'} no swarm`;
  if (data.length > 0 && missing.length === data.length) {
    const disk = `if Docker's own disk still has the data, mount it again: ${commandLine('up', environment)}`;
    return {
      kind: 'everything',
      message: withFix(cause, wayBack(stored), ...(stored.hasDockerDisk ? [disk] : [])),
    };
  }
  const again = `form it again${data.length > 0 ? ', with the data that is left' : ''}: ${commandLine('up', environment, '--refresh')}`;
  const rest = missing.length > 0 ? ['that run says how to restore each missing volume, or to start it empty'] : [];
  return { kind: 'swarm', message: withFix(cause, again, ...rest) };
}

/** Returns the fix for managers that don't answer, besides starting them. */
export function ifLostForGood(stored: StoredEnvironment): string {
  const { environment, data } = stored;
  return `if every machine is lost, the swarm is gone${withData(data)}: write each new address into Pulumi.${environment}.yaml; ${wayBack(stored)}`;
}

/** Returns the error for those of the machines that show another host key. */
export function otherKeysText(machines: readonly MachineProbe[], stored: StoredEnvironment): string {
  const changed = machines.filter((one) => one.kind === 'other key');
  return withFix(
    [
      ...changed.map(({ name, cause }) => `${name}: connecting over SSH failed: ${cause}`),
      `If every machine was reinstalled or replaced, the swarm is gone${withData(stored.data)}.`,
      'Otherwise this may be an attack, or the address belongs to another machine.',
    ],
    "compare the fingerprint at the machine's console: ssh-keygen -l -f /etc/ssh/ssh_host_<type>_key.pub",
    ...changed.flatMap(({ name, hostKey }) => [
      `if it is the same, set this for ${name} in Pulumi.${stored.environment}.yaml:`,
      `  hostKey: ${hostKey}`,
    ]),
    wayBack(stored),
  );
}

function wayBack({ environment, agreements, hasBackups }: StoredEnvironment): string {
  return hasBackups
    ? `to bring everything back from the backups: ${commandLine('restore', environment)}`
    : `${environment} has no backups; to start empty: ${emptyStartCommand(agreements)}`;
}

/**
 * Returns the command that starts a lost environment again without its data. It is `restore` and not `up`, as only
 * `restore` takes the lost machines out of the state.
 */
export function emptyStartCommand(agreements: Agreements): string {
  return agreements.commandWith('SWARM_ALLOW_EMPTY_VOLUMES', commandLine('restore', agreements.environment));
}

function withData(data: readonly string[]): string {
  return data.length > 0 ? `, with the ${volumesText(data)}` : '';
}

export function unfinishedRestore(environment: string): Cause {
  return {
    cause: `the restore of ${environment} is not finished`,
    fix: `continue it, which also applies your edits: ${commandLine('restore', environment)}`,
  };
}
