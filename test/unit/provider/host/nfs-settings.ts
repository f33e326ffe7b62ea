import type { HostNfsSettings } from '../../../../core/hosts/settings';

export const members = [
  { name: 'node1', address: '10.0.0.1' },
  { name: 'node2', address: 'fd00::2' },
];
/** The first member serves a folder to all. */
export const settings = (more: Partial<HostNfsSettings> = {}): HostNfsSettings => ({
  server: 'node1',
  exports: [{ path: '/srv/share', clients: ['members', '10.1.0.0/24'], options: ['rw', 'sync'] }],
  mounts: [{ source: '/srv/share', target: '/mnt/share', options: ['noatime', 'nfsvers=4.2'] }],
  ...more,
});
