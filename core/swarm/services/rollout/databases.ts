/** Chooses the services to follow as databases. Their tasks may still prove to be helpers (server-signs.ts). */
import type { ServiceSpec } from '../../../docker/types';
import { placeAbove } from '../../data/image-volumes';
import { type Inventory, mountedData, workloadOf } from '../../data/inventory';
import { isSetUpByEntrypoint, isWithin, runsClient, runsServer } from '../../data/paths';
import { isOutOfReach, type Place, shareFiles } from '../../data/places';
import type { DatabaseFolder } from '../../releases/history';
import { isRetried } from '../jobs';
import { isAnyJob } from '../mode';
import { stackOf } from '../refusals';
import type { SwarmSnapshot } from '../replicas';
import { commandOf } from '../tasks';

/**
 * Returns the folders of each database among the services of a stack, by the service's name. A command such as
 * `/start.sh` may start the server or a helper, so its service only counts if no other service is as likely to be that
 * server.
 */
export function findDatabases(
  specs: readonly ServiceSpec[],
  inventory: Inventory,
  swarm: SwarmSnapshot,
): Map<string, DatabaseFolder[]> {
  const candidates = specs
    .map((spec) => ({ spec, folders: possibleFolders(spec, inventory) }))
    .filter(({ folders }) => folders.length > 0);
  const ofOtherStacks = foldersOfOtherStacks(inventory, swarm);
  const databases = candidates.filter(({ spec, folders }) => {
    if (runsServer(commandOf(spec.TaskTemplate))) return true;
    const isAsLikely = (other: ServiceSpec): boolean =>
      runsServer(commandOf(other.TaskTemplate)) || hasInitScripts(other) || !hasInitScripts(spec);
    const ofOthers = candidates.flatMap((other) =>
      other.spec !== spec && isAsLikely(other.spec) ? other.folders : [],
    );
    return !shareFiles(folders, [...ofOthers, ...ofOtherStacks]);
  });
  return new Map(databases.map(({ spec, folders }) => [spec.Name, folders]));
}

function possibleFolders(spec: ServiceSpec, inventory: Inventory): DatabaseFolder[] {
  const command = commandOf(spec.TaskTemplate);
  const isServer = runsServer(command);
  const isHelper = !isServer && (runsClient(command) || onlyWaits(command) || !isRetried(spec));
  if (isAnyJob(spec) || isHelper) return [];
  // An external volume is remote without a declaration.
  const isRemote = (place: Place): boolean => [...inventory.disks.values()].some((disk) => isOutOfReach(place, disk));
  // A helper gets the `VOLUME` of its image without asking for it. MongoDB's is also the home of its shell.
  const isMeant = (path: string): boolean =>
    isServer || placeAbove(spec, path) !== undefined || (hasInitScripts(spec) && path !== '/data/db');
  return mountedData(workloadOf(spec, inventory), inventory.record.policies)
    .filter(({ path, isOfImage }) => isOfImage && isSetUpByEntrypoint(path) && isMeant(path))
    .map((place) => (isRemote(place) ? { ...place, isRemote: true } : place));
}

function hasInitScripts({ TaskTemplate: { ContainerSpec } }: ServiceSpec): boolean {
  const { Mounts = [], Configs = [], Secrets = [] } = ContainerSpec ?? {};
  const paths = [
    ...Mounts.map(({ Target }) => Target),
    ...[...Configs, ...Secrets].map(({ File }) => File?.Name ?? ''),
  ];
  return paths.some((path) => isWithin(path, '/docker-entrypoint-initdb.d'));
}

/** True for a command that keeps a container running for `exec`. */
function onlyWaits(command: readonly string[]): boolean {
  const script = command.join(' ').replace(/^(\S*\/)?(ba)?sh( -c |$)/, '');
  return /^((while \S+; do )?(\S*\/)?(tail|sleep) [^;&\n]*(; done)?)?$/.test(script.trim());
}

/** The images of other stacks aren't read, so only the paths of their mounts can tell. */
function foldersOfOtherStacks({ record }: Inventory, { services }: SwarmSnapshot): Place[] {
  return services
    .filter(({ Spec }) => stackOf(Spec) !== record.stack)
    .flatMap(({ Spec }) => mountedData({ spec: Spec }))
    .filter(({ path }) => isSetUpByEntrypoint(path));
}
