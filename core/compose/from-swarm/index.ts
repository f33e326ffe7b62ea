/** Writes the compose file of a running stack from the specs of its services, for the takeover of an existing swarm. */
import type { ServiceSpec } from '../../docker/types';
import { byText } from '../yaml/cursor';
import { Declarations, type SwarmObjects } from './declarations';
import { withoutStack } from './names';
import { environmentOf, serviceEntry } from './service';
import { composeText } from './text';
import { Variables } from './variables';

/** The files of a stack. */
export interface WrittenStack {
  compose: string;
  /** Text of a `.env` file with the values of the compose file's variables. Secret. Undefined if there are none. */
  variables?: string;
  /** The contents of configs, by their paths from the compose file. */
  configs: ReadonlyMap<string, Buffer>;
  /** Names of the stack's networks that are declared external, as a compose file can't express their settings. */
  undescribedNetworks: readonly string[];
}

/**
 * Returns the files that would deploy these services. Settings that a compose file can't express are dropped silently:
 * compare the result with the services to find them.
 */
export function composeFromSwarm(stack: string, specs: readonly ServiceSpec[], swarm: SwarmObjects): WrittenStack {
  const variables = new Variables(specs.flatMap(environmentOf));
  const declarations = new Declarations(stack, swarm, variables);
  const services = specs
    .toSorted((one, other) => byText(one.Name, other.Name))
    .map((spec) => {
      const key = withoutStack(stack, spec.Name);
      return [key, serviceEntry(key, spec, { declarations, variables })];
    });
  return {
    compose: composeText({ services: Object.fromEntries(services), ...declarations.sections }),
    variables: variables.file,
    configs: declarations.files,
    undescribedNetworks: [...declarations.undescribedNetworks],
  };
}
