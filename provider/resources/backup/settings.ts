/**
 * The files that make a machine back itself up with restic: the program, its settings, and systemd's service and timer.
 */
import { createHash } from 'node:crypto';
import { type HostScript } from '../../../core/hosts/script';
import { FORMAT } from '../../../core/old-formats/format';
import { backup, keep as retention } from '../../../core/settings/backup';
import { defaultsOf } from '../../../core/settings/definition';
import { type BackupInputs } from '../../../core/settings/values';
import { quote } from '../../../core/ssh/shell';
import { encodeFolder } from '../../../core/swarm/data/backup-notes';
import { BACKUP_PROGRAM, PROGRAM_TEXT } from '../../../operations/backup/program';
import { packages } from '../host/packages';
import { type Part } from '../host/parts';
import inspectScript from './scripts/inspect.sh';
import installScript from './scripts/install.sh';
import paths from './scripts/paths.sh';
import removeScript from './scripts/remove.sh';
import trySettingsScript from './scripts/try-settings.sh';
import writeSettings from './scripts/write-settings.sh';

/**
 * The settings as a machine gets them. `password` isn't the user's `backup.password`, but the key that all nodes open
 * the repository with, which is derived from it (repository.ts).
 */
export interface MachineSettings extends BackupInputs {
  /** Encrypts the swarm's state. Default: the machine is a worker. */
  managersKey?: string;
}

const HOUR_SECONDS = 3600;

/** Has a time limit, as the timer starts no backup while an earlier one hangs. */
const SERVICE = `# Written by Pulumi.
[Unit]
Description=Back up volumes and folders
Wants=network-online.target
After=network-online.target docker.service
OnFailure=swarm-backup-resume.service

[Service]
Type=oneshot
ExecStart=${BACKUP_PROGRAM} run
ExecStopPost=${BACKUP_PROGRAM} resume
TimeoutStartSec=23h
Nice=10
IOSchedulingClass=idle`;

/**
 * Does the work of `ExecStopPost` if that couldn't. After a kill of the service's whole cgroup, as by `systemctl kill
 * --signal=KILL`, Linux 6.12 also kills that command, and containers would stay paused.
 */
const RESUME_SERVICE = `# Written by Pulumi.
[Unit]
Description=Let containers go on after a killed backup
Before=swarm-backup.service

[Service]
Type=oneshot
ExecStart=-${BACKUP_PROGRAM} resume`;

const timer = (schedule: string): string => `# Written by Pulumi.
[Unit]
Description=Back up volumes and folders

[Timer]
OnCalendar=${schedule}
Persistent=true

[Install]
WantedBy=timers.target`;

/**
 * Installs the programs that backups need. restic runs `ssh` for SFTP, which Debian 14's SSH server no longer brings.
 */
export function backupPackages({ repository }: Pick<BackupInputs, 'repository'>): HostScript {
  return packages([
    'restic',
    'curl',
    'openssl',
    // One package, with its names for apt and for dnf.
    ...(repository.startsWith('sftp:') ? ['openssh-client openssh-clients'] : []),
  ]);
}

/**
 * Returns the script that opens the repository with these settings, without installing them.
 * @param ownerPassword the user's `backup.password`. With it, the script creates the repository if there is none, and
 * adds the key of the nodes to it
 */
export function trySettings(inputs: MachineSettings, ownerPassword?: string): HostScript {
  const step = { STEP: ownerPassword === undefined ? 'prepare' : 'add_key', OWNER_PASSWORD: ownerPassword ?? '' };
  return { script: paths + writeSettings + trySettingsScript, variables: { ...filesOf(inputs), ...step } };
}

/** Returns the scripts that inspect and install a machine's backup files, for `setUp` in host/set-up.ts. */
export function backupPart(inputs: MachineSettings): Part {
  return {
    name: 'backup',
    inspectScript: paths + inspectScript,
    setupScripts: [{ script: paths + writeSettings + installScript, variables: filesOf(inputs) }],
  };
}

/** Returns a hash that changes if a release would install other files for the same settings. */
export function programHash(): string {
  const blank = { name: '', environment: '', repository: '', password: '', connection: { host: '' } };
  return createHash('sha256')
    .update(JSON.stringify(filesOf(blank)))
    .digest('hex')
    .slice(0, 12);
}

function filesOf(inputs: MachineSettings): Record<string, string> {
  const { schedule = backup.inputs.schedule.default } = inputs;
  return {
    PROGRAM: PROGRAM_TEXT,
    SETTINGS: settingsFile(inputs, schedule),
    SERVICE,
    RESUME_SERVICE,
    TIMER: timer(schedule),
    SSH_KEY: (inputs.privateKey ?? '').trimEnd(),
    SSH_HOST_KEY: inputs.hostKey ?? '',
  };
}

/**
 * Returns the time after which a schedule repeats: an hour, a day for `03:00`, or a week if it names days, as `Mon,Thu
 * 03:00` does.
 */
function intervalSeconds(schedule: string): number {
  if (schedule === 'hourly') return HOUR_SECONDS;
  return (schedule.includes(' ') ? 7 : 1) * 24 * HOUR_SECONDS;
}

/** The script that removes the backup schedule from a machine. */
export const noBackup: HostScript = { script: paths + removeScript };

/** Returns the settings as assignments in bash. */
function settingsFile(
  { name, environment, repository, password, ...inputs }: MachineSettings,
  schedule: string,
): string {
  const { credentials = {}, volumes = {}, excludedVolumes = [], folders = {}, onFailure = '', onSuccess = '' } = inputs;
  const exported = { ...credentials, RESTIC_REPOSITORY: repository, RESTIC_PASSWORD: password };
  const volumeWords = sorted(volumes).flatMap(([volume, { before = '', after = '', pause }]) => {
    return [encodeFolder(volume), before, after, pauseWord(pause)];
  });
  const folderWords = sorted(folders).flatMap(([path, { before = '', after = '' }]) => [path, before, after]);
  return [
    '# Written by Pulumi.',
    `FORMAT=${FORMAT}`,
    `MACHINE=${quote(name)}`,
    `ENVIRONMENT=${quote(environment)}`,
    `SCHEDULE=${quote(schedule)}`,
    ...sorted(exported).map(([variable, value]) => `export ${variable}=${quote(value)}`),
    `MANAGERS_KEY=${quote(inputs.managersKey ?? '')}`,
    `INTERVAL_SECONDS=${intervalSeconds(schedule)}`,
    `PAUSE_SECONDS=${inputs.pauseSeconds ?? backup.inputs.pauseSeconds.default}`,
    `HOOK_SECONDS=${inputs.hookSeconds ?? backup.inputs.hookSeconds.default}`,
    `KEEP=(${keepOptions(inputs.keep)})`,
    `VOLUMES=(${volumeWords.map(quote).join(' ')})`,
    `EXCLUDED=(${excludedVolumes.toSorted().map(encodeFolder).map(quote).join(' ')})`,
    `FOLDERS=(${folderWords.map(quote).join(' ')})`,
    `ON_FAILURE=${quote(onFailure)}`,
    `ON_SUCCESS=${quote(onSuccess)}`,
  ].join('\n');
}

/** See `read_options` in operations/backup/program/selection.sh. */
function pauseWord(pause: boolean | undefined): 'yes' | 'no' | 'auto' {
  if (pause === undefined) return 'auto';
  return pause ? 'yes' : 'no';
}

/** Returns the options of `restic forget`. As in restic, nothing is deleted if all counts are 0. */
function keepOptions(keep: BackupInputs['keep']): string {
  const { daily, weekly, monthly } = { ...defaultsOf(retention), ...keep };
  if (daily + weekly + monthly === 0) return '';
  return `--keep-within 48h --keep-daily ${daily} --keep-weekly ${weekly} --keep-monthly ${monthly}`;
}

/** Returns the entries in the order of their names, so that the order in the file has no effect. */
function sorted<Value>(values: Readonly<Record<string, Value>>): [string, Value][] {
  return Object.entries(values).sort(([one], [other]) => (one < other ? -1 : 1));
}
