import * as pulumi from '@pulumi/pulumi';
import { namesFiles } from '../components/deferred';
import type { RegistryLoginArgs } from '../components/resources';
import type { StackDeclaration } from '../components/stacks';
import { isUnderMocks } from '../components/under-mocks';
import { formatProblem, type Path } from '../core/compose/yaml/source';
import { withLogRotation } from '../core/engine/daemon-file';
import { hasCode } from '../core/errors';
import type { Problem } from '../core/problem';
import { pickUnchanged } from '../core/settings/stack';
import { maskOf } from '../core/text/mask';
import { addressWarnings } from './addresses';
import { backupProblems, backupSettings } from './backup';
import { checkpointWarnings } from './checkpoints';
import type { Environment, NodeSettings } from './environment';
import { addedVariables, misplacedSecrets } from './esc';
import { withDatesAsWritten } from './file/dates';
import { asMissingSecret, encryptedPaths, encryptedProblems, missingSecret } from './file/encrypted';
import { environmentIn, parseEnvironmentFile } from './file/environment-file';
import { neededNames } from './file/names';
import { withPassedValues } from './file/passed-values';
import { withHomeFolder } from './file/paths';
import { placeIn } from './file/places';
import { MergedSettings } from './file/shared';
import { dockerDiskOf, firewallOf, hostSettings, unusualDataRoot } from './hosts';
import { declareHttps } from './https';
import { withMaintenanceFirst } from './https/maintenance';
import { declareMachine } from './machines';
import { AWS_PREFLIGHT } from './machines/aws';
import { declarePorts } from './ports';
import { EnvironmentError, schemaProblems } from './problems';
import { ruleProblems } from './rules';
import { environmentSchema, type EnvironmentFile } from './schema';
import { NO_PATH, type StackEntry } from './schema/stack';
import { Connections } from './ssh';
import { LoginSecrets } from './ssh/secrets';
import { inspectStacks } from './stacks';
import { availabilityOf } from './stacks/availability';
import { type BuiltEnvironment, declareBuilds } from './stacks/builds';
import { contextProblems } from './stacks/context-secrets';
import { dependencyProblems } from './stacks/dependencies';
import { composeLoader, type LoadCompose, overridesPlaceOf } from './stacks/files';
import { imageProblems } from './stacks/images';
import { withNetworkDependencies } from './stacks/network-dependencies';
import { withRegistryDependencies } from './stacks/registry-dependencies';
import { imagesByService, repositoryOf } from './stacks/stack-images';
import { withUnknownValues } from './stacks/unknown-values';
import { unusedRegistries } from './stacks/unused';
import { volumePolicies } from './stacks/volumes';

/** The value of `swarm:environment`, and where it comes from. */
export interface EnvironmentSource {
  /** Name of the environment. */
  name: string;
  /**
   * The name of the environment file for messages, or `environment <name>` if a program passes the environment itself.
   */
  file: string;
  /** Text of the file on disk, with encrypted values; undefined if the environment isn't in a file. */
  fileText?: string;
  value: unknown;
  /** True for the arguments of a program, which marks its secrets itself. Default: false. */
  isArguments?: boolean;
}

/** Finds further problems of a valid environment. */
export type Check = (environment: Environment) => { problems: Problem[]; warnings: Problem[] };

/** Validates an environment, with the settings of its shared files, and fills in its defaults. @throws EnvironmentError */
export function readEnvironment(
  { name, file, fileText, value, isArguments }: EnvironmentSource,
  check?: Check,
): Environment {
  const parsed = fileText === undefined ? {} : parseFile(file, fileText);
  const onDisk = environmentIn(parsed);
  const added = fileText === undefined ? [] : addedVariables(value, onDisk);
  // Under `environment`, a file imports environments of Pulumi ESC.
  if (parsed.environment !== undefined) added.push(...misplacedSecrets(value, onDisk));
  const encrypted = fileText === undefined && !isArguments ? undefined : [...encryptedPaths(onDisk), ...added];
  const settings = withSharedFiles(file, withDatesAsWritten(value, onDisk));
  const given = settings.value;
  const invalid = [...schemaProblems(environmentSchema, given), ...encryptedProblems(encrypted ?? [])];
  // A missing secret belongs in the environment's own file, wherever the keys above it are.
  const secretLine = ({ path, message }: Problem): string => `${placeIn(file, path)}: ${message}`;
  const lineOf = (problem: Problem): string => {
    const secret = fileText === undefined ? undefined : asMissingSecret(name, problem);
    return secret ? secretLine(secret) : settings.problemLine(problem);
  };
  if (invalid.length > 0) throw new EnvironmentError(invalid.map(lineOf));

  const passed = withPassedValues(given, process.env);
  if (passed.problems.length > 0) throw new EnvironmentError(passed.problems.map(lineOf));
  const secretPaths = [...(encrypted ?? []), ...passed.secrets.map(({ keys }) => keys)];
  // Pulumi masks only the secrets that it has decrypted itself.
  const mask = maskOf(passed.secrets.map((secret) => secret.value));

  const loadFiles = composeLoader();
  const written = withUnknownValues(
    withHomeFolder(environmentSchema.parse(passed.settings)),
    passed.unknown,
    loadFiles,
  );
  const objects = Object.entries(written.stacks).filter(([, { compose }]) => !isArguments && !namesFiles(compose));
  if (objects.length > 0)
    throw new EnvironmentError(objects.map(([stack]) => lineOf({ path: `stacks.${stack}.compose`, message: NO_PATH })));
  const builds = declareBuilds(written, secretPaths, loadFiles);
  const { load, https, ...proxies } = declareHttps(builds.environment, loadFiles);
  const found = inspectStacks(proxies.environment, load, https, fileText === undefined ? undefined : name);
  const { environment: ordered, warnings: cycles } = withNetworkDependencies(
    withRegistryDependencies(proxies.environment, found.registryDependencies),
    found.networkDependencies,
  );
  const entries = withMaintenanceFirst(ordered, https?.stacksInMaintenance);
  const ports = declarePorts(entries, found.published, https);
  const connections = new Connections(entries.ssh, pulumi.runtime.isDryRun(), isUnderMocks());
  const secrets = new LoginSecrets();
  const names = entries.nodes.map((node) => node.name);
  const nodes = entries.nodes.map((node, index): NodeSettings => {
    const machine = declareMachine(entries, {
      environment: name,
      node,
      names,
      at: `nodes[${index}]`,
      connections,
      secrets,
      ports: found.ports,
      awsPorts: ports.aws,
      dataPathPort: entries.cluster.dataPathPort,
    });
    const { role, labels, packages } = node;
    return {
      name: node.name,
      role,
      labels,
      packages,
      dockerDisk: dockerDiskOf(entries, node),
      ...(https?.nodes.includes(node.name) && { openPorts: https.ports }),
      portFilter: ports.filterOf(node.name),
      otherLabels: entries.membership.otherLabels,
      availability: availabilityOf(entries, node),
      machine,
    };
  });
  const broken = [
    ...ruleProblems(entries),
    ...backupProblems(entries, name),
    ...dependencyProblems(entries, found.registryDependencies),
    ...connections.problems,
    ...imageProblems(written, nodes, isArguments),
    ...found.problems,
    ...proxies.problems,
    ...ports.problems,
  ];
  // A program's own environment has no file to put them in; the provider reports those.
  const missing = fileText === undefined ? [] : found.missingSecrets.map((keys) => missingSecret(name, keys));
  const lines = [
    ...broken.map(lineOf),
    ...missing.map(secretLine),
    ...found.composeProblems,
    ...builds.problems,
    ...contextProblems(builds.environment, loadFiles),
  ];
  if (lines.length > 0) throw new EnvironmentError(lines.map(mask));

  const stacks = Object.entries(entries.stacks).map(([stack, entry]) =>
    stackSettings(stack, entry, {
      settings,
      load,
      images: entries.images,
      claims: found.claims[stack],
      secretPaths: encrypted && secretPaths,
    }),
  );
  const { protect, rotateJoinTokens, rotateUnlockKey, encryptNetworks, ...others } = entries.cluster;
  const { defaultAddressPools, subnetSize, dataPathPort, mtu, ...spec } = others;
  const [first] = nodes.sort(byName).map(({ machine }) => machine);
  const environment: Environment = {
    name,
    // Keys of created machines aren't known in time.
    login: first?.kind === 'existing' ? secrets.knownKeyOf(first.connection) : undefined,
    engine: { ...entries.engine, daemon: entries.engine.daemon && withLogRotation(entries.engine.daemon) },
    registries: registryLogins(entries.registries),
    hosts: hostSettings(entries),
    portRules: ports.rules,
    backup: backupSettings(entries, name),
    volumes: volumePolicies(entries),
    startFirst: entries.startFirst,
    limits: entries.limits,
    cluster: {
      spec,
      protect,
      rotateJoinTokens,
      rotateUnlockKey,
      defaultAddressPools,
      subnetSize,
      dataPathPort,
      mtu,
      encryptNetworks,
    },
    preflight: {
      dataPathPort,
      encryptedNetworks: found.encryptedNetworks || encryptNetworks,
      architecture: expectedArchitecture(entries),
      setupOpensPorts: firewallOf(entries) && true,
      setupOpensFirewalls: entries.hosts.openSwarmPorts,
      names: neededNames(entries, found.images),
      publishedPorts: found.meshPorts,
      ...ports.preflight,
      dataRoot: unusualDataRoot(entries),
      ...(entries.machines.kind === 'aws' && AWS_PREFLIGHT),
    },
    nodes,
    images: Object.entries(entries.images)
      .map(([image, entry]) => ({ name: image, ...entry, repository: repositoryOf(image, entries.images) }))
      .sort(byName),
    stacks: stacks.map((stack) => ({ ...stack, sites: https?.served.get(stack.name) })).sort(byName),
    models: found.models,
    https,
    warnings: [
      ...builds.warnings,
      ...found.warnings,
      ...cycles.map(formatProblem),
      ...[
        ...found.unused,
        ...proxies.warnings,
        ...ports.warnings,
        ...(found.hasUnknownImages ? [] : unusedRegistries(entries, found.images)),
        ...addressWarnings(entries),
        ...(fileText === undefined ? [] : checkpointWarnings(entries)),
        ...connections.warnings,
      ].map((problem) => settings.problemLine(problem)),
    ],
  };
  const { problems = [], warnings = [] } = check?.(environment) ?? {};
  if (problems.length > 0) throw new EnvironmentError(problems.map(lineOf));
  return { ...environment, warnings: [...warnings.map(lineOf), ...environment.warnings.map(mask)] };
}

function withSharedFiles(file: string, value: unknown): MergedSettings {
  try {
    return new MergedSettings(file, value);
  } catch (error) {
    throw hasCode(error, 'shared-file') ? new EnvironmentError([error.message]) : error;
  }
}

function parseFile(file: string, fileText: string): Record<string, unknown> {
  try {
    return parseEnvironmentFile(fileText);
  } catch (error) {
    if (hasCode(error, 'environment-file')) throw new EnvironmentError([`${file}: ${error.message}`]);
    throw error;
  }
}

/** Returns the architecture that existing machines are declared to have. Created machines report their own. */
function expectedArchitecture({ machines }: EnvironmentFile): string | undefined {
  return machines.kind === 'existing' ? machines.architecture : undefined;
}

interface StackContext {
  settings: MergedSettings;
  load: LoadCompose;
  images: BuiltEnvironment['images'];
  claims: StackDeclaration['claims'];
  /** Places of the values that are encrypted, or passed as secrets. */
  secretPaths?: readonly Path[];
}

/** If the encrypted variables can't be determined (`--config-file` names another file), all variables are kept secret. */
function stackSettings(
  name: string,
  entry: StackEntry,
  { settings, load, images, claims, secretPaths }: StackContext,
): StackDeclaration {
  const secretVariables = secretPaths
    ?.filter(([room, stack, kind]) => room === 'stacks' && stack === name && kind === 'variables')
    .map(([, , , variable]) => variable);
  const known = secretVariables && new Set(secretVariables);
  const variables = Object.entries(entry.variables).map(([variable, text]) => [
    variable,
    (known?.has(variable) ?? true) ? pulumi.secret(text) : text,
  ]);
  const serviceImages = imagesByService(entry, images);
  const compose = namesFiles(entry.compose) ? load(entry.compose) : undefined;
  const secrets = Object.entries(entry.secrets).map(([key, content]) => [key, pulumi.secret(content)]);
  return {
    name,
    compose: entry.compose,
    files: compose && 'files' in compose ? compose.files : undefined,
    variables: Object.fromEntries(variables) as StackDeclaration['variables'],
    variablesFrom: entry.variablesFrom,
    secrets: Object.fromEntries(secrets) as StackDeclaration['secrets'],
    images: entry.images,
    serviceImages,
    overrides: overridesOf(entry, serviceImages),
    overridesPlace: settings.placeOf(overridesPlaceOf(name), { lines: false }),
    dependsOn: entry.dependsOn,
    rebalance: entry.rebalance,
    ...pickUnchanged(entry),
    claims,
  };
}

/** Returns the overrides of services, without images that are still to be built and have no reference yet. */
function overridesOf({ services }: StackEntry, built: Record<string, string>): StackDeclaration['overrides'] {
  const overrides = Object.entries(services).map(([service, { image, ...override }]) => {
    const isGiven = image !== undefined && !Object.hasOwn(built, service);
    return [service, { ...override, ...(isGiven && { image }) }] as const;
  });
  return Object.fromEntries(overrides);
}

function registryLogins(registries: EnvironmentFile['registries']): Record<string, RegistryLoginArgs> {
  const logins = Object.entries(registries).flatMap(([host, { username, password }]): [string, RegistryLoginArgs][] =>
    username === undefined || password === undefined ? [] : [[host, { username, password: pulumi.secret(password) }]],
  );
  return Object.fromEntries(logins);
}

function byName(one: { name: string }, other: { name: string }): number {
  return one.name < other.name ? -1 : 1;
}
