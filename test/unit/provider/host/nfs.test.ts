/** What is exported and mounted where. */
import { nfsPackages } from '../../../../components/hosts/plan';
import { type HostNfsSettings } from '../../../../core/hosts/settings';
import { nfs } from '../../../../provider/resources/host/nfs';
import { members, settings } from './nfs-settings';

describe('shared folders', () => {
  const variables = (name: string, more?: Partial<HostNfsSettings>) => nfs(settings(more), name, members).variables;

  it('are exported by the server, to members by their addresses', () => {
    const line = '/srv/share 10.0.0.1(rw,sync) fd00::2(rw,sync) 10.1.0.0/24(rw,sync)';
    expect(variables('node1')?.NFS_EXPORTS).toBe(line);
    expect(variables('node2')?.NFS_EXPORTS).toBe('');
  });

  it('are mounted by the others, and found at the same place on the server', () => {
    expect(variables('node2')?.NFS_MOUNTS).toBe('10.0.0.1:/srv/share /mnt/share nfs noatime,nfsvers=4.2');
    expect(variables('node1')?.NFS_MOUNTS).toBe('/srv/share /mnt/share none bind');
    const same = [{ source: '/srv/share', target: '/srv/share', options: [] }];
    expect(variables('node1', { mounts: same })?.NFS_MOUNTS).toBe('');
  });

  it('of an outside server are mounted by all', () => {
    const outside = {
      server: undefined,
      exports: [],
      mounts: [{ server: 'nas.lan', source: '/home', target: '/home', options: [] }],
    };
    for (const name of ['node1', 'node2']) {
      expect(variables(name, outside)).toEqual({
        NFS_EXPORTS: '',
        NFS_MOUNTS: 'nas.lan:/home /home nfs defaults',
        NFS_FOLDERS: '',
        NFS_PATIENCE: '0',
      });
    }
    expect(variables('node1', { server: 'node2' })?.NFS_MOUNTS).toMatch(/^\[fd00::2\]:\/srv\/share /);
  });

  it('come from the machines’ own file service if no member exports and no other server is named', () => {
    const service = { server: 'fs-1.example.org', options: ['nfsvers=4.1', 'hard'] };
    const mounts = [
      { source: '/', target: '/mnt/share', options: [] },
      { source: '/', target: '/mnt/fast', options: ['noatime'] },
      { server: 'nas.lan', source: '/home', target: '/home', options: [] },
    ];
    const { NFS_MOUNTS, NFS_PATIENCE } =
      nfs({ exports: [], mounts }, 'node1', members.slice(0, 0), service).variables ?? {};
    expect(NFS_MOUNTS?.split('\n')).toEqual([
      'fs-1.example.org:/ /mnt/share nfs nfsvers=4.1,hard',
      'fs-1.example.org:/ /mnt/fast nfs noatime',
      'nas.lan:/home /home nfs defaults',
    ]);
    expect(Number(NFS_PATIENCE)).toBeGreaterThan(90);
    expect(nfs(settings(), 'node2', members, service)).toEqual(nfs(settings(), 'node2', members));
  });

  it('need the packages of a server or a client, under the names of each package manager', () => {
    const client = 'nfs-common nfs-utils';
    expect(nfsPackages(settings(), 'node1')).toEqual(['nfs-kernel-server nfs-utils']);
    expect(nfsPackages(settings(), 'node2')).toEqual([client]);
    const both = [...settings().mounts, { server: 'nas.lan', source: '/home', target: '/home', options: [] }];
    expect(nfsPackages(settings({ mounts: both }), 'node1')).toContain(client);
  });
});
