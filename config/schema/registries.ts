import * as z from 'zod';
import { registryLogin } from '../../core/settings/stack';
import { about, input, text } from './values';

const { username } = registryLogin.properties;

const registry = z.strictObject({
  username: input(text)
    .optional()
    .meta({
      ...about(username),
      description: 'User name with which stacks pull images from this registry. Nodes need no login of their own.',
    }),
  password: input(text).optional().meta({
    description: 'Password or access token. Set it as a secret. Only stacks with images from this registry get it.',
  }),
  certificateAuthority: text.optional().meta({
    description:
      'Certificate of the authority that signed the certificate of the registry, PEM. Every node trusts it for this registry, ' +
      'without a restart of Docker. Use it rather than insecure-registries.',
  }),
});

export const registries = z
  .record(text, registry)
  .default({})
  .meta({
    description:
      'Private registries, by host as in the names of images, such as registry.lan:5000; Docker Hub is docker.io. A stack that ' +
      'pulls from a registry with a login here uses only the logins given here.',
  });
