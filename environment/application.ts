import * as pulumi from '@pulumi/pulumi';
import type { ComponentOptions } from '../components/options';
import { openArguments } from '../config';
import { applicationSchema } from '../config/schema/application';
import type { Target } from '../config/target';
import type { ApplicationSettingsArgs } from './args';
import { deployApplication } from './deploy-application';
import { deployAsGuest } from './guest';
import { LocalTarget } from './local-target';
import { type EnvironmentTarget } from './machines-and-swarm';
import { passProtectionDown } from './protection';

export interface ApplicationArgs extends ApplicationSettingsArgs {
  /**
   * Where it runs: `environment.target` in the same program, or the output `target` of another Pulumi stack, as in
   * `new pulumi.StackReference('organization/infra/staging').requireOutput('target')`.
   */
  target: EnvironmentTarget | pulumi.Input<Target>;
}

/** Compose stacks with their images, secrets, schedules and sites, on the swarm of an environment. */
export class Application extends pulumi.ComponentResource {
  /** URLs of published ports, and then of sites, by stack and service. */
  readonly endpoints: pulumi.Output<Record<string, Record<string, string[]>>>;

  /**
   * @param args besides `target`, the same keys as in an environment
   * @param options `namePrefix` defaults to `<name>-`
   * @throws EnvironmentError with every problem found, one a line
   */
  constructor(name: string, { target, ...settings }: ApplicationArgs, options?: ComponentOptions) {
    const valid = openArguments('application', name, settings).validate(applicationSchema);
    // With the `target` of an Environment in the same program, the application is declared directly on its swarm.
    // With any other target, `local` is undefined, and the application is a guest.
    const local = LocalTarget.of(target);
    const application = local?.admit(valid);
    const { namePrefix = `${name}-`, transformations = [], ...others } = options ?? {};
    super(
      'swarm:index:Application',
      name,
      {},
      { ...others, transformations: [...transformations, passProtectionDown()] },
    );
    const child = { parent: this, namePrefix };
    if (local && application) this.endpoints = deployApplication(application, local.swarm, child).endpoints;
    else this.endpoints = deployAsGuest(valid, target, child).apply(({ endpoints }) => endpoints);
    this.registerOutputs({ endpoints: this.endpoints });
  }
}
