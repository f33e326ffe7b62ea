import * as z from 'zod';
import { nodeImage } from '../../core/settings/node-image';
import { about, file, text, texts } from './values';

const { inputs } = nodeImage;

const platform = z.string().regex(/^linux\/[a-z0-9]+(\/v\d+)?$/, {
  error: 'a platform is written as Docker writes it, such as linux/amd64 or linux/arm64',
});

export const platforms = z.record(platform, text).meta({
  description:
    'Platforms of the image, each with the name of the node that builds it. The node has to be of that platform, unless the ' +
    'Dockerfile runs no programs. Its login needs a key without a passphrase or an SSH agent, and a user who may use Docker ' +
    'without sudo.',
});

export const image = z.strictObject({
  context: file.meta(about(inputs.context)),
  dockerfile: text.optional().meta(about(inputs.dockerfile)),
  repository: text.optional().meta({
    description:
      'Repository that the image is pushed to and pulled from, such as 127.0.0.1:5000/swarm/httpd; needs `platforms`. The tag ' +
      'is a hash of the image’s content. Default: none; every node builds the image for itself.',
  }),
  platforms: platforms.default({}),
  args: texts.default({}).meta(about(inputs.args)),
  dependsOn: z.array(z.string()).default([]).meta({
    description:
      'Stacks to deploy before the image is pushed. A stack that is its registry, as with `127.0.0.1:5000`, needs no entry.',
  }),
});

export const imageName = z.string().regex(/^[a-z0-9][a-z0-9_-]*$/, {
  error: 'an image is called by small letters, digits, dashes and underscores',
});
