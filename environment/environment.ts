import * as pulumi from '@pulumi/pulumi';
import type { ComponentOptions } from '../components/options';
import type { NodeSummary, Swarm } from '../components/swarm';
import { loadEnvironment, openArguments, openEnvironmentFile } from '../config';
import type { EnvironmentAccess } from './access';
import type { EnvironmentArgs } from './args';
import { FORMER_PROVIDERS } from './former-names';
import { deployGuestFile } from './guest';
import { declareEnvironment, type EnvironmentTarget, type OwnSwarm } from './machines-and-swarm';
import type { EnvironmentOutputs } from './outputs';
import { keepLoadBalancer, passProtectionDown } from './protection';
import { followRenames } from './renames';

/**
 * A complete environment, from machines to running stacks. A preflight checks all machines before any of them is
 * changed; then follow hosts, swarm, images and stacks.
 *
 * A file with `target` in place of machines describes a guest. Its only outputs are `endpoints` and `access.https`.
 */
export class Environment extends pulumi.ComponentResource {
  /** All nodes, with name, role, address, node id and labels. */
  readonly nodes: readonly NodeSummary[];
  /** Advertise addresses of the managers. */
  readonly managers: pulumi.Output<string[]>;
  /** URLs of published ports, and then of sites, by stack and service. */
  readonly endpoints: pulumi.Output<Record<string, Record<string, string[]>>>;
  /** The first manager that isn't stopped, as a value for DOCKER_HOST. */
  readonly dockerHost: pulumi.Output<string>;
  /** All managers, as values for DOCKER_HOST, in case the first one is unreachable. */
  readonly dockerHosts: pulumi.Output<string[]>;
  readonly access: EnvironmentAccess;
  /** The outputs above in one object, for a program that exports them all. */
  readonly outputs: EnvironmentOutputs;
  /** Undefined for a guest. */
  private readonly ownSwarm?: OwnSwarm;

  /** Creates the environment described in the file of the Pulumi stack, `Pulumi.<stack>.yaml`. */
  constructor(options?: ComponentOptions);
  /**
   * Creates the environment described by `args`.
   * @param args the same settings as under `swarm:environment` in a file. A stack's `compose` can also be an object.
   * Values of the type `Input` can be outputs of other resources.
   * @param options `namePrefix` defaults to `<name>-`
   * @throws EnvironmentError with every problem found, one a line, before any resource is registered
   */
  constructor(name: string, args: EnvironmentArgs, options?: ComponentOptions);
  constructor(first?: string | ComponentOptions, args?: EnvironmentArgs, last?: ComponentOptions) {
    const isNamed = typeof first === 'string';
    const source = isNamed ? openArguments('environment', first, args) : openEnvironmentFile();
    // Undefined for the file of a guest, which `deployGuestFile` reads below.
    const environment = source.isGuest && !isNamed ? undefined : loadEnvironment(source);
    const { name } = source;
    const { namePrefix = isNamed ? `${name}-` : '', ...options } = (isNamed ? last : first) ?? {};
    // An environment with a prefix has a type of its own. Its resources have aliases without the prefix
    // (former-names.ts), which would otherwise be the URNs of the resources of an environment without a prefix.
    const type = namePrefix === '' ? 'swarm:index:Environment' : 'swarm:index:NamedEnvironment';
    const transformations = [
      ...(options.transformations ?? []),
      followRenames({ name, nodes: environment?.nodes ?? [] }, options),
      passProtectionDown(),
      keepLoadBalancer(environment?.guests !== undefined),
    ];
    super(type, name, {}, { ...options, transformations });
    if (environment) {
      // `login` is the SSH key that the user's own machines share. For an environment file with such a key, earlier
      // versions declared the provider under other names. The aliases keep its place in the state.
      const aliases = !isNamed && environment.login ? [...FORMER_PROVIDERS] : [];
      this.ownSwarm = declareEnvironment(environment, this, { namePrefix, aliases });
    }
    const outputs = this.ownSwarm?.outputs ?? deployGuestFile(source, { parent: this, namePrefix });
    this.nodes = outputs.nodes;
    this.managers = pulumi.all([...outputs.managers]);
    this.endpoints = outputs.endpoints;
    this.dockerHosts = pulumi.all([...outputs.dockerHosts]);
    this.dockerHost = outputs.dockerHost ?? pulumi.output('');
    this.access = outputs.access;
    this.outputs = this.ownSwarm?.exported ?? outputs;
    this.registerOutputs({ ...this.outputs });
  }

  get swarm(): Swarm {
    return this.requireOwnSwarm().swarm;
  }

  /** For the {@link Application}s and {@link ComposeStack}s that the program declares itself. */
  get target(): EnvironmentTarget {
    return this.requireOwnSwarm().target;
  }

  private requireOwnSwarm(): OwnSwarm {
    if (this.ownSwarm) return this.ownSwarm;
    throw new pulumi.RunError(
      `${pulumi.getStack()} is a guest, and has no swarm of its own; give an Application the owner's output \`target\``,
    );
  }
}
