/** The schema of an environment file. */
import * as z from 'zod';
import { limitsType } from '../../core/settings/limits';
import { startFirst } from '../../core/settings/stack';
import { volumes } from '../../core/settings/volumes';
import { backup } from './backup';
import { build } from './build';
import { cluster, membership } from './cluster';
import { engine } from './engine';
import { hosts } from './hosts';
import { https } from './https';
import { image, imageName } from './image';
import { limits } from './limits';
import { ssh } from './login';
import { containerMachines, existingMachines, umlMachines } from './machines';
import { awsMachines } from './machines-aws';
import { virtualBoxMachines } from './machines-virtualbox';
import { node } from './node';
import { registries } from './registries';
import { stack, stackName } from './stack';
import { about, text } from './values';

export type { JumpHostEntry, LoginKeys } from './login';
export type { NodeEntry } from './node';

/** The value of `swarm:environment` in an environment file. Keys it doesn't know are errors. */
export const environmentSchema = z.strictObject({
  // config/file/shared.ts checks and removes these two before the schema is applied.
  extends: z
    .union([text, z.array(text)])
    .optional()
    .meta({
      description:
        'Shared files with further settings, relative to the project’s folder. Later files and the ' +
        'environment override; only mappings are merged. Default: none.',
      examples: ['shared.yaml'],
    }),
  without: z
    .union([text, z.array(text)])
    .optional()
    .meta({
      description: 'Keys of the shared files that this environment doesn’t inherit. Default: none.',
      examples: [['stacks.mail', 'backup']],
    }),
  machines: z
    .discriminatedUnion('kind', [umlMachines, existingMachines, containerMachines, virtualBoxMachines, awsMachines])
    .meta({ description: 'Where all machines come from.' }),
  ssh: ssh.default({}).meta({ description: 'How to log in to machines. Settings of a node override these.' }),
  engine: engine.default({}).meta({ description: 'Docker on all machines: source, version and daemon.json.' }),
  registries,
  hosts: hosts.default({}).meta({ description: 'Set-up of the operating system on all machines.' }),
  limits: limits.optional().meta({ description: limitsType.description }),
  checkpoints: z
    .boolean()
    .optional()
    .meta({
      description:
        'Whether `up` writes the state after each step. `false` writes it only at the end, which is much ' +
        'faster with many nodes; only for existing machines, without `cluster.autolock`. Default: true.',
      examples: [false],
    }),
  confirm: z
    .boolean()
    .optional()
    .meta({
      description:
        'Whether to ask before `down`, `off`, and an `up` that removes or replaces nodes or stacks, or whose ' +
        'checkout is behind. ' +
        'Scripts agree with `--yes`. Default: true.',
      examples: [false],
    }),
  guests: z
    .boolean()
    .optional()
    .meta({
      description:
        'Whether other environments may deploy to this swarm, by the output `target`. Each is root on all ' +
        'machines. Default: false.',
      examples: [true],
    }),
  startFirst: z.boolean().optional().meta(about(startFirst)),
  cluster: cluster.default({}).meta({ description: 'Settings of the swarm.' }),
  membership: membership.default({}).meta({ description: 'Settings for all nodes.' }),
  nodes: z.array(node).min(1).meta({ description: 'The nodes of the swarm, in any order.' }),
  volumes: z
    .record(text, z.enum(['pinned', 'disposable', 'shared']))
    .optional()
    .meta(about(volumes)),
  backup: backup.optional().meta({
    description: 'Backups of volumes, folders, the state of the swarm and this project, made by restic. Default: none.',
  }),
  images: z.record(imageName, image).default({}).meta({ description: 'Images to build, by name.' }),
  build: build.optional().meta({
    description: 'How to build images.',
  }),
  stacks: z
    .record(stackName, stack)
    .default({})
    .meta({ description: 'Compose applications, by name of the stack on the swarm.' }),
  https: https.optional().meta({
    description: 'Domains that are served by HTTPS, and the proxies in front of their services. Default: none.',
  }),
});

/** What an environment file says, as a person writes it. */
export type EnvironmentInput = z.input<typeof environmentSchema>;

/** An environment file as written, with defaults filled in. */
export type EnvironmentFile = z.output<typeof environmentSchema>;

export type AwsMachines = Extract<EnvironmentFile['machines'], { kind: 'aws' }>;
