/** What the provider needs of an environment file to import a resource. */
import { StepError } from '../errors';
import { type StackInputs } from '../settings/values';
import { type Connection } from '../ssh/connection';
import { type ManagerEndpoint } from '../swarm/endpoints';
import { type COMPOSE_INPUTS } from './compose-inputs';

/** The parts of an environment that an import needs. */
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

/** @param machine name of the resource that could not be imported */
export function refused(machine: string, cause: string, fix: string): StepError {
  return new StepError({ subject: machine, step: 'import', cause, fix });
}
