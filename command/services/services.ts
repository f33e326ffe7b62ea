/** Finds services of a swarm by name. */
import type { Command } from 'commander';
import type { ApiService } from '../../core/docker/types';
import { type Failure, usageError } from '../../core/errors';
import { guestOf } from '../../core/swarm/guests';
import type { ConnectedMachine } from '../../operations/access/access';
import { ENVIRONMENT_HELP } from '../target';

/** Adds a subcommand for a service of an environment. @param alternative ends the help, as `, or of a stack` does */
export function serviceCommand(program: Command, name: string, description: string, alternative = ''): Command {
  return program
    .command(name)
    .description(description)
    .argument('[environment]', ENVIRONMENT_HELP)
    .argument('<service>', `name of the service, including its stack, as in home_httpd${alternative}`);
}

/**
 * Returns the services that a command may act on: all for the swarm's owner, and for a guest only its own.
 * @param guest the guest's name; undefined for the owner
 */
export function reachableBy(services: readonly ApiService[], guest: string | undefined): ApiService[] {
  return services.filter(({ Spec }) => guest === undefined || guestOf(Spec) === guest);
}

/** @param name as shown by `docker service ls`, such as home_httpd @throws Failure (`usage`) with the existing names */
export async function serviceNamed(
  { api }: ConnectedMachine,
  name: string,
  guest: string | undefined,
): Promise<ApiService> {
  const services = reachableBy(await api.services(), guest);
  const found = services.find(({ Spec }) => Spec.Name === name);
  if (found) return found;
  throw noSuchService(`service '${name}'`, services.map(({ Spec }) => Spec.Name).sort());
}

/** @param names what could have been meant */
export function noSuchService(missing: string, names: readonly string[]): Failure {
  const fix =
    names.length > 0 ? `use one of: ${names.join(', ')}` : 'deploy a stack first, as the swarm has no services';
  return usageError(`there is no ${missing}`, fix);
}
