/**
 * For `pulumi import`, the provider needs the logins and compose files of the environment file. The provider's folder
 * doesn't read settings itself, so it gets a function of the type {@link ReadSource} (environment/import-source.ts).
 */
import { StepError } from '../errors';
import { type StackInputs } from '../settings/values';
import { type Connection } from '../ssh/connection';
import { type ManagerEndpoint } from '../swarm/endpoints';
import { type COMPOSE_INPUTS } from './compose-inputs';

/** The settings of an environment that an import needs. */
export interface ImportSource {
  managers: ManagerEndpoint[];
  nodes: { name: string; address: string; connection: Connection }[];
  /** By name. */
  stacks: Record<
    string,
    Pick<StackInputs, (typeof COMPOSE_INPUTS)[number] | 'file' | 'overrides' | 'overridesPlace' | 'stableHostnames'> & {
      compose: string;
    }
  >;
}

/**
 * Reads an environment from the value of `swarm:environment`.
 * @param what the imported resource, for messages: `node4`
 * @throws StepError if the environment is missing, or if it contains machines that don't exist yet
 */
export type ReadSource = (configuration: string | undefined, what: string) => ImportSource;

/**
 * Returns the error for an import that is refused.
 * @param machine name of the resource that could not be imported
 */
export function refused(machine: string, cause: string, fix: string): StepError {
  return new StepError({ subject: machine, step: 'import', cause, fix });
}
