import type { EnvironmentInput } from '../config/schema';

/**
 * The value of `swarm:environment` in an environment file. For the npm package, tools/package writes out the full type,
 * with an interface for each nested object, such as `NodeArgs`.
 */
export type EnvironmentArgs = EnvironmentInput;
