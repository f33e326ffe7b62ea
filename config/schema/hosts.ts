/** The schema of `hosts` in an environment file: how the operating system of every host is set up. */
import * as z from 'zod';
import {
  userName,
  packageName,
  kernelModule,
  kernelParameter,
  parameterValue,
  device as deviceRule,
} from '../../core/hosts/rules';
import { host, dockerDisk as definition } from '../../core/settings/host';
import { addressSettings } from '../../core/settings/machines';
import { firewall } from './hosts/firewall';
import { nfs } from './hosts/nfs';
import { textLike, about, text } from './values';

export const device = textLike(deviceRule);

const dockerDisk = z
  .strictObject({
    device: device.optional().meta({
      description: 'Disk of every node that sets no `dockerDisk` of its own, such as /dev/sdb. Default: none.',
    }),
    filesystem: z.enum(['ext4', 'xfs']).default('ext4').meta(about(definition.properties.filesystem)),
  })
  .meta({
    description:
      'A separate disk for Docker’s storage. It is mounted before Docker is installed: at /var/lib/docker or ' +
      '`engine.daemon.data-root`, and at /var/lib/containerd, where Docker 29 and later stores images. It ' +
      'must have no partitions or signatures, and only zeros in 64 MiB of samples. It becomes an LVM volume ' +
      'that grows with the disk, and stays in use without this setting.',
  });

const entries = z.boolean().meta({
  description: `${host.inputs.entries.description} A node that joins or leaves then changes this file on all hosts. Default: false.`,
});

const { error } = parameterValue;
const value = z.union([z.int(), textLike(parameterValue)], { error });

const sysctl = z.record(textLike(kernelParameter), value).meta(about(host.inputs.sysctl));

const kernelModules = z.array(textLike(kernelModule)).meta(about(host.inputs.kernelModules));

const { prefixLength, gateway, nameservers, interface: networkInterface } = addressSettings;

/** The settings of a fixed address besides the address itself, which is the node's. */
export const network = z.strictObject({
  prefixLength: z
    .int()
    .min(1)
    .max(30)
    .optional()
    .meta(about({ ...prefixLength, default: 24 })),
  gateway: text.optional().meta(about(gateway)),
  nameservers: z.array(text).optional().meta(about(nameservers)),
  interface: text
    .regex(/^[^\s/]{1,15}$/, { error: 'must be the name of a network interface, such as eth0' })
    .optional()
    .meta(about(networkInterface)),
});

const openSwarmPorts = z.boolean().meta({
  description:
    'Whether to open the swarm’s ports to the other nodes in an active ufw or firewalld. Removing the setting ' +
    'leaves them open. Default: false; preflight then prints the commands.',
});

export const packages = z.array(textLike(packageName)).meta({
  description: 'Packages to install with apt or dnf. Removed entries stay installed. Default: none.',
});

const sshKeys = z
  .array(textLike(userName))
  .refine((users) => new Set(users).size === users.length, { error: 'must not have a user twice' })
  .meta({
    description:
      'Existing users who can log in from every host to every other, with SSH keys that are accepted only ' +
      'from nodes. Default: none.',
  });

export const hosts = z.strictObject({
  entries: entries.optional(),
  packages: packages.optional(),
  network: network.optional().meta({
    description:
      'Gives each existing machine its node’s `address` permanently; until then, it is reached at `host`. ' +
      'Needs systemd-networkd, with or without netplan. Default: addresses stay as they are.',
  }),
  sshKeys: sshKeys.optional(),
  sysctl: sysctl.optional(),
  kernelModules: kernelModules.optional(),
  nfs: nfs.optional(),
  firewall: z
    .union([z.literal(false), firewall], { error: 'must be a mapping, or false' })
    .optional()
    .meta({
      description: `With \`false\`, all ports are open. Default: \`{}\` for existing machines.`,
    }),
  openSwarmPorts: openSwarmPorts.optional(),
  dockerDisk: dockerDisk.optional(),
});
