/** The schema of `hosts.nfs` in an environment file. */
import * as z from 'zod';
import { serverName } from '../../../core/hosts/rules';
import { nfsExport as exported, nfsMount as mounted } from '../../../core/settings/host';
import { about, text, textLike } from '../values';
import { exportedFolder, folder, folderInside, membersOrNetwork, option } from './values';

const nfsExport = z.strictObject({
  path: folder.meta(about(exported.properties.path)),
  clients: z.array(membersOrNetwork).min(1).default(['members']).meta(about(exported.properties.clients)),
  options: z
    .array(option)
    .min(1)
    .default(['rw', 'sync', 'no_subtree_check'])
    .meta({
      description:
        'Options as in exports(5). Without `no_root_squash`, root on a client has the rights of nobody on the server. With ' +
        '`mountpoint`, the folder is exported only while a disk is mounted there.',
    }),
});

const nfsMount = z.strictObject({
  server: textLike(serverName)
    .optional()
    .meta({
      description:
        'Name or address of the server. Default: the node in `hosts.nfs.server`, otherwise the file system that ' +
        '`machines.sharedFiles` creates on AWS.',
    }),
  source: exportedFolder.meta(about(mounted.properties.source)),
  target: folder.meta(about(mounted.properties.target)),
  options: z
    .array(option)
    .default([])
    .meta({
      description:
        'Options as in nfs(5). A change remounts the folder. Default: none, so that clients use NFS 4.2 if ' +
        'the server supports it, and wait for a server that is down; for `machines.sharedFiles`, the options that AWS recommends.',
    }),
  folders: z.array(folderInside).default([]).meta({
    description:
      'Folders to create inside, owned by root, as swarm starts no container whose mounted folder is missing.',
  }),
});

export const nfs = z
  .strictObject({
    server: text.optional().meta({ description: 'Name of the node that exports folders. Default: no node does.' }),
    exports: z.array(nfsExport).default([]).meta({ description: 'Folders that this node exports.' }),
    mounts: z.array(nfsMount).default([]).meta({
      description: 'Folders that every host mounts on first use, including the server itself.',
    }),
  })
  .meta({
    description:
      'Folders shared by a node, another server or EFS. Removed entries are unmounted or no longer exported; ' +
      'their data stays.',
  });
