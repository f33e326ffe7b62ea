/**
 * Parses the compose files of all stacks of an environment or an application, and checks each stack, then the stacks
 * against each other and against the nodes. Problems are collected and returned, not thrown.
 */
import { isDeferred, knownText, knownTexts } from '../../components/deferred';
import { socketWarnings } from '../../core/compose/check/socket';
import { type Hidden, withHidden } from '../../core/compose/hidden-values';
import { VARIABLES_FROM } from '../../core/compose/load';
import type { NetworkModel } from '../../core/compose/model';
import { withStartFirst } from '../../core/compose/start-first';
import { unreadVariables } from '../../core/compose/unread-variables';
import { type ComposeProblem, formatProblem } from '../../core/compose/yaml/source';
import type { Problem } from '../../core/problem';
import { readSource } from '../../core/read-text';
import { cluster } from '../../core/settings/cluster';
import type { SiteSettings } from '../https/site-settings';
import type { DeclaredPort } from '../ports';
import type { EnvironmentFile } from '../schema';
import { type SwarmSettings } from '../swarm-settings';
import { availabilityOf } from './availability';
import {
  engineProblems,
  placementProblems,
  placementWarnings,
  portProblems,
  portsOf,
  type ParsedStack,
  subnetProblems,
} from './checks';
import { contentProblems, missingSecrets } from './contents';
import { exclusiveResources } from './exclusive-resources';
import { composeOf, type LoadCompose } from './files';
import { withEnvFileFix } from './missing-files';
import { withVariableFix } from './missing-variables';
import { findNetworkDependencies, networkProblems, type NetworkDependency } from './network-dependencies';
import { addressFindings, sharedNameWarnings } from './overlay-networks';
import { declaredPorts } from './ports';
import { findRegistryDependencies, type RegistryDependency } from './registry-dependencies';
import { unusedByStack, unusedMounts, unusedProfiles } from './unused';
import { startFirstWarnings, unknownVolumes, type VolumeSettings } from './volumes';

/** Findings in the compose files that affect the rest of the environment. */
export interface ComposeFindings {
  /** By name, the stacks that use no outputs of other resources. */
  models: Record<string, ParsedStack['model']>;
  /** The stacks whose compose files are valid, as far as they are known. */
  parsed: ParsedStack[];
  /** Published TCP ports, ascending. */
  ports: number[];
  /** Ports published through the routing mesh, on which every node answers, as `tcp/80`. */
  meshPorts: string[];
  /** All published ports, with their services. */
  published: DeclaredPort[];
  /** True if any overlay network is encrypted. */
  encryptedNetworks: boolean;
  /** Images of all services. */
  images: string[];
  /** True if `images` lacks some, which depend on outputs. */
  hasUnknownImages: boolean;
  /** Images that come from a registry which is itself a stack of the environment. */
  registryDependencies: RegistryDependency[];
  /** External networks that another stack of the environment creates. */
  networkDependencies: NetworkDependency[];
  /** By stack, resources that no other stack can use at the same time. */
  claims: Record<string, string[]>;
  /** Problems of the environment file. */
  problems: Problem[];
  /** Paths in the environment file of the secrets that compose files need and don't get. */
  missingSecrets: string[][];
  /** Problems of compose files, one line each with file and line number. */
  composeProblems: string[];
  /** Settings of stacks without effect, with their path in the environment file. */
  unused: Problem[];
  /** Problems that don't prevent a deployment, one line each with file and line number. */
  warnings: string[];
}

type Declared = Pick<EnvironmentFile, 'stacks' | 'images' | 'build' | 'startFirst'> & SwarmSettings & VolumeSettings;

/**
 * Checks all compose files of an environment, and returns what other settings depend on.
 * @param environmentName only for an environment in a file, where `secret set` can write
 */
export function inspectStacks(
  environment: Declared,
  load: LoadCompose,
  https?: SiteSettings,
  environmentName?: string,
): ComposeFindings {
  const { nodes, membership } = environment;
  const problems: Problem[] = [];
  const composeProblems: string[] = [];
  const unused: Problem[] = [];
  // The values of the stacks' `.env` files, which are masked in messages.
  const hidden: Hidden[] = [];
  const withOutputs = new Set<string>();
  // Records problems. One without a file is about a key of the environment file.
  const report = (reported: readonly ComposeProblem[], addFix = (problem: ComposeProblem) => problem): void => {
    for (const problem of reported.length === 0 ? [] : withHidden(reported, hidden).map(addFix)) {
      if (problem.file === '') problems.push({ path: problem.path, message: problem.message });
      else composeProblems.push(formatProblem(problem));
    }
  };
  const stacks = Object.entries(environment.stacks).flatMap(([name, entry]): ParsedStack[] => {
    const files = composeOf(name, entry, {
      load,
      images: environment.images,
    });
    if ('failure' in files) {
      problems.push({ path: `stacks.${name}.compose`, message: files.failure });
      return [];
    }
    const { compose, parsed, passedOver } = files;
    const ignoredFileMessages = passedOver.map(
      (file) => `${file} is ignored, because ${compose.file} exists too; remove one of them`,
    );
    unused.push(...ignoredFileMessages.map((message) => ({ path: `stacks.${name}.compose`, message })));
    const { model, root } = parsed;
    hidden.push(parsed);
    if (compose.unknown.length > 0) withOutputs.add(name);
    const withPathInEnvironment = (problem: ComposeProblem): ComposeProblem =>
      problem.file === '' && problem.path === VARIABLES_FROM
        ? { ...problem, path: `stacks.${name}.${VARIABLES_FROM}` }
        : problem;
    const inFile = environmentName === undefined ? undefined : { environment: environmentName, stack: name };
    report(
      parsed.problems.map(withPathInEnvironment),
      inFile && ((problem) => withVariableFix(withEnvFileFix(problem, inFile), name)),
    );
    const unread = unreadVariables(compose, parsed, readSource);
    if (unread !== undefined) problems.push({ path: `stacks.${name}`, message: unread });
    // The stack is invalid, or outputs decide which services or files it has. The checks below need its services.
    if (!model || parsed.isUnknown) return [];
    const stack = { name, model, root };
    const contents = contentProblems(stack, compose, knownTexts(entry.secrets), inFile);
    problems.push(...contents.problems);
    report(contents.composeProblems);
    unused.push(...unusedByStack(stack, entry, compose), ...unusedProfiles(name, entry, parsed.profiles));
    // Mounts are checked only without profiles, as a service whose profile is off may have the mount.
    if (parsed.profiles.size === 0) unused.push(...unusedMounts(stack, entry));
    return [stack];
  });
  problems.push(...portProblems(stacks));
  const declaredNodes = nodes.map((node) => ({
    ...node,
    address: knownText(node.address),
    labels: knownTexts(node.labels),
    unknownLabels: Object.keys(node.labels).filter((key) => isDeferred(node.labels[key])),
    availability: availabilityOf(environment, node),
    hasOwnAvailability: node.availability !== undefined,
    hasOtherLabels: membership.otherLabels === 'keep',
  }));
  for (const stack of stacks) {
    report(placementProblems(stack, declaredNodes));
    report(engineProblems(stack, environment.engine.version));
  }
  report(subnetProblems(stacks, nodes));
  report(networkProblems(stacks));
  const asDeployed = stacks.map((stack) => {
    const served = Object.keys(https?.served.get(stack.name) ?? {});
    return environment.startFirst ? { ...stack, model: withStartFirst(stack.model, served) } : stack;
  });
  const { subnetSize = cluster.echoed.subnetSize.default } = environment.cluster;
  const addresses = addressFindings(asDeployed, declaredNodes, subnetSize);
  report(addresses.problems);
  const allPorts = stacks.flatMap(({ model }) => portsOf(model));
  const published = allPorts.flatMap(({ published: port, protocol }) => (protocol === 'tcp' ? (port ?? []) : []));
  const inMesh = allPorts.flatMap(({ published: port, protocol, mode }) =>
    port !== undefined && mode === 'ingress' ? [`${protocol}/${port}`] : [],
  );
  const warnings = stacks.flatMap((stack) => [
    ...placementWarnings(stack, declaredNodes),
    ...startFirstWarnings(stack),
    ...socketWarnings(stack, nodes.length),
  ]);
  warnings.push(...sharedNameWarnings(stacks), ...addresses.warnings);
  const stacksWithoutOutputs = stacks.filter(({ name }) => !withOutputs.has(name));
  return {
    models: Object.fromEntries(stacksWithoutOutputs.map(({ name, model }) => [name, model])),
    parsed: stacks,
    ports: [...new Set(published)].sort((one, other) => one - other),
    meshPorts: [...new Set(inMesh)].sort(),
    published: declaredPorts(stacks, declaredNodes),
    encryptedNetworks: stacks.some(({ model: { networks } }) => Object.values(networks).some(isEncrypted)),
    images: stacks.flatMap(knownImages),
    hasUnknownImages: stacks.some((stack) => knownImages(stack).length < Object.keys(stack.model.services).length),
    registryDependencies: findRegistryDependencies(environment, stacks),
    networkDependencies: findNetworkDependencies(stacks),
    claims: exclusiveResources(stacks),
    problems,
    missingSecrets: stacks.flatMap((stack) => missingSecrets(stack, environment.stacks[stack.name]?.secrets ?? {})),
    composeProblems,
    unused: [...unused, ...unknownVolumes(environment, stacks)],
    warnings: withHidden(warnings, hidden).map(formatProblem),
  };
}

/** Lists the images of a stack, but for those with a variable that is only known later. */
function knownImages({ model, root }: ParsedStack): string[] {
  return Object.entries(model.services).flatMap(([name, { image }]) =>
    root.source.dependsOnUnknown(['services', name, 'image']) ? [] : [image],
  );
}

/**
 * Returns true if the network is encrypted. The overlay driver accepts any value (`docker network create --opt
 * encrypted`).
 */
function isEncrypted({ driver_opts }: NetworkModel): boolean {
  return 'encrypted' in driver_opts;
}
