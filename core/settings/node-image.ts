/**
 * Defines the settings of the resource `NodeImage`: an image that is built on a node or copied to it, without a
 * registry.
 */
import { ownConnection } from './connection';
import { boolean, integer, list, map, type ResourceDefinition, setting, text } from './definition';
import { limits } from './limits';
import { registryLogin } from './stack';

export const nodeImage = {
  description:
    'An image that a machine has without a registry. It is built once for all machines of a platform, and copied to them.',
  required: ['name', 'image', 'context', 'connection'],
  echoed: {
    name: setting(text, 'Name of the machine.'),
    image: setting(text, 'Name and tag of the image. It is built again when they change.'),
  },
  inputs: {
    connection: ownConnection,
    context: setting(text, 'Build context: a folder with a Dockerfile, relative to the project’s folder.'),
    from: setting(
      text,
      'Another environment of the project, which has released the image. The image is taken from there, and never built.',
      { example: 'staging' },
    ),
    dockerfile: setting(text, 'Path of the Dockerfile, relative to the context.', { default: 'Dockerfile' }),
    args: setting(map(text), 'Build arguments. Anyone who has the image can read them.'),
    secrets: setting(map(text), 'Contents of the secrets for `RUN --mount=type=secret`, by id.', { secret: true }),
    target: setting(text, 'Stage of the Dockerfile to build. Default: the last.'),
    network: setting(text, 'Network for RUN instructions. Default: that of the engine.'),
    extraHosts: setting(list(text), 'Additional hosts for RUN instructions, as `name:address`.'),
    platform: setting(
      text,
      'Platform of the image, such as linux/arm64. Machines of other platforms do not get the image. Default: the platform of the machine.',
    ),
    bases: setting(
      map(text),
      'Base images that another `NodeImage` builds. A key is the name after `FROM`, and its value the `image` of that resource.',
    ),
    pull: setting(boolean, 'Whether a build pulls base images that the builder has already.', { default: false }),
    rebuild: setting(
      text,
      'Any new text gives the image a new tag. While it is set, a build without a registry pulls the newest base images.',
      { example: 'December 2026' },
    ),
    builders: setting(
      map(text),
      'Names of the machines that build, by platform; each is among the machines of Preflight. Default: the first manager of the ' +
        'platform by name, else another of its machines.',
    ),
    cacheGigabytes: setting(integer, 'GB of cache that a builder keeps after a build without a registry.', {
      default: 5,
      example: 20,
    }),
    registries: setting(
      map(registryLogin),
      'Logins for base images, by host. They are used besides those that the SSH user has on the builder.',
    ),
    limits: { ...limits, description: 'How long to wait, in seconds. Only `installSeconds` is used.' },
  },
  outputs: {},
} satisfies ResourceDefinition;
