/** The schema of an entry under `nodes` in an environment file. */
import * as z from 'zod';
import { MAC_ADDRESS } from '../../core/ip-addresses';
import { node as definition } from '../../core/settings/node';
import { packages, network, device } from './hosts';
import { reach } from './login';
import { awsNode } from './machines-aws';
import { about, input, inputs, text } from './values';

export const node = z.strictObject({
  name: text.meta({
    description: 'Name of the node and of its machine. Do not reuse it for another machine.',
  }),
  role: z.enum(['manager', 'worker']).meta({ description: 'Role of the node. The number of managers must be odd.' }),
  address: input(text)
    .optional()
    .meta({
      description:
        'Advertise address, at which other nodes reach this one. It cannot change. Default, for existing machines: `host`, ' +
        'if that is an address of the machine itself; otherwise its only address, preferring IPv4 and ignoring those of ' +
        'Docker and of virtual bridges. Several are an error.',
    }),
  labels: inputs.default({}).meta(about(definition.echoed.labels)),
  availability: z
    .enum(['active', 'pause', 'drain'])
    .optional()
    .meta({
      description:
        'Whether the node runs tasks: `active` does, `pause` takes no new ones, `drain` runs none. Default: active; for ' +
        'managers, see `membership.drainManagers`.',
    }),
  packages: packages.optional().meta({
    description: 'Packages to install on this host, in addition to `hosts.packages`. Default: none.',
  }),
  dockerDisk: device.optional().meta({
    description: 'Empty disk of this host for Docker’s storage. Default: `hosts.dockerDisk.device`.',
  }),
  network: network
    .optional()
    .meta({ description: 'Network settings of this machine that differ from `hosts.network`.' }),
  // Of existing machines only.
  macAddress: z
    .string()
    .regex(MAC_ADDRESS, 'must be written like 00:1e:06:33:0a:ff')
    .optional()
    .meta({
      description:
        'Network card by which `on` wakes an existing machine (Wake-on-LAN). Default: the ' +
        'cards that the last `off` has seen.',
      examples: ['00:1e:06:33:0a:ff'],
    }),
  ...reach,
  ...awsNode,
});

export type NodeEntry = z.output<typeof node>;
