/** Rules for the settings of backups, shared by the environment file and the provider. */
import { type Problem } from '../problem';
import { type BackupInputs } from '../settings/values';
import { folder, oneLine as anyLine, type TextRule } from './rules';

const DAY = '(Mon|Tue|Wed|Thu|Fri|Sat|Sun)';

/** Accepts only the simplest calendar events of systemd.time(7): `hourly`, or a time with optional days. */
export const schedule: TextRule = {
  isGood: (text) => new RegExp(`^(hourly|(${DAY}(,${DAY})* )?([01]\\d|2[0-3]):[0-5]\\d)$`).test(text),
  error: 'must be hourly, or a time such as "03:00", optionally after days of the week: "Mon,Thu 03:00"',
};

/** Accepts the names that Docker accepts for volumes, and absolute paths. */
export const volumeName: TextRule = {
  isGood: (text) => /^([a-zA-Z0-9][a-zA-Z0-9_.-]+|(\/[^/\n]+)+)$/.test(text),
  error:
    'must be the name of a volume, as `docker volume ls` shows it, or the path of a mounted folder without a trailing slash',
};

const variableName: TextRule = {
  isGood: (text) => /^[A-Za-z_]\w*$/.test(text),
  error: 'must be the name of an environment variable',
};

const oneLine: TextRule = { ...anyLine, error: 'must be one line, and not empty' };
const url: TextRule = {
  isGood: (text) => /^https?:\/\/[^\s"\\]+$/.test(text),
  error: 'must be a URL with http or https',
};

/**
 * Returns the problems of the settings. Values are not quoted, as most are secret.
 * @param at prefix of the problems' paths, such as `backup.`
 */
export function checkBackup(settings: Partial<BackupInputs>, at: string): Problem[] {
  const { credentials = {}, volumes = {}, excludedVolumes = [], folders = {}, keep = {} } = settings;
  const textChecks: [string, string | undefined, TextRule][] = [
    ['repository', settings.repository, oneLine],
    ['password', settings.password, oneLine],
    ['hostKey', settings.hostKey, oneLine],
    ['schedule', settings.schedule, schedule],
    ['onFailure', settings.onFailure, url],
    ['onSuccess', settings.onSuccess, url],
    ...Object.keys(credentials).map((name): [string, string, TextRule] => [`credentials.${name}`, name, variableName]),
    ...Object.keys(volumes).map((name): [string, string, TextRule] => [`volumes.${name}`, name, volumeName]),
    ...excludedVolumes.map((name): [string, string, TextRule] => ['excludedVolumes', name, volumeName]),
    ...Object.keys(folders).map((path): [string, string, TextRule] => [`folders["${path}"]`, path, folder]),
  ];
  const broken = textChecks.filter(([, value, rule]) => value !== undefined && !rule.isGood(value));
  const invalidCounts = Object.entries(keep).filter(([, count]) => !Number.isInteger(count) || Number(count) < 0);
  const invalidLimits = (['pauseSeconds', 'hookSeconds'] as const).filter((name) => {
    const seconds = settings[name] ?? 1;
    return !Number.isInteger(seconds) || seconds < 1;
  });
  return [
    ...broken.map(([path, , { error }]) => ({ path: `${at}${path}`, message: error })),
    ...invalidCounts.map(([name]) => ({ path: `${at}keep.${name}`, message: 'must be a whole number, at least 0' })),
    ...invalidLimits.map((name) => ({ path: `${at}${name}`, message: 'must be a whole number, at least 1' })),
  ];
}
