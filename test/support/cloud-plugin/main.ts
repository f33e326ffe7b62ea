/** Stands in for a cloud's provider. A server gets its address from $SERVERS, JSON by name, and fails without one. */
import { nameOf } from '../../../core/state/urn';
import { UNKNOWN } from '../../../core/state/values';
import type { AnyResource } from '../../../provider/protocol/resource';
import { serve } from '../../../provider/protocol/serve';

const addresses = JSON.parse(process.env.SERVERS ?? '{}') as Record<string, string>;

const server: AnyResource = {
  token: 'hcloud:index/server:Server',
  check: () => ({ failures: [] }),
  diff: () => ({ changes: {} }),
  preview: () => ({ ipv4Address: UNKNOWN }),
  create: (_, { urn }) => {
    const ipv4Address = addresses[nameOf(urn)];
    if (ipv4Address === undefined) return Promise.reject(new Error('no server is available'));
    return Promise.resolve({ id: nameOf(urn), outputs: { ipv4Address } });
  },
  read: (old) => Promise.resolve(old),
  update: (old) => Promise.resolve(old.outputs),
  delete: () => Promise.resolve(),
};

serve({ name: 'hcloud', version: '1.41.0', schema: () => '{}', resources: [server] }, process.argv.slice(2));
