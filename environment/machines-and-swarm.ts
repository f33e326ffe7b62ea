/** Declares the resources of an environment with machines, in their order. */
import * as pulumi from '@pulumi/pulumi';
import { backUp } from '../components/backups';
import { runPreflight, prepareHosts } from '../components/hosts';
import { MachineFactory } from '../components/machines';
import { type ComponentOptions, resourceName } from '../components/options';
import { Provider } from '../components/resources';
import type { ComposeStackArgs } from '../components/stacks';
import { dockerHost, managerEndpoints, Swarm } from '../components/swarm';
import type { ParsedEnvironment } from '../config';
import { restoreRequest } from '../core/restore-request';
import { checkEdit } from './check-edit';
import { exportTarget } from './exported-target';
import { withFormerNames } from './former-names';
import { serveHttps } from './https';
import { declareIntent } from './intent';
import { withoutUnknowns } from '../components/known-outputs';
import { LocalTarget } from './local-target';
import type { EnvironmentOutputs } from './outputs';
import { ImagesAndStacks } from './stacks';

/** Where the `ComposeStack`s and `Application`s of the same program run. */
export type EnvironmentTarget = Swarm['target'] &
  Pick<ComposeStackArgs, 'registries' | 'volumes' | 'portRules' | 'startFirst'>;

/** @internal */
export interface OwnSwarm {
  swarm: Swarm;
  target: EnvironmentTarget;
  outputs: EnvironmentOutputs;
  /** The outputs for the program to export, which guests have to be able to read. */
  exported: EnvironmentOutputs;
}

/** @internal @param options `aliases` are those of the provider */
export function declareEnvironment(
  environment: ParsedEnvironment,
  parent: pulumi.Resource,
  { namePrefix = '', aliases }: Pick<ComponentOptions, 'namePrefix' | 'aliases'>,
): OwnSwarm {
  const { name, engine, limits, hosts: settings, registries, volumes, portRules, startFirst, login } = environment;
  const provider = new Provider(resourceName('swarm', { namePrefix }), { login }, { parent, aliases });
  const child = { ...withFormerNames(parent, namePrefix), provider };

  const checked = checkEdit(environment, parent, provider);
  const factory = new MachineFactory({ ...child, dependsOn: checked });
  const declared = environment.nodes.map((node) => ({ ...node, machine: factory.create(node.machine) }));
  const afterIntent = { ...child, dependsOn: checked.then(() => declareIntent(environment, provider)) };
  const demands = { ...environment.preflight, volumes, ...(environment.guests && { takesGuests: true }) };
  const { preflight, machines } = runPreflight(name, declared, demands, afterIntent);
  const { architectures } = preflight;
  const managers = managerEndpoints(machines);
  const files = factory.access.sharedFiles;
  const application = new ImagesAndStacks(environment, architectures, limits, child);
  // No machine is changed unless the other environment has all images.
  const checks = [...application.promotions.values()].map(({ resource }) => resource);
  const preparation = { preflight, settings, engine, limits, managers, files, after: checks };
  const members = prepareHosts(name, machines, preparation, child);
  const hosts = members.map(({ host }) => host);
  const backups = environment.backup ? backUp(hosts, environment.backup, limits, managers) : [];
  // Services must not start before their data is there.
  const after = restoreRequest(name) ? backups : [];
  const images = application.bringImages(hosts, managers, (host) => host);
  // A node gets tasks as soon as it joins, and couldn't pull these images for them.
  const joining = members.map((member) => ({ ...member, after: images.get(member.host) }));
  const cluster = { ...environment.cluster, pathMtu: preflight.pathMtu };
  const swarm = new Swarm(name, { members: joining, managers, cluster, after, limits }, child);
  const target = { ...swarm.target, registries, volumes, portRules, startFirst, provider };

  const { stacks, access: https } = serveHttps(
    environment,
    machines.map(({ machine }) => machine),
    // A run that the preflight refuses must not have changed the authority.
    { ...child, dependsOn: preflight },
  );
  const parts = { target, hosts, activeNodeIds: swarm.activeNodeIds };
  const portFilters = hosts.flatMap(({ portFilter }) => portFilter ?? []);
  // Swarm doesn't rebalance running tasks: stacks deployed earlier would all run on the first nodes.
  const deployment = application.deploy({ ...parts, ready: [swarm, ...portFilters] }, { stacks });

  const proxies = environment.https ? [deployment.stack(environment.https.stack)] : [];
  const local = new LocalTarget(environment, {
    ...parts,
    provider,
    resource: swarm,
    portFilters,
    proxies,
    architectures,
  });
  const exported = exportTarget(environment, { swarm, preflight, machines, https });
  for (const one of [target, exported ?? []].flat()) local.attachTo(one);
  const dockerHosts = managers.map(dockerHost);
  const { nodes, unlockKey } = swarm;
  const outputs = {
    nodes,
    managers: managers.map(({ address }) => address),
    endpoints: deployment.endpoints,
    dockerHost: pulumi.all(dockerHosts).apply((all) => all.find(Boolean) ?? ''),
    dockerHosts,
    access: { ...factory.access, ...(unlockKey && { unlockKey }), ...(https && { https }) },
  };
  return { swarm, target, outputs, exported: exported ? { ...withoutUnknowns(outputs), target: exported } : outputs };
}
