/** The schema of an entry under `images` in an environment file: an image to build. */
import * as z from 'zod';
import { nodeImage } from '../../core/settings/node-image';
import { SECRET_ID, SECRET_ID_RULE } from '../../core/docker/build/image-source';
import { about, file, orReference, passedInput, reference, text } from './values';

const { inputs } = nodeImage;

const platform = z.string().regex(/^linux\/[a-z0-9]+(\/v\d+)?$/, {
  error: 'a platform is written as Docker writes it, such as linux/amd64 or linux/arm64',
});

export const platforms = z.record(platform, text).meta({
  description:
    'The node that builds for each platform. Without a registry, it has to be of that platform; default: the first manager of ' +
    'the platform by name, else another of its nodes. With a registry, these are the platforms of the image, and a node may ' +
    'build for another one if the Dockerfile runs no programs.',
});

export const rebuild = text.optional().meta(about(inputs.rebuild));

export const image = z.strictObject({
  context: file.meta(about(inputs.context)),
  dockerfile: text.optional().meta(about(inputs.dockerfile)),
  repository: text.optional().meta({
    description:
      'Repository that the image is pushed to and pulled from, such as 127.0.0.1:5000/swarm/httpd; needs ' +
      '`platforms`. Default: none; the image is copied from node to node.',
  }),
  platforms: platforms.default({}),
  args: z
    .record(z.string(), orReference([z.string()], reference(z.string())))
    .default({})
    .meta(about(inputs.args)),
  secrets: z
    .record(z.string().regex(SECRET_ID, { error: SECRET_ID_RULE }), passedInput(z.string()))
    .optional()
    .meta(about(inputs.secrets)),
  rebuild,
  dependsOn: z.array(z.string()).default([]).meta({
    description: 'Stacks to deploy before the image is pushed. A registry at `127.0.0.1:5000` needs no entry.',
  }),
});

export const imageName = z.string().regex(/^[a-z0-9][a-z0-9_-]*$/, {
  error: 'an image name consists of lower-case letters, digits, dashes and underscores',
});
