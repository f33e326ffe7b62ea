import { type Connection } from '../../core/ssh/connection';
import { type ManagerEndpoint } from '../shared/endpoints';
import { type Declared } from '../stack/parse';

/** The parts of an environment that an import needs. */
export interface ImportSource {
  managers: ManagerEndpoint[];
  nodes: { name: string; address: string; connection: Connection }[];
  /** By name. */
  stacks: Record<string, Omit<Declared, 'name'>>;
}

/**
 * Reads an environment from the value of `swarm:environment`.
 * @param what the imported resource, for messages: `node4`
 * @throws StepError if the environment is missing, or if it contains machines that don't exist yet
 */
export type ReadSource = (configuration: string | undefined, what: string) => ImportSource;
