import type { EnvironmentInput } from '../config/schema';
import type { ApplicationInput } from '../config/schema/application';

/**
 * The value of `swarm:environment` in an environment file. For the npm package, tools/package writes out the full type,
 * with an interface for each nested object, such as `NodeArgs`.
 */
export type EnvironmentArgs = EnvironmentInput;

/** The settings of an `Application`. They are written like those of an environment. */
export type ApplicationSettingsArgs = ApplicationInput;
