/** The schema of `build` in an environment file: the settings for building images. */
import * as z from 'zod';
import { ENVIRONMENT_NAME } from '../../core/docker/build/promoted-name';
import { nodeImage } from '../../core/settings/node-image';
import { platforms, rebuild } from './image';
import { about, text } from './values';

export const build = z.strictObject({
  from: z
    .string()
    .regex(ENVIRONMENT_NAME, { error: 'must be the name of another environment, such as staging' })
    .optional()
    .meta({
      description:
        'Another environment, such as `staging`. Services run the images that it has released from the same ' +
        'sources, and the other keys of `build` come from its file. Default: none; images are built here.',
      examples: ['staging'],
    }),
  registry: text.optional().meta({
    description:
      'Registry that images are pushed to and pulled from: host and port, such as 127.0.0.1:5000, or docker.io/me. An image ' +
      'whose name already contains a registry goes to that one. Needs `platforms`. Default: none; images are copied from node to node.',
  }),
  platforms: platforms.default({}),
  rebuild,
  cacheGigabytes: z.int().min(0).optional().meta(about(nodeImage.inputs.cacheGigabytes)),
  dependsOn: z.array(z.string()).default([]).meta({
    description: 'Stacks to deploy before images are pushed. A registry at `127.0.0.1:5000` needs no entry.',
  }),
});
