/**
 * The schema of `engine` in an environment file. `about` takes a key's description from the resource's setting in
 * core/settings/.
 */
import * as z from 'zod';
import { engine as definition, engineSource } from '../../core/settings/engine';
import { about, text } from './values';

const { url, channel, suite, components, keyFingerprint, keyUrl, key, keepInstalled } = engineSource.properties;
const { source, version, packages } = definition.echoed;

/** The keys of every source but `distribution`. */
const repositoryKeys = { keepInstalled: z.boolean().optional().meta(about(keepInstalled)) };

/** The keys of the user's own apt or rpm repository, which needs a signing key. */
const signedRepositoryKeys = {
  url: text.meta(about(url)),
  keyFingerprint: text.meta(about(keyFingerprint)),
  keyUrl: text.optional().meta(about(keyUrl)),
  key: text.optional().meta(about(key)),
  ...repositoryKeys,
};

export const engine = z.strictObject({
  source: z
    .discriminatedUnion('kind', [
      z.strictObject({ kind: z.literal('distribution') }),
      z.strictObject({
        kind: z.literal('docker'),
        url: text.optional().meta(about(url)),
        channel: z.enum(['stable', 'test']).optional().meta(about(channel)),
        ...repositoryKeys,
      }),
      z.strictObject({
        kind: z.literal('apt'),
        ...signedRepositoryKeys,
        suite: text.optional().meta(about(suite)),
        components: z.array(text).min(1).optional().meta(about(components)),
      }),
      z.strictObject({ kind: z.literal('rpm'), ...signedRepositoryKeys }),
    ])
    .optional()
    .meta(about(source)),
  version: text.optional().meta(about(version)),
  packages: z.array(text).min(1).optional().meta(about(packages)),
  daemon: z
    .record(z.string(), z.json())
    .optional()
    .meta({
      description:
        'Content of /etc/docker/daemon.json. If it sets neither log-driver nor log-opts, logs are rotated: json-file, 3 files ' +
        'of 10 MB for each container. Default: an existing file stays as it is; a newly installed Docker rotates its logs.',
    }),
});
