/** Defines the settings of the resource `Backup`: backups of a machine's volumes and folders, made by restic. */
import { managers, ownConnection } from './connection';
import { boolean, integer, list, map, object, type ResourceDefinition, setting, text } from './definition';
import { limits } from './limits';

const before = setting(
  text,
  'Command to run before the backup, such as a dump of a database. Runs with `set -e -o pipefail`.',
  {
    example: 'mariadb-dump --all-databases > /backup/all.sql',
  },
);
const after = setting(text, 'Command to run after the backup, even if it has failed.', {
  example: 'rm /backup/all.sql',
});

export const volumeBackup = object(
  'VolumeBackup',
  'How a volume is backed up. Commands run in a container that uses the volume.',
  {
    before,
    after,
    pause: setting(
      boolean,
      'By default, the containers of a volume are paused if it keeps changing while it is read. `false` saves the files as they ' +
        'are, which may damage the copy of a database. `true` also pauses a very large volume whose files are only added or removed.',
      { example: false },
    ),
  },
);

export const stackBackup = object('StackBackup', 'How the backups of the swarm’s owner save the volumes of a stack.', {
  volumes: setting(map(volumeBackup), 'Options of volumes, by name. The owner’s options for a volume take precedence.'),
  excludedVolumes: setting(list(text), 'Names of volumes that are not saved, unless the owner lists them.'),
  excludesAll: setting(boolean, 'Whether no volume is saved, unless the owner lists it.', { default: false }),
});

export const folderBackup = object(
  'FolderBackup',
  'How a folder of a machine is backed up. Commands run on the machine, as root.',
  { before, after },
);

export const keep = object('BackupRetention', 'How many backups are kept; older ones are deleted.', {
  daily: setting(integer, 'Days whose last backup is kept.', { default: 7, example: 14 }),
  weekly: setting(integer, 'Weeks whose last backup is kept.', {
    default: 5,
    example: 8,
  }),
  monthly: setting(integer, 'Months whose last backup is kept.', {
    default: 12,
    example: 24,
  }),
});

export const backup = {
  description:
    'Backups of one machine, made by restic on a schedule: volumes, folders and, on one manager, the state of the swarm. ' +
    'Deleting this resource ends the schedule, and keeps all backups.',
  required: ['name', 'connection', 'environment', 'repository', 'password'],
  echoed: { name: setting(text, 'Name of the machine.') },
  inputs: {
    connection: ownConnection,
    managers: {
      ...managers,
      description:
        'All managers of the swarm, to ask which environment owns it. Default: only the machine itself is asked.',
    },
    limits: { ...limits, description: 'How long to wait, in seconds. Only `installSeconds` is used.' },
    environment: setting(text, 'Name of the environment, which its backups are marked with.'),
    repository: setting(
      text,
      'Where backups are stored, as restic names it: a folder, `sftp:user@host:/folder`, `s3:…`, `rest:…` and others.',
      { secret: true, example: 'sftp:backup@nas.lan:/srv/backups' },
    ),
    password: setting(text, 'Password that encrypts the backups. Keep a copy: without it, they are lost.', {
      secret: true,
      example: { secure: '…' },
    }),
    credentials: setting(
      map(text),
      'Environment variables with which restic logs in to the storage, such as AWS_ACCESS_KEY_ID.',
      { secret: true, example: { AWS_ACCESS_KEY_ID: { secure: '…' } } },
    ),
    privateKey: setting(
      text,
      'With `sftp:`, the private key to log in with. Default: the keys of root on the machine.',
      {
        secret: true,
        example: { secure: '…' },
      },
    ),
    hostKey: setting(
      text,
      'With `sftp:`, the public host key of the server. Default: the key in root’s known_hosts on the machine.',
      {
        example: 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKYRCdlY7/7KqrGZaMzq45R7H/TMinkrfAYyjNTpZ7DZ',
      },
    ),
    schedule: setting(text, 'When to back up, in the time of the machine: `03:00`, `Sun 03:00` or `hourly`.', {
      default: '03:00',
      example: 'Mon,Thu 02:30',
    }),
    keep: setting(keep, 'How many backups to keep, besides all of the last 48 hours.'),
    pauseSeconds: setting(integer, 'Longest pause of containers, after which their volume’s backup fails.', {
      default: 30,
      example: 120,
    }),
    hookSeconds: setting(integer, 'Time limit of each command under `before` and `after`.', {
      default: 3600,
      example: 600,
    }),
    volumes: setting(
      map(volumeBackup),
      'Options of volumes, by name, and of folders that pin a service, by path. Those of stacks need no entry. A listed ' +
        'volume is always saved, and the backup fails if no machine has it.',
    ),
    excludedVolumes: setting(list(text), 'Names of volumes that are neither saved, nor restored with the environment.'),
    folders: setting(map(folderBackup), 'Further folders to back up, by path. Those that pin a service need no entry.'),
    onFailure: setting(text, 'URL that gets a POST request with the reason when a backup has failed.', {
      secret: true,
      example: 'https://ntfy.example.org/swarm',
    }),
    onSuccess: setting(
      text,
      'URL that gets a POST request once all nodes have saved their data, for monitors that notice its absence.',
      { secret: true, example: 'https://hc.example.org/ping/1f0c' },
    ),
  },
  outputs: {},
  optional: {
    hasChanged: setting(boolean, 'True if a refresh has found that the schedule or its settings were changed by hand.'),
    opened: setting(text, 'Secret. Digest of the repository and the key with which the machine has opened it.'),
    program: setting(text, 'Hash of the installed program and its units.'),
    restored: setting(text, 'The last restore of the machine.'),
    restoredData: setting(
      text,
      'Secret. The backups that this restore has used, with the images that wrote them, as JSON.',
    ),
  },
} satisfies ResourceDefinition;
