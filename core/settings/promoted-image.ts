/**
 * Defines the settings of the resource `PromotedImage`: an image that another environment has released (`build.from`).
 */
import { list, map, object, type ResourceDefinition, setting, text } from './definition';
import { nodeImage } from './node-image';
import { registryLogin } from './stack';

const { args, target, rebuild, from } = nodeImage.inputs;

export const buildOptions = object('BuildOptions', 'The settings of a build that environments can differ in.', {
  args,
  target,
  platforms: setting(list(text), 'Platforms of the image. Default: those of all nodes.'),
  rebuild,
});

export const promotedImage = {
  description:
    'An image that another environment has released, and not rolled back. Its creation fails otherwise, and changes no machine.',
  required: ['image', 'from'],
  echoed: {
    image: setting(text, 'Name of the image, and its tag in the other environment followed by `-from-<environment>`.'),
  },
  inputs: {
    from,
    options: setting(buildOptions, 'How the image would be built here. A refusal names what differs.'),
    architectures: setting(
      list(text),
      'Those of the machines, such as amd64. The other environment must have them too.',
    ),
    registries: setting(map(registryLogin), 'Logins by host, to ask whether a registry has the image.'),
  },
  outputs: {
    reference: setting(text, 'What services run: `image`, with its digest if it is in a registry.'),
  },
} satisfies ResourceDefinition;
