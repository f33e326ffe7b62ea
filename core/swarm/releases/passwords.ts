/** A database keeps its passwords with its data, so a restore brings the old ones back. */
import { type ServiceSpec } from '../../docker/types';
import { type Release } from './history';

/** Lists the names of the variables and secrets with passwords that a service has changed since a backup, as far as its releases show. */
export function passwordsChangedSince(time: Date, now: ServiceSpec, releases: readonly Release[]): string[] {
  const oldestFirst = releases.toSorted((one, other) => one.number - other.number);
  const release = oldestFirst.findLast((one) => Date.parse(one.time) <= time.getTime()) ?? oldestFirst[0];
  const then = release?.services.find(({ Name }) => Name === now.Name);
  const current = new Map(passwordsOf(now));
  return (then ? passwordsOf(then) : []).filter(([name, value]) => current.get(name) !== value).map(([name]) => name);
}

/** The name of a secret in the swarm changes with its content. */
function passwordsOf({ TaskTemplate: { ContainerSpec } }: ServiceSpec): (readonly [string, string])[] {
  const variables = (ContainerSpec?.Env ?? []).map((line) => [line.split('=', 1).join(), line] as const);
  const secrets = (ContainerSpec?.Secrets ?? []).map(
    ({ SecretName, File }) => [File?.Name ?? SecretName, SecretName] as const,
  );
  return [...variables, ...secrets].filter(([name]) => /passw|pass$|pwd/i.test(name));
}
