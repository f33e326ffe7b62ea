/**
 * Finds the passwords that have changed since a backup. A database keeps its passwords with its data, so a restore
 * brings the old ones back, while its clients use the new ones.
 */
import { type ServiceSpec } from '../../docker/types';
import { type Release } from './history';

/**
 * Names the variables and secrets with passwords that a service has changed since a backup. It compares the service
 * with the release that ran at that time, or else with the oldest kept release.
 * @param time when the backup was made
 */
export function passwordsChangedSince(time: Date, now: ServiceSpec, releases: readonly Release[]): string[] {
  const oldestFirst = releases.toSorted((one, other) => one.number - other.number);
  const release = oldestFirst.findLast((one) => Date.parse(one.time) <= time.getTime()) ?? oldestFirst[0];
  const atBackup = release?.services.find(({ Name }) => Name === now.Name);
  if (!atBackup) return [];
  const current = new Map(passwordsOf(now));
  return passwordsOf(atBackup)
    .filter(([name, value]) => current.get(name) !== value)
    .map(([name]) => name);
}

/**
 * Lists the variables and secrets whose names suggest a password, each with a text that changes with its value. For a
 * secret, that text is its name in the swarm.
 */
function passwordsOf({ TaskTemplate: { ContainerSpec } }: ServiceSpec): (readonly [string, string])[] {
  const variables = (ContainerSpec?.Env ?? []).map((line) => [line.split('=', 1).join(), line] as const);
  const secrets = (ContainerSpec?.Secrets ?? []).map(
    ({ SecretName, File }) => [File?.Name ?? SecretName, SecretName] as const,
  );
  return [...variables, ...secrets].filter(([name]) => /passw|pass$|pwd/i.test(name));
}
