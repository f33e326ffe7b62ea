/**
 * `down --leave`: deletes an environment's state, and leaves everything on its machines running (docs/import.md). It
 * also removes the swarm's mark, the label that names this environment as its owner, so another one can take it over.
 */
import { takeFromHint } from '../../core/agreements';
import { align } from '../../core/text/columns';
import { commandLine, page } from '../../core/command-line';
import { Failure } from '../../core/errors';
import { type StoredResource } from '../../core/state/exported';
import { markOf, ownerName, withMark } from '../../core/swarm/owner';
import { ForeignSwarm } from '../../operations/access/ownership';
import { changeVersioned } from '../../operations/access/services';
import { withEnvironment, type RunningEnvironment, ownerNamed } from '../open';
import { allResourcesOf } from '../project/pulumi/state';
import { removeState } from '../project/state/stack';
import { guestAmong, stacksAmong, nodesAmong, ofOneSwarm } from '../stored';
import type { CommandTarget } from '../target';
import { print } from '../terminal/print';
import { confirm } from '../terminal/question';

/** @throws Error if something would be lost with the state */
export async function leave(target: CommandTarget, { asks }: { asks: boolean }): Promise<void> {
  const { environment } = target;
  const resources = allResourcesOf(target);
  assertOnlySwarm(environment, resources);
  const stays = whatStaysRunning(resources);
  if (asks) await confirm(environment, [`This deletes the state of ${environment}.`, ...stays].join('\n'));
  const owner = guestAmong(resources)?.owner;
  const ownershipLines =
    owner === undefined ? await withEnvironment(target, { resources }, removeMark) : [stillGuest(target, owner)];
  removeState(target, { force: true });
  print([`${environment} is forgotten; nothing was stopped or removed.`, ...stays, ...ownershipLines].join('\n'));
}

/**
 * Refuses a state with several swarms, or with resources of other providers, such as machines that were created for the
 * environment: only the state knows those machines, and has their key.
 */
function assertOnlySwarm(environment: string, resources: readonly StoredResource[]): void {
  const isOfOtherProvider = ({ type, id }: StoredResource): boolean =>
    id !== undefined && !/^(swarm|pulumi|docker|command:remote):/.test(type);
  const [other] = resources.filter(isOfOtherProvider);
  // No swarm has the empty name, so `ofOneSwarm` returns undefined exactly if the state has several swarms.
  if (other === undefined && ofOneSwarm([...resources], '') !== undefined) return;
  throw new Failure({
    cause:
      `the state of ${environment} has more than a swarm on existing machines (${other?.type ?? 'several swarms'}), ` +
      'and these resources would no longer be tracked',
    fix: `to delete all of it: ${commandLine('down', environment)}; to forget it anyway, see ${page('import.md')}`,
  });
}

function stillGuest(target: CommandTarget, owner: string): string {
  const remove = commandLine('guests remove', owner.replace(/.*\//, ''), ownerName(ownerNamed(target)));
  return `It stays a guest of ${owner}. To remove it, run in that project: ${remove}`;
}

/** Frees the swarm for another environment. @returns lines about its mark */
async function removeMark(running: RunningEnvironment): Promise<string[]> {
  if (running.storedNodes.length === 0) return [];
  try {
    const manager = await running.requireOwnSwarm();
    if (!manager) return [markStays(running)];
    const { api } = manager;
    await running.withLock('a hand-over of the swarm', () =>
      changeVersioned(async () => {
        const { Version, Spec } = await api.swarmInspect();
        if (markOf(Spec) !== undefined) await api.swarmUpdate(Version.Index, withMark(Spec, undefined));
      }),
    );
    return ['The swarm belongs to no environment now: any environment can take it over.'];
  } catch (error) {
    if (error instanceof ForeignSwarm) return [`The swarm stays with ${error.mark}.`];
    throw error;
  }
}

/** Returns the line for a swarm where no manager answers. @throws Error if the state may have its only unlock key */
function markStays(running: RunningEnvironment): string {
  const { environment, resources } = running;
  const takeFrom = takeFromHint(ownerName(ownerNamed(running)));
  if (!hasAutolock(resources))
    return `No manager answers, so the swarm keeps its mark: the next environment needs ${takeFrom}.`;
  throw new Failure({
    cause: `no manager answers, and the state of ${environment} has the key that unlocks them; nothing was changed`,
    fix:
      `start and unlock the managers first: ${commandLine('up', environment, '--refresh')}; ` +
      `if they are gone for good, see ${page('import.md')}`,
  });
}

function hasAutolock(resources: readonly StoredResource[]): boolean {
  return resources.some(
    ({ type, outputs }) => type === 'swarm:index:Cluster' && Boolean((outputs as { unlockKey?: string }).unlockKey),
  );
}

/** The inputs of a `Host` resource that leave something on its machine. */
interface StoredHost {
  firewall?: { policy: string };
  nfs?: { exports: unknown[]; mounts: unknown[] };
  sshKeys?: unknown[];
  entries?: boolean;
}

/** Returns the lines about what stays on the machines; none if the environment has never reached them. */
function whatStaysRunning(resources: readonly StoredResource[]): string[] {
  const inputsOf = (type: string): object[] =>
    resources.filter((resource) => resource.type === `swarm:index:${type}`).map(({ inputs = {} }) => inputs);
  const hosts: StoredHost[] = inputsOf('Host');
  const nodes = nodesAmong(resources).map(({ name }) => name);
  const stacks = stacksAmong(resources)
    .map(({ name }) => name)
    .sort();
  const rows: [stays: boolean, what: string, detail: string][] = [
    [nodes.length > 0, 'swarm', `${nodes.join(', ')}, with their labels`],
    [stacks.length > 0, 'stacks', `${stacks.join(', ')}, with their volumes, configs and secrets`],
    [hosts.length > 0, 'hosts', 'host names, Docker and its daemon.json, packages, kernel settings under /etc'],
    [hosts.some(({ firewall }) => firewall && firewall.policy !== 'none'), 'firewall', 'it lets no new node in'],
    [inputsOf('PortFilter').length > 0, 'ports', 'the rules for published ports, in /etc/pulumi-swarm/ports'],
    [hosts.some(({ nfs }) => nfs && nfs.exports.length + nfs.mounts.length > 0), 'NFS', 'exports and mounts'],
    [hosts.some(({ sshKeys }) => sshKeys?.length), 'SSH keys', 'the machines can log in to each other'],
    [hosts.some(({ entries }) => entries), '/etc/hosts', 'the names of the machines'],
    [inputsOf('Backup').length > 0, 'backups', 'their timers go on; keep their password'],
    [inputsOf('Scheduler').length > 0, 'schedules', 'their timers go on starting jobs'],
    [hasAutolock(resources), 'autolock', 'save the key now, on a manager: docker swarm unlock-key'],
  ];
  const staying = rows.filter(([stays]) => stays).map(([, ...cells]) => ['', ...cells]);
  return staying.length === 0 ? [] : ['This stays on the machines:', align(staying)];
}
