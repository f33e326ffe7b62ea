import * as z from 'zod';
import { device as deviceRule } from '../../../core/hosts/rules';
import { dockerDisk as definition } from '../../../core/settings/host';
import { about } from '../values';
import { textLike } from './rule';

export const device = textLike(deviceRule);

export const dockerDisk = z
  .strictObject({
    device: device.optional().meta({
      description: 'Disk of every node that sets no `dockerDisk` of its own, such as /dev/sdb. Default: none.',
    }),
    filesystem: z.enum(['ext4', 'xfs']).default('ext4').meta(about(definition.properties.filesystem)),
  })
  .meta({
    description:
      'A separate disk for Docker’s storage. It is mounted before Docker is installed: at /var/lib/docker or ' +
      '`engine.daemon.data-root`, and at /var/lib/containerd, where Docker 29 and later stores images. Only an empty disk is ' +
      'accepted: without partitions and signatures, and with nothing but zeros in 64 MiB sampled across the disk. It becomes an ' +
      'LVM volume; when the disk grows, the volume grows too. Removing this setting leaves the disk in use.',
  });
