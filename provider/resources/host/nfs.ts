/**
 * The scripts that set up NFS on a host. The folders come from one of the hosts (`server`), or from a service outside
 * the swarm, such as Amazon EFS. A mount may also name a server of its own.
 */
import { isIPv6 } from 'node:net';
import { type HostScript } from '../../../core/hosts/script';
import { type HostNfsSettings, type NfsExport, type NfsMount, type NfsService } from '../../../core/hosts/settings';
import pathsScript from './scripts/nfs-paths.sh';
import removeScript from './scripts/nfs-remove.sh';
import script from './scripts/nfs.sh';

/** The data about a host that NFS needs. */
interface Member {
  name: string;
  address: string;
}

/**
 * How long a mount from a service is retried, in seconds, until the name of a new file system can be resolved. Source:
 * Amazon EFS User Guide, "Creating mount targets", which recommends 90.
 */
const SERVICE_PATIENCE_SECONDS = 180;

/**
 * Returns the script that exports and mounts folders, and removes old exports and mounts.
 * @param name the name of this host
 * @param members on the server all hosts, elsewhere at least the server
 * @param service used for mounts without a server if no host exports folders
 */
export function nfs(
  { server, exports, mounts }: HostNfsSettings,
  name: string,
  members: readonly Member[],
  service?: NfsService,
): HostScript {
  const exported = server === name ? exports.map((entry) => exportLine(entry, members)) : [];
  const usedService = server === undefined ? service : undefined;
  const mounted = mounts.map((mount) => (usedService ? fromService(mount, usedService) : mount));
  const variables = {
    NFS_EXPORTS: exported.join('\n'),
    NFS_MOUNTS: mounted.flatMap((mount) => mountLine({ server, ...mount }, name, members)).join('\n'),
    NFS_FOLDERS: mounts.flatMap(({ target, folders = [] }) => folders.map((one) => `${target}/${one}`)).join('\n'),
    NFS_PATIENCE: String(usedService ? SERVICE_PATIENCE_SECONDS : 0),
  };
  return { script: pathsScript + removeScript + script, variables };
}

function fromService(mount: NfsMount, { server, options }: NfsService): NfsMount {
  if (mount.server !== undefined) return mount;
  return { ...mount, server, options: mount.options.length > 0 ? mount.options : options };
}

/** Removes all exports and mounts. */
export const noNfs: HostScript = { script: pathsScript + removeScript, variables: { NFS_EXPORTS: '', NFS_MOUNTS: '' } };

/** Returns a line of exports(5). */
function exportLine({ path, clients, options }: NfsExport, members: readonly Member[]): string {
  const addresses = clients.flatMap((client) =>
    client === 'members' ? members.map(({ address }) => address) : client,
  );
  return [path, ...addresses.map((address) => `${address}(${options.join(',')})`)].join(' ');
}

/**
 * Returns the line for a mount: source, target, type and options. The server itself gets a bind mount instead, or no
 * line if source and target are equal: over NFS to itself, a machine with little free memory can deadlock.
 */
function mountLine(
  { server = '', source, target, options }: NfsMount,
  name: string,
  members: readonly Member[],
): string[] {
  if (server === name) return source === target ? [] : [`${source} ${target} none bind`];
  const host = members.find((member) => member.name === server)?.address ?? server;
  const list = options.length > 0 ? options.join(',') : 'defaults';
  return [`${isIPv6(host) ? `[${host}]` : host}:${source} ${target} nfs ${list}`];
}
