import { honoured, refused, warned, type SupportTable } from '.';

const unlessChanged = warned('an image is only built when its content changes, and runs by its digest');
const plugin = refused('the plugin that builds images does not support it; remove the key');

/** The keys of `build` of a service. */
export const BUILD_KEYS: SupportTable = {
  context: honoured(
    'a folder on the deploying computer, relative to the folder of the first compose file, or of the included or extended one',
  ),
  dockerfile: honoured('must be inside the context'),
  args: honoured('an argument without a value gets that of the variable with the same name'),
  target: 'honoured',
  network: honoured('for RUN instructions'),
  extra_hosts: honoured('for RUN instructions'),
  additional_contexts: refused('only one folder is sent to the builder; put everything into the context'),
  cache_from: warned('the building engine has its own cache'),
  cache_to: warned('the building engine has its own cache'),
  dockerfile_inline: refused('save it as a file and set dockerfile'),
  entitlements: plugin,
  isolation: refused('only for Windows containers; remove the key'),
  labels: refused('the plugin that builds images does not support it; use LABEL in the Dockerfile'),
  no_cache: unlessChanged,
  no_cache_filter: unlessChanged,
  platforms: warned('build.platforms in the environment file is used instead'),
  privileged: plugin,
  provenance: warned('images are pushed without attestations'),
  pull: unlessChanged,
  sbom: warned('images are pushed without attestations'),
  secrets: refused('build secrets are not supported; read the secret when the container runs'),
  shm_size: plugin,
  ssh: refused('SSH keys are not supported during a build; put the files into the context'),
  tags: warned('the image is only pushed under the name in image, and runs by its digest'),
  ulimits: plugin,
};
