/** The files that make a machine back itself up. */
import { type HostScript } from '../../core/hosts/script';
import { backup, keep as retention } from '../../core/settings/backup';
import { defaultsOf } from '../../core/settings/definition';
import { type BackupInputs } from '../../core/settings/values';
import { quote } from '../../core/ssh/shell';
import { type Part } from '../host/parts';
import { packages } from '../host/packages';
import { BACKUP_PROGRAM } from './program';
import inspectScript from './scripts/inspect.sh';
import installScript from './scripts/install.sh';
import paths from './scripts/paths.sh';
import common from './scripts/program/common.sh';
import main from './scripts/program/main.sh';
import restore from './scripts/program/restore.sh';
import save from './scripts/program/save.sh';
import removeScript from './scripts/remove.sh';

const SERVICE = `# Written by Pulumi.
[Unit]
Description=Back up volumes and folders
Wants=network-online.target
After=network-online.target docker.service

[Service]
Type=oneshot
ExecStart=${BACKUP_PROGRAM} run
ExecStopPost=${BACKUP_PROGRAM} resume
Nice=10
IOSchedulingClass=idle`;

const timer = (schedule: string): string => `# Written by Pulumi.
[Unit]
Description=Back up volumes and folders

[Timer]
OnCalendar=${schedule}
Persistent=true

[Install]
WantedBy=timers.target`;

/** Returns the set-up of a machine's backups. */
export function backupPart(inputs: BackupInputs): Part {
  const { schedule = backup.inputs.schedule.default } = inputs;
  const variables = {
    PROGRAM: [common, save, restore, main].join('\n').trimEnd(),
    SETTINGS: settingsFile(inputs, schedule),
    SERVICE,
    TIMER: timer(schedule),
    SSH_KEY: (inputs.privateKey ?? '').trimEnd(),
    SSH_HOST_KEY: inputs.hostKey ?? '',
  };
  return {
    name: 'backup',
    inspectScript: paths + inspectScript,
    setupScripts: [packages(['restic', 'curl']), { script: paths + installScript, variables }],
  };
}

/** Ends the schedule. */
export const noBackup: HostScript = { script: paths + removeScript };

/** Returns the settings as assignments in bash. */
function settingsFile({ name, environment, repository, password, ...inputs }: BackupInputs, schedule: string): string {
  const { credentials = {}, volumes = {}, folders = {}, onFailure = '', onSuccess = '' } = inputs;
  const { daily, weekly, monthly } = { ...defaultsOf(retention), ...inputs.keep };
  const exported = { ...credentials, RESTIC_REPOSITORY: repository, RESTIC_PASSWORD: password };
  const volumeWords = sorted(volumes).flatMap(([volume, { before = '', after = '', pause = true }]) => {
    return [volume, before, after, pause ? 'yes' : 'no'];
  });
  const folderWords = sorted(folders).flatMap(([path, { before = '', after = '' }]) => [path, before, after]);
  return [
    '# Written by Pulumi.',
    `MACHINE=${quote(name)}`,
    `ENVIRONMENT=${quote(environment)}`,
    `SCHEDULE=${quote(schedule)}`,
    ...sorted(exported).map(([variable, value]) => `export ${variable}=${quote(value)}`),
    `KEEP=(--keep-daily ${daily} --keep-weekly ${weekly} --keep-monthly ${monthly})`,
    `VOLUMES=(${volumeWords.map(quote).join(' ')})`,
    `FOLDERS=(${folderWords.map(quote).join(' ')})`,
    `ON_FAILURE=${quote(onFailure)}`,
    `ON_SUCCESS=${quote(onSuccess)}`,
  ].join('\n');
}

/** Returns the entries in the order of their names, so that the order in the file has no effect. */
function sorted<Value>(values: Readonly<Record<string, Value>>): [string, Value][] {
  return Object.entries(values).sort(([one], [other]) => (one < other ? -1 : 1));
}
