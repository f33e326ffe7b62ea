/** The logins with which nodes pull the images of a stack. */
import { type EngineApi } from '../../core/docker/engine-api';
import { type ApiDistribution } from '../../core/docker/types';
import {
  authenticationHeader,
  loginsIn,
  READ_CLIENT_CONFIGURATION,
  registryOf,
  type RegistryLogin,
} from '../../core/registries';
import { type StepContext } from '../context';
import { type ConnectedMachine } from './access';

/** Logins by registry host. */
export type Logins = Readonly<Record<string, RegistryLogin>>;

/** Timeout in seconds for reading a file on a machine. */
const READ_SECONDS = 15;

/** Timeout in seconds for a registry. */
const REGISTRY_SECONDS = 15;

/** Asks the registry for an image. @throws ApiError with the error of the registry or of the connection to it */
export function askRegistry(
  api: EngineApi,
  image: string,
  logins: Logins,
  signal: AbortSignal,
): Promise<ApiDistribution> {
  return api.distribution(image, authenticationFor(image, logins), { signal, timeoutSeconds: REGISTRY_SECONDS });
}

/** Returns the header X-Registry-Auth (secret); undefined without a login for the image's registry. */
export function authenticationFor(image: string, logins: Logins): string | undefined {
  const host = registryOf(image);
  const login = logins[host];
  return login && authenticationHeader(host, login);
}

/**
 * Returns the logins of a stack: the given ones, or those of the user on the manager, as the docker command uses them.
 * Logins in a credential helper of the docker command can't be read.
 */
export async function loginsFor(
  { ssh }: ConnectedMachine,
  given: Logins,
  { signal }: Pick<StepContext, 'signal'>,
): Promise<Logins> {
  if (Object.keys(given).length > 0) return given;
  const options = { signal, timeoutSeconds: READ_SECONDS };
  const text = await ssh.run("reading the user's logins to registries", READ_CLIENT_CONFIGURATION, options);
  return loginsIn(text);
}
