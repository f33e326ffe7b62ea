import type * as pulumi from '@pulumi/pulumi';
import type { NodeSummary } from '../components/swarm';
import type { Target } from '../config/target';
import type { EnvironmentAccess } from './access';

/** The outputs of an environment in one object; see the properties of `Environment`. */
export interface EnvironmentOutputs {
  nodes: readonly NodeSummary[];
  managers: readonly pulumi.Input<string>[];
  endpoints: pulumi.Output<Record<string, Record<string, string[]>>>;
  dockerHost?: pulumi.Output<string>;
  dockerHosts: readonly pulumi.Output<string>[];
  access: EnvironmentAccess;
  /** With `guests: true`: what the `Application`s of other Pulumi stacks need to deploy here. It has no secret. */
  target?: pulumi.Output<Target>;
}
