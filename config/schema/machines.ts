/**
 * The schemas of `machines` in an environment file, for the kinds `uml` (the maintainers' lab of User-Mode Linux
 * machines), `existing` and `containers`.
 */
import * as z from 'zod';

export const umlMachines = z
  .strictObject({
    kind: z.literal('uml'),
    lab: z
      .string()
      .regex(/^[a-z][a-z0-9]{0,14}$/, { error: 'must be at most 15 lower-case letters and digits' })
      .default('dev')
      .meta({ description: 'Name of the lab. Labs with different names and subnets can run at the same time.' }),
    subnet: z
      .string()
      .regex(/^\d{1,3}(\.\d{1,3}){2}$/, {
        error: 'must be the first three numbers of an IPv4 network, such as 10.77.0',
      })
      .default('10.77.0')
      .meta({ description: 'First three numbers of the /24 network of the lab.' }),
    memory: z
      .int()
      .min(256)
      .default(768)
      .meta({ description: 'Memory of each machine in MiB. A change takes effect at the next boot.' }),
    disk: z
      .int()
      .min(2048)
      .default(4096)
      .meta({ description: 'Disk of each machine in MiB. A change affects only new machines.' }),
  })
  .meta({ description: 'Machines that the lab creates on this computer.' });

export const existingMachines = z
  .strictObject({
    kind: z.literal('existing'),
    architecture: z.enum(['amd64', 'arm64', 'arm', 's390x', 'ppc64le', 'riscv64', '386']).optional().meta({
      description: 'Architecture that preflight requires of all machines. Default: any.',
    }),
  })
  .meta({ description: 'Existing machines, which are never destroyed.' });

export const containerMachines = z
  .strictObject({
    kind: z.literal('containers'),
    portOffset: z
      .int()
      .min(0)
      .max(60_000)
      .default(0)
      .meta({
        description:
          'Added to each published port on 127.0.0.1: with 8000, port 80 opens at 8080. A change replaces no node.',
        examples: [8000],
      }),
  })
  .meta({ description: 'Privileged containers on the Docker engine of this computer.' });
