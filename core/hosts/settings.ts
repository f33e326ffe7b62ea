/** Types for the firewall, disk and NFS settings of hosts. core/settings/host.ts defines the settings. */
import type { HostFirewall, HostFolders } from '../settings/values';

export type { AllowedTraffic, DockerDisk, NfsExport, NfsMount, NfsService } from '../settings/values';
export type HostNfsSettings = HostFolders;

/** A firewall with rules. */
export type FirewallSettings = Required<Pick<HostFirewall, 'dataPathPort' | 'allow'>> &
  Pick<HostFirewall, 'sshFrom'> & { policy: 'accept' | 'drop' };

/** NFS 4 only uses this TCP port (RFC 8881). */
export const NFS_PORT = 2049;
