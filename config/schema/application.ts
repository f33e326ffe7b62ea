/**
 * The schemas of an application: as the arguments of `Application`, and as the file of an environment without machines.
 */
import * as z from 'zod';
import { applicationBackup } from './backup';
import { applicationHttps } from './https';
import { environmentSchema } from './index';
import { ssh } from './login';
import { text } from './values';

/** The schemas of the keys that an application has in common with an environment. */
const shared = environmentSchema.shape;

/** A guest can't set the port, host keys or jump host, as it gets these from its target. */
const login = ssh.omit({ port: true, recordHostKeys: true, jumpHost: true });

/** The arguments of an `Application`, besides its target. */
export const applicationSchema = z.strictObject({
  stacks: shared.stacks,
  https: applicationHttps.optional().meta({
    description: 'Domains that the proxies of the target serve by HTTPS. Default: none.',
  }),
  images: shared.images,
  build: shared.build,
  registries: shared.registries,
  volumes: shared.volumes,
  backup: applicationBackup.optional().meta({
    description: 'How the target’s backups save the volumes. Default: all volumes with data, with a pause.',
  }),
  startFirst: shared.startFirst,
  ssh: login.default({}).meta({
    description: 'How a guest logs in to the machines. `client`, `user` and `sudo` default to those of the target.',
  }),
  temporary: z
    .boolean()
    .optional()
    .meta({
      description:
        'Whether removing this guest also deletes the volumes and images of its stacks, as for the preview of a pull ' +
        'request. Its volumes get no backups. Default: false.',
      examples: [true],
    }),
});

/** The value of `swarm:environment` in the file of a guest. */
export const guestSchema = z.strictObject({
  extends: shared.extends,
  without: shared.without,
  target: text
    .regex(/^([\w.-]+\/)?[\w.-]+\/[\w.-]+$/, { error: 'must be <project>/<environment>, such as infra/staging' })
    .meta({
      description:
        'Project and environment that own the swarm, in the same backend. On Pulumi Cloud, an organization may come first.',
      examples: ['infra/staging'],
    }),
  ...applicationSchema.shape,
  confirm: shared.confirm,
});

/** The settings of an application, as a person writes them. */
export type ApplicationInput = z.input<typeof applicationSchema>;

/** The settings of an application, with defaults filled in. */
export type ApplicationEntry = z.output<typeof applicationSchema>;
