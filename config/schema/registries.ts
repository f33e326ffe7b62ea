/** The schema of `registries` in an environment file: logins and certificates of private image registries. */
import * as z from 'zod';
import { registryLogin } from '../../core/settings/stack';
import { about, input, text } from './values';

const { username } = registryLogin.properties;

const registry = z.strictObject({
  username: input(text)
    .optional()
    .meta({
      ...about(username),
      description: 'User name for pulls.',
    }),
  password: input(text).optional().meta({
    description: 'Password or access token. Only stacks with images from this registry get it.',
  }),
  certificateAuthority: text.optional().meta({
    description:
      'Certificate of the authority that nodes trust for this registry, PEM. It needs no restart of Docker, ' +
      'unlike insecure-registries.',
  }),
});

export const registries = z
  .record(text, registry)
  .default({})
  .meta({
    description:
      'Private registries, by host, such as registry.lan:5000; Docker Hub is docker.io. A stack that ' +
      'pulls from a registry with a login here uses only the logins given here.',
  });
