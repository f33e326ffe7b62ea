import * as z from 'zod';
import { platforms } from './image';
import { text } from './values';

export const build = z.strictObject({
  registry: text.meta({
    description:
      'Registry that images are pushed to and pulled from: host and port, such as 127.0.0.1:5000, or docker.io/me. An image ' +
      'whose name already contains a registry goes to that one.',
  }),
  platforms,
  dependsOn: z.array(z.string()).default([]).meta({
    description:
      'Stacks to deploy before images are pushed. A stack that is the registry itself, as with `127.0.0.1:5000`, needs no entry.',
  }),
});
