import * as pulumi from '@pulumi/pulumi';
import { backUp } from '../components/backups';
import { runPreflight, prepareHosts } from '../components/hosts';
import { buildOnNodes, promoteImages } from '../components/images';
import { MachineFactory } from '../components/machines';
import { resourceName, type ComponentOptions } from '../components/options';
import { Provider } from '../components/resources';
import { Applications, imagesRunBy, type ComposeStackArgs } from '../components/stacks';
import { dockerHost, managerEndpoints, Swarm, type NodeSummary } from '../components/swarm';
import { environmentOf, loadEnvironment } from '../config';
import { isBuiltOnNodes } from '../core/registries';
import { restoreRequest } from '../core/restore-request';
import { hasStateFolder, makeStateFolder } from '../core/state-folder';
import type { EnvironmentAccess } from './access';
import type { EnvironmentArgs } from './args';
import { checkEdit } from './check-edit';
import { FORMER_PROVIDERS, withFormerNames } from './former-names';
import { serveHttps } from './https';
import { declareIntent } from './intent';
import { keepLoadBalancer, passProtectionDown } from './protection';
import { followRenames } from './renames';

/** The outputs of an environment in one object; see the properties of {@link Environment}. */
export interface EnvironmentOutputs {
  nodes: readonly NodeSummary[];
  managers: readonly pulumi.Input<string>[];
  endpoints: pulumi.Output<Record<string, Record<string, string[]>>>;
  dockerHost?: pulumi.Output<string>;
  dockerHosts: readonly pulumi.Output<string>[];
  access: EnvironmentAccess;
}

/** Arguments of a {@link ComposeStack} that say where it runs. */
type Target = Swarm['target'] & Pick<ComposeStackArgs, 'registries' | 'volumes' | 'portRules' | 'startFirst'>;

/**
 * A complete environment, from machines to running stacks. A preflight checks all machines before any of them is
 * changed; then follow hosts, swarm, images and stacks.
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
  readonly swarm: Swarm;
  /** Arguments for {@link ComposeStack}s that the program deploys itself. */
  readonly target: Target;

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
    const environment = isNamed ? environmentOf(first, args) : loadEnvironment();
    const { name, engine, limits, hosts: settings, registries, volumes, portRules, login } = environment;
    const { namePrefix = isNamed ? `${name}-` : '', ...options } = (isNamed ? last : first) ?? {};
    // With one type for both, the former names of prefixed resources would be the current ones of an unprefixed environment.
    const type = namePrefix === '' ? 'swarm:index:Environment' : 'swarm:index:NamedEnvironment';
    const transformations = [
      ...(options.transformations ?? []),
      followRenames(environment, options),
      passProtectionDown(),
      keepLoadBalancer(),
    ];
    super(type, name, {}, { ...options, transformations });
    // Under plain Pulumi, the user may have created the folder. The builders of pushed images get their keys there.
    const builtHere = environment.images.filter(({ from }) => !from);
    const isPushing = builtHere.some(({ repository }) => !isBuiltOnNodes(repository));
    if (isPushing || hasStateFolder(process.cwd())) makeStateFolder(process.cwd());
    const aliases = !isNamed && login ? [...FORMER_PROVIDERS] : [];
    const provider = new Provider(resourceName('swarm', { namePrefix }), { login }, { parent: this, aliases });
    const child = { ...withFormerNames(this, namePrefix), provider };

    const checked = checkEdit(environment, this, provider);
    const factory = new MachineFactory({ ...child, dependsOn: checked });
    const declared = environment.nodes.map((node) => ({ ...node, machine: factory.create(node.machine) }));
    const afterIntent = { ...child, dependsOn: checked.then(() => declareIntent(environment, provider)) };
    const { preflight, machines } = runPreflight(name, declared, { ...environment.preflight, volumes }, afterIntent);
    const managers = managerEndpoints(machines);
    const files = factory.access.sharedFiles;
    const used = environment.stacks.flatMap(imagesRunBy);
    const promotions = promoteImages(environment.images, { preflight, used, registries, limits }, child);
    // No machine is changed unless the other environment has all images.
    const checks = [...promotions.values()].map(({ resource }) => resource);
    const preparation = { preflight, settings, engine, limits, managers, files, after: checks };
    const members = prepareHosts(name, machines, preparation, child);
    const hosts = members.map(({ host }) => host);
    const backups = environment.backup ? backUp(hosts, environment.backup, limits, managers) : [];
    // Services must not start before their data is there.
    const after = restoreRequest(name) ? backups : [];
    const unpushed = builtHere.filter(({ repository }) => isBuiltOnNodes(repository));
    const promoted = [...promotions.values()].flatMap(({ onNodes }) => onNodes ?? []);
    const { references, builds } = buildOnNodes(hosts, unpushed, limits, { registries, managers, promoted });
    // A node gets tasks as soon as it joins, and couldn't pull these images for them.
    const joining = members.map((member) => ({ ...member, after: builds.get(member.host) }));
    const cluster = { ...environment.cluster, pathMtu: preflight.pathMtu };
    this.swarm = new Swarm(name, { members: joining, managers, cluster, after, limits }, child);
    this.target = {
      ...this.swarm.target,
      registries,
      volumes,
      portRules,
      startFirst: environment.startFirst,
      provider,
    };

    const { stacks, access: https } = serveHttps(
      environment,
      machines.map(({ machine }) => machine),
      // A run that the preflight refuses must not have changed the authority.
      { ...child, dependsOn: preflight },
    );
    const applications = new Applications(
      {
        ...this.target,
        stacks,
        images: environment.images,
        onNodes: references,
        promotions,
        hosts,
        buildersFolder: `.state/ssh/${name}`,
        nodes: this.swarm.activeNodeIds,
      },
      // Swarm doesn't rebalance running tasks: stacks deployed earlier would all run on the first nodes.
      { ...child, dependsOn: this.swarm },
    );

    const dockerHosts = managers.map(dockerHost);
    const { nodes, unlockKey } = this.swarm;
    const addresses = managers.map(({ address }) => address);
    this.nodes = nodes;
    this.managers = pulumi.all(addresses);
    this.endpoints = applications.endpoints;
    this.dockerHosts = pulumi.all(dockerHosts);
    this.dockerHost = this.dockerHosts.apply((all) => all.find(Boolean) ?? '');
    this.access = { ...factory.access, ...(unlockKey && { unlockKey }), ...(https && { https }) };
    this.outputs = {
      nodes,
      managers: addresses,
      endpoints: this.endpoints,
      dockerHost: this.dockerHost,
      dockerHosts,
      access: this.access,
    };
    this.registerOutputs({ ...this.outputs });
  }
}
