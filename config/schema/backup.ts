/** The schema of `backup` in an environment file. `about` takes a key's description from the resource's setting. */
import * as z from 'zod';
import { schedule, volumeName } from '../../core/hosts/backup-rules';
import { folder as folderRule } from '../../core/hosts/rules';
import { backup as definition, folderBackup, keep as retention, volumeBackup } from '../../core/settings/backup';
import { textLike, about, input, inputs as texts, text } from './values';

const { inputs } = definition;
const count = z.int().min(0).optional();
const seconds = z.int().min(1).optional();

const volume = z.strictObject({
  before: text.optional().meta(about(volumeBackup.properties.before)),
  after: text.optional().meta(about(volumeBackup.properties.after)),
  pause: z.boolean().optional().meta(about(volumeBackup.properties.pause)),
});

const folder = z.strictObject({
  nodes: z
    .array(text)
    .min(1)
    .optional()
    .meta({ description: 'Names of the nodes that have the folder. Default: all.' }),
  before: text.optional().meta(about(folderBackup.properties.before)),
  after: text.optional().meta(about(folderBackup.properties.after)),
});

const volumes = z
  .record(
    textLike(volumeName),
    z.union([z.literal(false), volume], { error: 'must be a mapping, such as {}, or false' }),
  )
  .default({})
  .meta({ description: `${inputs.volumes.description} \`false\` leaves a volume out.` });

/** `backup` of an application has only options for volumes, as these go into the backups of its target. */
export const applicationBackup = z.strictObject({ volumes });

export const backup = z.strictObject({
  repository: input(text).meta(about(inputs.repository)),
  password: input(text).meta(about(inputs.password)),
  credentials: texts.default({}).meta(about(inputs.credentials)),
  privateKey: input(text).optional().meta(about(inputs.privateKey)),
  hostKey: input(text).optional().meta(about(inputs.hostKey)),
  schedule: textLike(schedule).optional().meta(about(inputs.schedule)),
  keep: z
    .strictObject({
      daily: count.meta(about(retention.properties.daily)),
      weekly: count.meta(about(retention.properties.weekly)),
      monthly: count.meta(about(retention.properties.monthly)),
    })
    .optional()
    .meta(about(inputs.keep)),
  pauseSeconds: seconds.meta(about(inputs.pauseSeconds)),
  hookSeconds: seconds.meta(about(inputs.hookSeconds)),
  volumes,
  folders: z.record(textLike(folderRule), folder).default({}).meta(about(inputs.folders)),
  onFailure: input(text).optional().meta(about(inputs.onFailure)),
  onSuccess: input(text).optional().meta(about(inputs.onSuccess)),
});
