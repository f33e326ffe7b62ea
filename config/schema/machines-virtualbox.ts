import * as z from 'zod';
import { file, text } from './values';

const image = z.strictObject({
  file: file.optional().meta({ description: 'Image file on this computer, in place of `url`.' }),
  url: text.optional().meta({ description: 'Address from which the image is downloaded once. Requires `checksum`.' }),
  checksum: z
    .string()
    .regex(/^(sha256:[0-9a-f]{64}|sha512:[0-9a-f]{128})$/, {
      error: 'must be sha256:<64 hexadecimal digits> or sha512:<128 hexadecimal digits>',
    })
    .optional()
    .meta({
      description: 'Checksum that the image must have, `sha256:…` or `sha512:…`. Default: a file is not checked.',
    }),
});

/** Machines that VirtualBox creates on this computer. */
export const virtualBoxMachines = z
  .strictObject({
    kind: z.literal('virtualbox'),
    group: z
      .string()
      .regex(/^[a-z][a-z0-9-]{0,30}$/, { error: 'must be at most 31 lower-case letters, digits and dashes' })
      .default('swarm')
      .meta({
        description: 'Group and name prefix of the machines in VirtualBox. Each running environment needs its own.',
      }),
    subnet: z
      .string()
      .regex(/^\d{1,3}(\.\d{1,3}){2}$/, {
        error: 'must be the first three numbers of an IPv4 network, such as 192.168.56',
      })
      .default('192.168.56')
      .meta({
        description:
          'First three numbers of the host-only /24 network, where this computer is .1. On Linux, ' +
          '/etc/vbox/networks.conf must allow any outside 192.168.56 to 63.',
      }),
    image: image.meta({
      description:
        'Cloud image with cloud-init for new machines: qcow2, vmdk, vdi, vhd, raw, or an ova with one vmdk. Existing machines ' +
        'keep their image.',
    }),
    memory: z
      .int()
      .min(512)
      .default(1024)
      .meta({ description: 'Memory of each machine in MiB. To change it, shut the machine down first.' }),
    cpus: z
      .int()
      .min(1)
      .max(64)
      .default(1)
      .meta({ description: 'Processors of each machine. To change it, shut the machine down first.' }),
    disk: z
      .int()
      .min(2048)
      .default(10240)
      .meta({
        description:
          'Disk of each machine in MiB, which takes up space only as it fills. It can only grow, while the ' +
          'machine is shut down.',
      }),
  })
  .meta({ description: 'Machines that VirtualBox 7 creates on this computer.' });
