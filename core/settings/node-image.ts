/** An image that a machine builds for itself. */
import { ownConnection } from './connection';
import { map, type ResourceDefinition, setting, text } from './definition';
import { limits } from './limits';

export const nodeImage = {
  description: 'An image that a machine builds for itself, so that it needs no registry.',
  required: ['name', 'image', 'context', 'connection'],
  echoed: {
    name: setting(text, 'Name of the machine.'),
    image: setting(text, 'Name and tag of the image. It is built again when they change.'),
  },
  inputs: {
    connection: ownConnection,
    context: setting(
      text,
      'Build context: a folder with a Dockerfile, relative to the project’s folder. Files listed in .dockerignore are left out.',
    ),
    dockerfile: setting(text, 'Path of the Dockerfile inside the context.', { default: 'Dockerfile' }),
    args: setting(map(text), 'Build arguments. Anyone who has the image can read them, so do not put secrets here.'),
    limits: { ...limits, description: 'How long to wait, in seconds. Only `installSeconds` is used.' },
  },
  outputs: {},
} satisfies ResourceDefinition;
