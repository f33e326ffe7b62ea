/** Makes up the owner's output `target` for a unit test of a guest, if the test gives SwarmMocks (mocks.ts) none. */
import { type Target, TARGET_FORMAT } from '../../config/target';
import { environmentSchema } from '../../config/schema';
import { swarmSettingsOf } from '../../config/swarm-settings';
import { LETS_ENCRYPT } from '../../config/schema/https';

const ADDRESS = '10.200.0.1';

/** Describes a swarm of one manager, with a proxy and backups, that opens no port for guests. */
export function madeUpTarget(owner: string): Target {
  const node = { name: 'manager1', role: 'manager', address: ADDRESS } as const;
  const { https, ...file } = environmentSchema.parse({ machines: { kind: 'existing' }, nodes: [node], https: {} });
  const proxies = https && {
    image: https.image,
    issuer: https.issuer,
    http: https.http,
    count: 1,
    directory: LETS_ENCRYPT,
    hasAuthority: true,
  };
  return {
    format: TARGET_FORMAT,
    owner,
    clusterId: 'cluster-id',
    machines: [
      {
        ...node,
        nodeId: `${node.name}-id`,
        isActive: true,
        architecture: 'amd64',
        kernelVersion: '6.12.0',
        ssh: { host: ADDRESS, user: 'root', hostKey: 'ssh-ed25519 AAAA' },
        endpoint: { address: ADDRESS },
      },
    ],
    settings: { ...(swarmSettingsOf(file) as Target['settings']), proxies, hasBackups: true },
    guestPortRules: { policy: 'closed', allow: [] },
    https: { addresses: [ADDRESS] },
  };
}
